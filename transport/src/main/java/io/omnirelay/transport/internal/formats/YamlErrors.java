package io.omnirelay.transport.internal.formats;

import java.util.Locale;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.ReaderException;

/** Puts a SnakeYAML error on one line, without the excerpt of the text in its message, which may contain a secret. */
public final class YamlErrors {
    static final String UNDEFINED_ALIAS = "found an undefined alias; put a value that begins with * in quotes";

    private YamlErrors() {}

    /**
     * Returns the position and the cause of the error.
     *
     * @param text the text that was parsed, or "" if it is too large to keep
     */
    public static String describe(String text, YAMLException error) {
        if (error instanceof ReaderException refused) {
            // This exception has no line, and its message does not name the character.
            int offset = text.indexOf(refused.getCodePoint());
            return (offset < 0 ? "" : TextLimits.positionPrefix(text, offset))
                    + String.format(Locale.ROOT, "the control character U+%04X", refused.getCodePoint())
                    + " is not allowed; remove it, or save the file as UTF-8";
        }
        if (!(error instanceof MarkedYAMLException marked)) {
            return String.valueOf(error.getMessage());
        }
        Mark start = marked.getContextMark();
        String context = start == null || marked.getContext() == null
                ? ""
                : " (" + marked.getContext() + " from line " + (start.getLine() + 1) + ")";
        return positionPrefix(marked.getProblemMark()) + withoutValue(marked.getProblem()) + context;
    }

    /** Rewords the problems that would quote a password with a backslash or a leading asterisk. */
    private static String withoutValue(String problem) {
        if (problem.startsWith("found undefined alias")) {
            return UNDEFINED_ALIAS;
        }
        if (problem.startsWith("found character '@'")) {
            return "found character '@' that cannot start any token; fill in the placeholder, or put the value in quotes";
        }
        return problem.contains(" escape ")
                ? "invalid escape sequence; use single quotes, or write a backslash as \\\\"
                : TextLimits.abbreviate(problem).replaceAll("\\R", " ");
    }

    static String positionPrefix(Mark mark) {
        return "line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1) + ": ";
    }
}
