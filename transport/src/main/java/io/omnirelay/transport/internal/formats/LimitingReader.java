package io.omnirelay.transport.internal.formats;

import java.io.IOException;
import java.io.Reader;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * A {@link Reader} that bounds the memory and the time that a parser needs for a text of any length. The parser holds
 * one item at a time, such as a record, and reports its values and its end. A text that is not streamed is one item.
 * The reader must enforce the limit, because a parser reads a whole value before it returns it. Not thread-safe.
 */
public final class LimitingReader extends Reader {
    /** The largest config document still fits if it has one value on each line, at the deepest indentation. */
    public static final int ITEM_CHARS_MAX = 16 << 20;

    /** The largest config document has 250,000 keys and values. Each takes about 200 bytes in a parser's tree. */
    private static final int ITEM_VALUES_MAX = 300_000;

    /**
     * The line limit of YAML, whose parser takes quadratic time for a long token. The largest config document still
     * fits on one line when fully escaped.
     */
    private static final int LINE_CHARS_MAX = 4 << 20;

    /** The limit for a {@code %TAG} directive line, which is lower because each use of the tag copies its prefix. */
    private static final int DIRECTIVE_CHARS_MAX = 1024;

    private static final String DIRECTIVE = "%TAG";

    private final Reader delegate;
    private final boolean limitsLines;
    private long count;
    private long line = 1;
    private long column;
    private boolean mayBeDirective = true;

    private long countBeforeItem;
    private int itemValues;
    /** The first line of the streamed item that is being read, or 0 outside of one. */
    private long itemLine;

    /** Thrown if a line or an item is too large. The message begins with the line. */
    public static final class TooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private TooLargeException(long line, String problem) {
            super("line " + line + ": " + problem);
        }
    }

    private LimitingReader(Reader delegate, boolean limitsLines) {
        this.delegate = delegate;
        this.limitsLines = limitsLines;
    }

    public static LimitingReader ofYaml(Reader text) {
        return new LimitingReader(text, true);
    }

    /** Lines are not limited, because compact JSON has all items on one line. */
    public static LimitingReader ofJson(Reader text) {
        return new LimitingReader(text, false);
    }

    /** Reads a whole YAML text to check only its lines. The parser would take seconds to reach the limit of one. */
    public static void checkLines(Reader text) throws IOException {
        LimitingReader lines = ofYaml(text);
        char[] buffer = new char[1 << 13];
        while (lines.read(buffer) >= 0) {
            lines.endItem();
        }
    }

    /** Returns the number of characters read so far. */
    long count() {
        return count;
    }

    /** Notes the line, from 1, on which a streamed item begins, for error messages. */
    void beginItem(long firstLine) {
        itemLine = firstLine;
    }

    /** Counts a key, a scalar or a collection of the current item. */
    void addValue() {
        if (++itemValues > ITEM_VALUES_MAX) {
            throw itemTooLarge(ITEM_VALUES_MAX + " keys and values");
        }
    }

    /** Starts the limits again, because the parser no longer holds what it has read. */
    void endItem() {
        countBeforeItem = count;
        itemValues = 0;
        itemLine = 0;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        int charsRead = delegate.read(buffer, offset, length);
        for (int i = offset; i < offset + charsRead; i++) {
            char c = buffer[i];
            // Most characters need no other check.
            if (c >= ' ' && c <= '~' && !mayBeDirective && column < LINE_CHARS_MAX) {
                column++;
            } else {
                checkCharacter(c);
            }
        }
        count += Math.max(0, charsRead);
        if (count - countBeforeItem > ITEM_CHARS_MAX) {
            throw itemTooLarge(ITEM_CHARS_MAX + " characters");
        }
        return charsRead;
    }

    private void checkCharacter(char c) {
        if (c == '\n' || c == '\r' || c == '\u0085' || c == '\u2028' || c == '\u2029') {
            line += c == '\n' ? 1 : 0;
            column = 0;
            mayBeDirective = limitsLines;
            return;
        }
        mayBeDirective &= column >= DIRECTIVE.length() || DIRECTIVE.charAt((int) column) == c;
        // A byte order mark does not count as a column.
        if (c == '\uFEFF' || !limitsLines) {
            return;
        }
        column++;
        if (mayBeDirective && column > DIRECTIVE_CHARS_MAX) {
            throw new YAMLException("line " + line + ": a line has more than " + DIRECTIVE_CHARS_MAX + " characters");
        }
        if (column > LINE_CHARS_MAX) {
            throw new TooLargeException(line, "the line has more than " + LINE_CHARS_MAX + " characters");
        }
    }

    private TooLargeException itemTooLarge(String limit) {
        return itemLine == 0
                ? new TooLargeException(line, "the document has more than " + limit)
                : new TooLargeException(itemLine, "the record has more than " + limit);
    }

    @Override
    public void close() throws IOException {
        delegate.close();
    }
}
