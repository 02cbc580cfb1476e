package io.omnirelay.transport.internal.formats;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * Turns a SnakeYAML syntax error in a config document into a message with the position and the likely cause, such as a
 * tab, an unrendered template or a merge conflict. The parser's own message only says which token it expected.
 */
public final class YamlErrors {
    static final String MAVEN_PLACEHOLDER = "@[\\w.-]++@";
    static final String MAVEN_PLACEHOLDER_MESSAGE = "a Maven placeholder such as @name@ has not been replaced;"
            + " use the file that the build writes to target/classes, or put the value in quotes";
    public static final String TEMPLATE_MESSAGE = "this is a template (Helm, Go or Jinja);"
            + " render it first, or put a value with a template expression in quotes";

    private static final Pattern MAVEN_PLACEHOLDER_PATTERN = Pattern.compile(MAVEN_PLACEHOLDER);
    private static final Pattern QUOTED_OR_COMMENT = Pattern.compile("\"[^\"]*+\"|'[^']*+'|(?:^|\\s)#.*");
    /** Matches the start of a Go, Jinja or ERB template expression, but not GitHub Actions' dollar-prefixed form. */
    private static final Pattern TEMPLATE_START = Pattern.compile("(?<!\\$)\\{\\{|\\{%|<%");
    /** Matches a double-quoted string that is cut short by a quote inside a template expression. */
    private static final Pattern QUOTED_TEMPLATE_WITH_INNER_QUOTES = Pattern.compile("\"[^\"{]*+\\{\\{[^\"}]*+\"");

    private static final Pattern NO_BREAK_SPACE = Pattern.compile("(?m)(?:^ *+-?|:)\u00A0");
    private static final Pattern MERGE_CONFLICT_MARKER = Pattern.compile("(?m)^<{7} ");

    private YamlErrors() {}

    static String describe(String text, YAMLException error) {
        if (error instanceof ReaderException readerError) {
            return TextLimits.positionPrefix(
                            text, Math.max(0, text.indexOf(Character.toString(readerError.getCodePoint()))))
                    + String.format(Locale.ROOT, "the control character U+%04X", readerError.getCodePoint())
                    + " is not allowed; remove it, or check the file's encoding";
        }
        if (!(error instanceof MarkedYAMLException markedError)) {
            return String.valueOf(error.getMessage());
        }
        Mark errorMark = markedError.getProblemMark();
        Mark contextMark = markedError.getContextMark() == null ? errorMark : markedError.getContextMark();
        String problem = TextLimits.abbreviate(String.valueOf(markedError.getProblem()));
        String context = contextMark.getLine() == errorMark.getLine()
                ? ""
                : ", " + markedError.getContext() + " that begins in line " + (contextMark.getLine() + 1);
        String cause = guessCause(text, errorMark, contextMark, markedError.getContext() + ": " + problem);
        return YamlCheck.positionPrefix(errorMark) + (cause == null ? problem + context : cause);
    }

    /** Guesses the mistake from the text and from keywords in the parser's message, or returns null. */
    private static @Nullable String guessCause(String text, Mark errorMark, Mark contextMark, String problem) {
        int offset = offsetOf(text, errorMark);
        String line = lineAt(text, offset);
        if (MAVEN_PLACEHOLDER_PATTERN
                .matcher(text)
                .region(offset, text.length())
                .lookingAt()) {
            return MAVEN_PLACEHOLDER_MESSAGE;
        }
        if (problem.contains("(TAB)")) {
            return "YAML does not allow a tab here; indent with spaces";
        }
        // Check the previous line too, because the parser often fails only in the line after a template expression.
        String precedingText =
                text.substring(0, text.lastIndexOf('\n', offset - 1) + 1).stripTrailing();
        String previousLine = lineAt(precedingText, precedingText.length());
        if (isTemplate(line)
                || (isTemplate(previousLine) && previousLine.stripLeading().matches("(?s)[{<].*"))
                || (!problem.contains("block") && isTemplate(lineAt(text, offsetOf(text, contextMark))))) {
            return TEMPLATE_MESSAGE;
        }
        if (NO_BREAK_SPACE.matcher(previousLine + "\n" + line).find()) {
            return "this line or the one before has a no-break space (U+00A0); replace it with an ordinary space";
        }
        if (MERGE_CONFLICT_MARKER.matcher(text).find()) {
            return "the text has the markers of a merge conflict; resolve it first";
        }
        if (problem.contains("escape")) {
            return "invalid escape sequence in double quotes; use single quotes, or write a backslash as \\\\";
        }
        if (problem.contains("cannot start any token") || problem.contains("scanning an alias")) {
            int contextOffset = offsetOf(text, contextMark);
            return "a value cannot begin with " + text.charAt(Math.min(contextOffset, text.length() - 1))
                    + "; put it in quotes";
        }
        if (problem.contains("flow") && text.startsWith("${", offset - 1)) {
            return "a placeholder in brackets or braces must be in quotes, as in [\"${name}\"]";
        }
        return problem.contains("mapping values are not allowed")
                ? "a key is not allowed here; check the indentation, or put a value that contains \": \" in quotes"
                : null;
    }

    private static boolean isTemplate(String line) {
        return TEMPLATE_START
                        .matcher(QUOTED_OR_COMMENT.matcher(line).replaceAll(""))
                        .find()
                || QUOTED_TEMPLATE_WITH_INNER_QUOTES.matcher(line).find();
    }

    private static int offsetOf(String text, Mark mark) {
        return text.offsetByCodePoints(0, Math.min(mark.getIndex(), text.codePointCount(0, text.length())));
    }

    private static String lineAt(String text, int offset) {
        int end = text.indexOf('\n', offset);
        return text.substring(text.lastIndexOf('\n', offset - 1) + 1, end < 0 ? text.length() : end);
    }
}
