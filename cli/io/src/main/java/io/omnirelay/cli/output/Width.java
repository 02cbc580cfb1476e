package io.omnirelay.cli.output;

import java.lang.Character.UnicodeBlock;
import java.lang.Character.UnicodeScript;
import java.text.BreakIterator;
import java.util.Locale;
import java.util.Set;

/**
 * Measures and truncates text by terminal columns, like wcwidth. For example, 東京 takes four columns, a letter with
 * combining accents one, and a family emoji two.
 */
public final class Width {
    private static final int EMOJI_SELECTOR = 0xFE0F;

    private static final Set<UnicodeScript> WIDE_SCRIPTS = Set.of(
            UnicodeScript.HAN,
            UnicodeScript.HIRAGANA,
            UnicodeScript.KATAKANA,
            UnicodeScript.HANGUL,
            UnicodeScript.BOPOMOFO,
            UnicodeScript.YI,
            UnicodeScript.TANGUT,
            UnicodeScript.NUSHU,
            UnicodeScript.KHITAN_SMALL_SCRIPT);

    private static final Set<UnicodeBlock> WIDE_BLOCKS = Set.of(
            UnicodeBlock.CJK_SYMBOLS_AND_PUNCTUATION,
            UnicodeBlock.ENCLOSED_CJK_LETTERS_AND_MONTHS,
            UnicodeBlock.CJK_COMPATIBILITY,
            UnicodeBlock.CJK_COMPATIBILITY_FORMS,
            UnicodeBlock.SMALL_FORM_VARIANTS,
            UnicodeBlock.VERTICAL_FORMS,
            UnicodeBlock.ENCLOSED_IDEOGRAPHIC_SUPPLEMENT);

    private Width() {}

    /** Returns the number of terminal columns that the text occupies. */
    public static int of(String text) {
        return isAscii(text)
                ? text.length()
                : longestFittingPrefix(text, Integer.MAX_VALUE).columns();
    }

    /** Truncates the text with an ellipsis if it is wider than {@code columnsMax}. */
    public static String truncate(String text, int columnsMax) {
        if (of(text) <= columnsMax) {
            return text;
        }
        return text.substring(0, longestFittingPrefix(text, columnsMax - 1).end()) + "…";
    }

    /** The longest prefix that fits: its end index, and its width in columns. */
    private record Prefix(int end, int columns) {}

    private static Prefix longestFittingPrefix(String text, int columnsMax) {
        BreakIterator characters = BreakIterator.getCharacterInstance(Locale.ROOT);
        characters.setText(text);
        int columns = 0;
        int start = characters.first();
        for (int end = characters.next(); end != BreakIterator.DONE; end = characters.next()) {
            int width = graphemeWidth(text, start, end);
            if (columns + width > columnsMax) {
                return new Prefix(start, columns);
            }
            columns += width;
            start = end;
        }
        return new Prefix(text.length(), columns);
    }

    /** Returns the width of one grapheme cluster, which a reader sees as one character. */
    private static int graphemeWidth(String text, int start, int end) {
        int firstCodePoint = text.codePointAt(start);
        if (isZeroWidth(firstCodePoint)) {
            return 0;
        }
        boolean hasEmojiSelector = end - start > 1
                && text.indexOf(EMOJI_SELECTOR, start) >= 0
                && text.indexOf(EMOJI_SELECTOR, start) < end;
        return hasEmojiSelector || isWide(firstCodePoint) ? 2 : 1;
    }

    private static boolean isZeroWidth(int character) {
        return switch (Character.getType(character)) {
            case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK, Character.FORMAT -> true;
            default -> false;
        };
    }

    private static boolean isWide(int character) {
        // The first wide character is U+1100 (Hangul Jamo).
        if (character < 0x1100) {
            return false;
        }
        UnicodeBlock block = UnicodeBlock.of(character);
        if (block == UnicodeBlock.HALFWIDTH_AND_FULLWIDTH_FORMS) {
            // Only the fullwidth ranges of this block are wide.
            return character <= 0xFF60 || character >= 0xFFE0 && character <= 0xFFE6;
        }
        // U+303F, the ideographic half fill space, is narrow although its block is wide.
        return Character.isEmojiPresentation(character)
                || WIDE_SCRIPTS.contains(UnicodeScript.of(character))
                || block != null && WIDE_BLOCKS.contains(block) && character != 0x303F;
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }
}
