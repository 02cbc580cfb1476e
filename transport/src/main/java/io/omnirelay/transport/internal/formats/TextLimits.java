package io.omnirelay.transport.internal.formats;

/**
 * Limits on how large a config document's text may become when it is parsed. They are checked in a streaming pass
 * before any tree is built, because a few hundred bytes of YAML aliases can expand to more values than fit into memory
 * (a "billion laughs" attack).
 */
public final class TextLimits {
    public static final int YAML_DEPTH_MAX = 64;

    /** The maximum JSON depth. It equals Gson's own limit, which older Gson versions lack. */
    public static final int JSON_DEPTH_MAX = 255;

    public static final int DOCUMENTS_MAX = 10_000;

    /** The most values that alias expansion may add; about as many as the largest document holds without aliases. */
    static final long ADDED_VALUES_MAX = 250_000;

    /** The most characters that may be added by expanding aliases, tags, and keys that are mappings or lists. */
    static final long ADDED_CHARS_MAX = 8 << 20;

    /** The limit on the total length of all values' key paths, because Spring Boot keeps a string for each. */
    public static final long PATH_CHARS_MAX = 32 << 20;

    /** The limit on a number's length, because converting it takes quadratic time. */
    public static final int NUMBER_CHARS_MAX = 1_200;

    private TextLimits() {}

    /** Returns the most values that aliases may add to all items of a streamed file of this length. */
    static long fileValuesMax(long fileChars) {
        return 2_000_000 + 10 * fileChars;
    }

    /** Returns the most characters that may be added to all items of a streamed file of this length. */
    static long fileCharsMax(long fileChars) {
        return (16 << 20) + 1_000 * fileChars;
    }

    /** Thrown if a text exceeds a limit, although it is well-formed as far as it was read. */
    public static final class ExceededException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        public ExceededException(String message) {
            super(message);
        }
    }

    /** Returns the "line L, column C: " prefix of an error message for the character at the offset. */
    static String positionPrefix(String text, int offset) {
        String precedingText = text.substring(0, offset);
        int column = offset - Math.max(precedingText.lastIndexOf('\n'), precedingText.lastIndexOf('\r'));
        return "line " + (precedingText + " ").lines().count() + ", column " + column + ": ";
    }

    /** Shortens text from a document for an error message. */
    public static String abbreviate(String text) {
        return text.length() <= 128 ? text : text.substring(0, 128) + "…";
    }
}
