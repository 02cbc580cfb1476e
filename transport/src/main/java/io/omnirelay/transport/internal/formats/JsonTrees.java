package io.omnirelay.transport.internal.formats;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.omnirelay.transport.internal.formats.TextLimits.ExceededException;
import java.io.EOFException;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses JSON into Gson trees, either strictly or leniently. For a file whose errors need
 * the position of each value, see {@link JsonNodeParser}.
 */
public final class JsonTrees {
    /** Gson's message: the problem, the line and the column. The path and the link that follow are left out. */
    private static final Pattern GSON_ERROR = Pattern.compile("(.*?) at line (\\d+) column (\\d+)");

    /** Matches strings too, so that slashes inside them are skipped. */
    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile("(?s)\"(?:[^\"\\\\]++|\\\\.)*+\"?|(?<comment>//|/\\*)");

    private JsonTrees() {}

    /** Parses strictly. Throws JsonParseException, with the line and the cause, if the text fails {@link #check}. */
    public static JsonElement parse(String text) {
        try {
            check(text);
        } catch (IllegalArgumentException e) {
            throw new JsonParseException(e.getMessage(), e);
        }
        return parseLenient(text);
    }

    /**
     * Parses leniently, accepting comments, single quotes and unquoted strings. Use it for text that is known to be
     * valid, and for commands that must keep accepting such input.
     *
     * @throws JsonParseException if the text is malformed even by these rules
     */
    public static JsonElement parseLenient(String text) {
        return parseLenient(new StringReader(text));
    }

    public static JsonElement parseLenient(Reader text) {
        return JsonParser.parseReader(text);
    }

    /**
     * Checks the syntax and the depth of a text without keeping its values.
     *
     * @throws ExceededException if it is nested too deeply
     * @throws IllegalArgumentException with the line and the cause, if it is malformed
     */
    public static void check(String text) {
        try (JsonReader reader = new JsonReader(new StringReader(text))) {
            skipValue(reader);
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new IllegalArgumentException("unexpected content after the JSON value");
            }
        } catch (IOException | IllegalStateException | NumberFormatException e) {
            throw new IllegalArgumentException(describe(String.valueOf(e.getMessage())), e);
        }
    }

    /** Returns the line and the cause of a syntax error that Gson threw, or empty for any other failure. */
    public static Optional<String> describe(Exception failure) {
        Throwable cause = failure instanceof JsonParseException ? failure.getCause() : failure;
        return cause instanceof IOException
                ? Optional.of(describe(String.valueOf(cause.getMessage())))
                : Optional.empty();
    }

    private static String describe(String message) {
        Matcher error = GSON_ERROR.matcher(message);
        if (!error.lookingAt()) {
            return message;
        }
        // For most mistakes, Gson only advises the programmer to parse leniently.
        String problem = error.group(1).startsWith("Use JsonReader")
                ? "unexpected text; JSON is one value, without comments, trailing commas, single quotes or unquoted strings"
                : error.group(1);
        return "line " + error.group(2) + ", column " + error.group(3) + ": " + problem;
    }

    /** Returns the error for a text that is JSON up to a comment, which YAML would read as part of a key or value. */
    public static Optional<String> describeComment(String text) {
        Matcher token = STRING_OR_COMMENT.matcher(text);
        while (token.find()) {
            if (token.group("comment") != null) {
                return isJsonPrefix(text.substring(0, token.start()))
                        ? Optional.of(TextLimits.positionPrefix(text, token.start())
                                + "JSON does not allow comments; remove them")
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }

    private static boolean isJsonPrefix(String text) {
        try {
            check(text);
            return true;
        } catch (IllegalArgumentException e) {
            return e.getCause() instanceof EOFException;
        }
    }

    /** Skips a value. Unlike {@link JsonReader#skipValue}, it validates strings as strictly as reading them does. */
    private static void skipValue(JsonReader reader) throws IOException {
        int depth = 0;
        do {
            JsonToken token = reader.peek();
            boolean opensContainer = token == JsonToken.BEGIN_ARRAY || token == JsonToken.BEGIN_OBJECT;
            depth += opensContainer ? 1 : token == JsonToken.END_ARRAY || token == JsonToken.END_OBJECT ? -1 : 0;
            if (depth > TextLimits.JSON_DEPTH_MAX) {
                throw new ExceededException(
                        "the document is nested more than " + TextLimits.JSON_DEPTH_MAX + " levels deep");
            }
            switch (token) {
                case BEGIN_ARRAY -> reader.beginArray();
                case END_ARRAY -> reader.endArray();
                case BEGIN_OBJECT -> reader.beginObject();
                case END_OBJECT -> reader.endObject();
                case NAME, STRING, NUMBER -> {
                    String unused = token == JsonToken.NAME ? reader.nextName() : reader.nextString();
                }
                case BOOLEAN, NULL, END_DOCUMENT -> reader.skipValue();
            }
        } while (depth > 0);
    }
}
