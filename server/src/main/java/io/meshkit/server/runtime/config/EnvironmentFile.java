package io.meshkit.server.runtime.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the server's {@code --env-file} by the rules of Docker Compose's {@code .env} files: {@code KEY=VALUE} lines
 * with comments, quoting and variable references. A {@code #} after a blank or a closing quote starts a comment. Single
 * quotes keep a value literal. Elsewhere variables are substituted, and {@code $$} is a dollar sign.
 */
final class EnvironmentFile {
    private static final Pattern BLANKS_AND_COMMENTS = Pattern.compile("(?:\\s|#.*)*+", Pattern.UNIX_LINES);
    /** Matches an optional {@code export}, the name (group 1), and {@code =} or {@code :} if present (group 2). */
    private static final Pattern NAME =
            Pattern.compile("(?:export\\h+)?([\\w.\\[\\]-]+)\\h*(?:([=:])\\h*|(?=\\n|\\z))");
    /** Matches a value in double quotes (group 1) or single quotes (group 2). */
    private static final Pattern QUOTED = Pattern.compile("(?s)\"((?:[^\"\\\\]|\\\\.)*+)\"|'((?:[^'\\\\]|\\\\.)*+)'");

    private static final Pattern REST_OF_LINE = Pattern.compile("[^\\n]*");
    /** Matches $$, $NAME and ${NAME}, the last optionally with a shell operator, as in ${NAME:-default}. */
    private static final String REFERENCE = "\\$(?:(?<dollar>\\$)|(?<bare>[A-Za-z_]\\w*)"
            + "|\\{(?<name>[A-Za-z_]\\w*)(?:(?<operator>:?[-+?])(?<word>(?:[^{}]|\\{[^{}]*})*+))?})";

    private static final Pattern IN_UNQUOTED = Pattern.compile(REFERENCE);
    private static final Pattern IN_DOUBLE_QUOTES = Pattern.compile("\\\\[nrt\\\\\"$]|" + REFERENCE);

    /** Limits how much text variable references may add. Otherwise each line could double the previous one. */
    private static final int ADDED_CHARS_MAX = 4 << 20;

    private final Map<String, String> environment;
    private final List<String> problems;
    private final List<String> warnings;
    private final Map<String, RawSetting> variables = new LinkedHashMap<>();
    private final String text;
    private int position;
    private int linesCountedUpTo;
    private long line = 1;
    private long addedChars;
    private String location = "";

    private EnvironmentFile(
            String text, Map<String, String> environment, List<String> problems, List<String> warnings) {
        this.text = text.replace("\r\n", "\n").replace('\r', '\n');
        this.environment = environment;
        this.problems = problems;
        this.warnings = warnings;
    }

    /**
     * Returns the file's variables by name, each with its line number.
     *
     * @param environment the process's variables, to which values may refer
     */
    static Map<String, RawSetting> parse(
            String name, String text, Map<String, String> environment, List<String> problems, List<String> warnings) {
        EnvironmentFile file = new EnvironmentFile(text, environment, problems, warnings);
        for (file.consume(BLANKS_AND_COMMENTS); file.position < file.text.length(); file.consume(BLANKS_AND_COMMENTS)) {
            file.location = name + ":" + file.line();
            file.parseAssignment();
        }
        return file.variables;
    }

    private long line() {
        for (; linesCountedUpTo < position; linesCountedUpTo++) {
            line += text.charAt(linesCountedUpTo) == '\n' ? 1 : 0;
        }
        return line;
    }

    /** Consumes the pattern if the text continues with it. */
    private @Nullable Matcher consume(Pattern pattern) {
        Matcher matcher = pattern.matcher(text).region(position, text.length());
        if (!matcher.lookingAt()) {
            return null;
        }
        position = matcher.end();
        return matcher;
    }

    private String restOfLine() {
        Matcher rest = consume(REST_OF_LINE);
        return rest == null ? "" : rest.group();
    }

    private void parseAssignment() {
        Matcher name = consume(NAME);
        if (name == null) {
            restOfLine();
            problems.add(location + ": expected KEY=VALUE");
            return;
        }
        if (name.group(2) != null) {
            variables.put(name.group(1), new RawSetting(parseValue(), location));
        } else if (!environment.containsKey(name.group(1))) {
            // A name alone takes its value from the environment, which overrides the file anyway.
            warnings.add(location + ": " + name.group(1) + " has no value, here or in the environment");
        }
    }

    private String parseValue() {
        boolean followsWhitespace = Character.isWhitespace(text.charAt(position - 1));
        Matcher quoted = consume(QUOTED);
        String rest = restOfLine();
        if (quoted == null) {
            if (rest.startsWith("\"") || rest.startsWith("'")) {
                problems.add(location + ": the closing quote is missing");
            }
            String value = (followsWhitespace ? " " + rest : rest).replaceFirst("\\h#.*", "");
            return expand(value.strip(), IN_UNQUOTED);
        }
        if (!rest.isBlank() && !rest.strip().startsWith("#")) {
            problems.add(location + ": unexpected text after the closing quote; put the whole value in quotes");
        }
        return quoted.group(1) == null
                ? quoted.group(2).replace("\\'", "'")
                : expand(quoted.group(1), IN_DOUBLE_QUOTES);
    }

    private String expand(String value, Pattern specialSequences) {
        Matcher matcher = specialSequences.matcher(value);
        StringBuilder result = new StringBuilder();
        while (matcher.find()) {
            String part = matcher.group();
            matcher.appendReplacement(
                    result, Matcher.quoteReplacement(part.startsWith("\\") ? unescape(part) : substitute(matcher)));
        }
        return matcher.appendTail(result).toString();
    }

    private static String unescape(String escape) {
        return switch (escape) {
            case "\\n" -> "\n";
            case "\\r" -> "\r";
            case "\\t" -> "\t";
            default -> escape.substring(1);
        };
    }

    /** Counts the value towards the limit on added text, and returns false if the limit is exceeded. */
    private boolean countExpansion(String value) {
        if (addedChars <= ADDED_CHARS_MAX && addedChars + value.length() > ADDED_CHARS_MAX) {
            problems.add(location + ": the variable references expand to more than " + ADDED_CHARS_MAX
                    + " characters; write $$ for a dollar sign");
        }
        addedChars += value.length();
        return addedChars <= ADDED_CHARS_MAX;
    }

    private String substitute(Matcher reference) {
        if (reference.group("dollar") != null) {
            return "$";
        }
        String name = reference.group("bare") == null ? reference.group("name") : reference.group("bare");
        RawSetting earlierDefinition = variables.get(name);
        String value = environment.getOrDefault(name, earlierDefinition == null ? null : earlierDefinition.text());
        if (value != null && !countExpansion(value)) {
            return "";
        }
        String operator = reference.group("operator");
        if (operator == null) {
            if (value == null) {
                warnings.add(location + ": $" + name + " is not set and counts as empty; write $$ for a dollar sign");
            }
            return value == null ? "" : value;
        }
        boolean isSet = value != null && !(operator.startsWith(":") && value.isEmpty());
        if (operator.endsWith("+")) {
            return isSet ? expand(reference.group("word"), IN_UNQUOTED) : "";
        }
        if (value != null && isSet) {
            return value;
        }
        if (operator.endsWith("?")) {
            problems.add(missingVariable(location, name, reference.group("word")));
        }
        return expand(reference.group("word"), IN_UNQUOTED);
    }

    private static String missingVariable(String location, String name, String explanation) {
        return location + ": the required variable $" + name + " has no value"
                + (explanation.isEmpty() ? "" : " (" + explanation + ")")
                + "; set it in the environment or earlier in this file";
    }
}
