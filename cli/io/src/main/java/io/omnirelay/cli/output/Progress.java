package io.omnirelay.cli.output;

import java.util.concurrent.TimeUnit;

/**
 * Shows one line of progress on standard error: redrawn in place on a terminal, otherwise printed at most every two
 * seconds. Thread-safe.
 */
public final class Progress {
    private static final long TERMINAL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final String CLEAR_LINE = "\r\u001b[K";

    private final Streams streams;
    private long lastUpdateNanos = System.nanoTime();
    private boolean isOnScreen;
    private String lastText = "";

    public Progress(Streams streams) {
        this.streams = streams;
    }

    /** Shows the text, unless it is unchanged or the previous update was too recent. */
    public synchronized void show(String text) {
        long now = System.nanoTime();
        if (text.equals(lastText)
                || now - lastUpdateNanos < (streams.errTerminal() ? TERMINAL_INTERVAL_NANOS : LOG_INTERVAL_NANOS)) {
            return;
        }
        lastUpdateNanos = now;
        lastText = text;
        if (streams.errTerminal()) {
            TerminalText.draw(streams.err(), CLEAR_LINE + Visible.escapeLine(text));
            isOnScreen = true;
        } else {
            streams.err().println(text);
        }
        streams.err().flush();
    }

    /** Shows a progress bar of {@code done} out of {@code total}. */
    public void show(String label, long done, long total) {
        show(formatBar(label, done, total));
    }

    /** Returns the text of a progress bar. */
    public static String formatBar(String label, long done, long total) {
        int filledCells = total == 0 ? 20 : (int) (20 * done / total);
        return label + " [" + "#".repeat(filledCells) + ".".repeat(20 - filledCells) + "] " + done + "/" + total;
    }

    /** Removes the line from a terminal. */
    public synchronized void clear() {
        if (isOnScreen) {
            TerminalText.draw(streams.err(), CLEAR_LINE);
            streams.err().flush();
            isOnScreen = false;
            lastText = "";
        }
    }
}
