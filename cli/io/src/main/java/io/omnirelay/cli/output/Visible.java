package io.omnirelay.cli.output;

/**
 * Escapes untrusted text for display on a terminal. Characters that would move the cursor, hide or reorder text, or
 * start a new line are replaced by JSON escapes. A value therefore cannot forge a table row, and escaping JSON output
 * does not change its meaning.
 */
public final class Visible {
    private static final int ZERO_WIDTH_NON_JOINER = 0x200C;
    private static final int ZERO_WIDTH_JOINER = 0x200D;
    private static final int BLACK_FLAG = 0x1F3F4;

    private Visible() {}

    /** Escapes a single-line value, including its line feeds and tabs. */
    public static String escapeLine(String text) {
        return escape(text, false);
    }

    /** Escapes text, but keeps its line feeds and tabs. */
    public static String escapeLines(String text) {
        return escape(text, true);
    }

    /** Escapes a multi-line message, and indents all lines after the first so that none looks like other output. */
    public static String escapeParagraph(String text) {
        return escapeLines(text).replaceAll("\n(?! )", "\n  ");
    }

    private static String escape(String text, boolean keepLines) {
        int safePrefixLength = 0;
        while (safePrefixLength < text.length()
                && text.charAt(safePrefixLength) >= ' '
                && text.charAt(safePrefixLength) <= '~') {
            safePrefixLength++;
        }
        if (safePrefixLength == text.length()) {
            return text;
        }
        StringBuilder escaped = new StringBuilder(text.length() + 16).append(text, 0, safePrefixLength);
        int previousCodePoint = 0;
        for (int i = safePrefixLength; i < text.length(); ) {
            int character = text.codePointAt(i);
            int next = i + Character.charCount(character);
            if (keepLines && (character == '\n' || character == '\t')) {
                escaped.append((char) character);
            } else if (needsEscape(character, previousCodePoint)) {
                for (int unit = i; unit < next; unit++) {
                    appendEscape(escaped, text.charAt(unit));
                }
            } else {
                escaped.appendCodePoint(character);
            }
            previousCodePoint = character;
            i = next;
        }
        return escaped.toString();
    }

    private static void appendEscape(StringBuilder escaped, char unit) {
        switch (unit) {
            case '\n' -> escaped.append("\\n");
            case '\r' -> escaped.append("\\r");
            case '\t' -> escaped.append("\\t");
            default -> {
                escaped.append("\\u");
                for (int shift = 12; shift >= 0; shift -= 4) {
                    escaped.append(Character.forDigit(unit >> shift & 0xF, 16));
                }
            }
        }
    }

    private static boolean needsEscape(int character, int previousCodePoint) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE ->
                true;
            case Character.FORMAT -> !isNeededForText(character, previousCodePoint);
            default -> false;
        };
    }

    /**
     * Returns true for format characters that ordinary text needs: joiners (in emoji, Persian and Indic words), Arabic
     * signs except the bidi mark U+061C, and the tag characters of a flag emoji.
     */
    private static boolean isNeededForText(int character, int previousCodePoint) {
        return character == ZERO_WIDTH_JOINER
                || character == ZERO_WIDTH_NON_JOINER
                || Character.UnicodeScript.of(character) == Character.UnicodeScript.ARABIC && character != 0x061C
                || isTag(character) && (isTag(previousCodePoint) || previousCodePoint == BLACK_FLAG);
    }

    private static boolean isTag(int character) {
        return character >= 0xE0020 && character <= 0xE007F;
    }
}
