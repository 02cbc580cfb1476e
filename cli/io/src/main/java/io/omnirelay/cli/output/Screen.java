package io.omnirelay.cli.output;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Redraws the whole terminal window in place for live views, and detects when it is resized. Not thread-safe. */
public final class Screen {
    /** The minimum time between two checks of the window's size. */
    private static final long SIZE_POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final String CURSOR_HOME = "\u001b[H";
    private static final String CLEAR_LINE = "\u001b[K";
    private static final String CLEAR_BELOW = "\u001b[J";
    private static final String CLEAR_ALL = "\u001b[2J";
    /** Cuts lines at the edge of the window instead of wrapping them. */
    private static final String NO_WRAP = "\u001b[?7l";

    private static final String WRAP = "\u001b[?7h";

    private final Streams streams;
    private final Window window;
    private Window.Size size;
    private long lastSizeCheckNanos = System.nanoTime();
    private boolean drawn;

    public Screen(Streams streams, Window window) {
        this.streams = streams;
        this.window = window;
        this.size = window.size();
    }

    public Window.Size size() {
        return size;
    }

    /** Returns true if anything has been drawn since the last resize. */
    public boolean isDrawn() {
        return drawn;
    }

    /** Checks the window's size at most once a second. Returns true if it has changed and needs a full redraw. */
    public boolean pollResize() {
        return System.nanoTime() - lastSizeCheckNanos >= SIZE_POLL_INTERVAL_NANOS && resize();
    }

    /** Checks the window's size immediately, and returns true if it has changed. */
    public boolean resize() {
        Window.Size previousSize = size;
        size = window.size();
        lastSizeCheckNanos = System.nanoTime();
        if (size.equals(previousSize)) {
            return false;
        }
        drawn = false;
        return true;
    }

    /**
     * Replaces the screen's content.
     *
     * @param lines at least one line, with untrusted text already escaped; the last is truncated with an ellipsis if it
     *     is too wide
     */
    public void draw(List<String> lines) {
        StringBuilder screen = new StringBuilder(drawn ? CURSOR_HOME : CLEAR_ALL + CURSOR_HOME).append(NO_WRAP);
        for (String line : lines.subList(0, lines.size() - 1)) {
            screen.append(line).append(CLEAR_LINE).append('\n');
        }
        screen.append(Width.truncate(lines.getLast(), size.columns())).append(WRAP);
        screen.append(CLEAR_LINE).append('\n').append(CLEAR_BELOW);
        streams.draw(screen.toString());
        streams.out().flush();
        drawn = true;
    }
}
