package io.omnirelay.transport.internal;

import java.nio.charset.StandardCharsets;

/**
 * Escapes U+0085, U+2028 and U+2029 in JSON that must stay on one line. JSON allows them in strings, but some readers,
 * such as Python's {@code splitlines}, end a line there.
 */
public final class UnicodeLineBreaks {
    private UnicodeLineBreaks() {}

    public static boolean contains(char c) {
        return c == 0x85 || c == 0x2028 || c == 0x2029;
    }

    public static String escape(String json) {
        return json.replace("\u0085", "\\u0085").replace("\u2028", "\\u2028").replace("\u2029", "\\u2029");
    }

    /** Escapes UTF-8 text. Returns the same array if it has no such character, because watchers share their events. */
    public static byte[] escape(byte[] json) {
        for (int i = 1; i < json.length; i++) {
            if (json[i] < 0 && endsAt(json, i)) {
                return escape(new String(json, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8);
            }
        }
        return json;
    }

    private static boolean endsAt(byte[] utf8, int i) {
        return switch (utf8[i] & 0xFF) {
            case 0x85 -> utf8[i - 1] == (byte) 0xC2;
            case 0xA8, 0xA9 -> i >= 2 && utf8[i - 2] == (byte) 0xE2 && utf8[i - 1] == (byte) 0x80;
            default -> false;
        };
    }
}
