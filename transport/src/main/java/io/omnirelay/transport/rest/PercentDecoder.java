package io.omnirelay.transport.rest;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/** Strictly decodes percent-encoded URL paths and query parameters, rejecting malformed input instead of guessing. */
final class PercentDecoder {
    private PercentDecoder() {}

    /**
     * Decodes a path, or a part of one, as UTF-8.
     *
     * @throws IllegalArgumentException for a malformed escape, invalid UTF-8 or a control character
     */
    static String decodePath(String raw) {
        return decode(raw);
    }

    /** Like {@link #decodePath}, but for a query string, in which a plus sign means a space. */
    static String decodeQuery(String raw) {
        return decode(raw.replace('+', ' '));
    }

    private static String decode(String raw) {
        boolean needsNoDecoding = true;
        for (int i = 0; i < raw.length() && needsNoDecoding; i++) {
            char c = raw.charAt(i);
            needsNoDecoding = c > 0x1F && c < 0x7F && c != '%';
        }
        if (needsNoDecoding) {
            return raw;
        }
        ByteBuffer bytes = ByteBuffer.allocate(raw.length());
        for (int i = 0; i < raw.length(); i++) {
            char c = raw.charAt(i);
            if (c == '%') {
                int high = i + 2 < raw.length() ? Character.digit(raw.charAt(i + 1), 16) : -1;
                int low = i + 2 < raw.length() ? Character.digit(raw.charAt(i + 2), 16) : -1;
                if (high < 0 || low < 0) {
                    throw new IllegalArgumentException("has an invalid percent escape");
                }
                bytes.put((byte) (high << 4 | low));
                i += 2;
            } else if (c > 0xFF) {
                throw new IllegalArgumentException("has a character that must be percent-encoded");
            } else {
                bytes.put((byte) c);
            }
        }
        return decodeUtf8(bytes.flip());
    }

    private static String decodeUtf8(ByteBuffer bytes) {
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .onUnmappableCharacter(CodingErrorAction.REPORT)
                    .decode(bytes)
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("is not UTF-8", e);
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("has a control character");
        }
        return text;
    }
}
