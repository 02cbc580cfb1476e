package io.omnirelay.transport.internal.formats;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns a Gson syntax error in a JSON config document into a message with the position and the likely cause, such as a
 * comment or a trailing comma. Gson's own message usually only suggests lenient parsing.
 */
final class JsonErrors {
    private static final Pattern POSITION = Pattern.compile(" at line (\\d+) column (\\d+)");

    /** A token pattern and the mistake that it indicates, or null if the token is valid JSON. */
    private record Token(String regex, @Nullable String cause) {}

    /** The first two patterns match valid strings and literals, so that their content is skipped. */
    private static final List<Token> TOKENS = List.of(
            new Token("\"(?:[^\"\\\\]++|\\\\.)*+\"?", null),
            new Token("(?:true|false|null|-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][-+]?\\d++)?)(?![\\w.])", null),
            new Token("//|/\\*", "JSON does not allow comments with // or /* */; remove them"),
            new Token("#", "JSON does not allow comments; remove them"),
            new Token(",\\s*+[}\\]]", "JSON does not allow a trailing comma; remove it"),
            new Token("\\{\\{|\\{%|<%", YamlErrors.TEMPLATE_MESSAGE),
            new Token(YamlErrors.MAVEN_PLACEHOLDER, YamlErrors.MAVEN_PLACEHOLDER_MESSAGE),
            new Token("\\$[{\\w]", "a placeholder is not in quotes; replace it with its value, or put it in quotes"),
            new Token("['\u2018\u2019\u201C\u201D]", "JSON allows only straight double quotes; use them instead"),
            new Token(
                    "[\\p{C}\\p{Z}&&[^ \\t\\r\\n]]",
                    "a control character or a special space is not allowed; remove it"),
            new Token("[-+.\\p{L}\\w]++", "a key or a string has no quotes; put it in double quotes"));

    private static final Pattern ANY_TOKEN = Pattern.compile(
            TOKENS.stream().map(token -> "(" + token.regex() + ")").collect(Collectors.joining("|")), Pattern.DOTALL);

    private JsonErrors() {}

    /** Describes the error in {@code text}, given the message of Gson's exception. */
    static String describe(String text, String message) {
        Matcher position = POSITION.matcher(message);
        if (!position.find()) {
            return TextLimits.positionPrefix(text, text.length()) + "the text ends too early";
        }
        int lineStart = 0;
        for (int line = Integer.parseInt(position.group(1)); line > 1; line--) {
            lineStart = text.indexOf('\n', lineStart) + 1;
        }
        int errorOffset = Math.min(text.length(), lineStart + Integer.parseInt(position.group(2)) - 1);
        // The text before Gson's error position is valid, so the first invalid token up to there is the cause.
        Matcher token = ANY_TOKEN.matcher(text);
        while (token.find() && token.start() <= errorOffset) {
            for (int i = 0; i < TOKENS.size(); i++) {
                // Capture group i + 1 of ANY_TOKEN is the pattern of TOKENS.get(i).
                if (token.start(i + 1) >= 0 && TOKENS.get(i).cause() != null) {
                    return TextLimits.positionPrefix(text, token.start())
                            + TOKENS.get(i).cause();
                }
            }
        }
        return TextLimits.positionPrefix(text, Math.max(0, errorOffset - 1))
                + explainGsonProblem(message.substring(0, position.start()), message);
    }

    private static String explainGsonProblem(String problem, String message) {
        // Gson reports most syntax errors as "Use JsonReader.setLenient(true) ...".
        if (problem.startsWith("Use ")) {
            // The JSON path "$" means that the error is outside the document's top-level value.
            boolean isAtTopLevel = message.lines().findFirst().orElse("").endsWith(" path $");
            return isAtTopLevel
                    ? "there is text outside the JSON value; a document must contain exactly one value"
                    : "unexpected character";
        }
        return switch (problem) {
            case "Unterminated object", "Unterminated array" -> "a comma or a closing bracket is missing before this";
            case "End of input" -> "the text ends too early; a value or a closing bracket is missing";
            case "Invalid escape sequence" -> "invalid escape sequence; write a backslash as \\\\";
            default -> problem;
        };
    }
}
