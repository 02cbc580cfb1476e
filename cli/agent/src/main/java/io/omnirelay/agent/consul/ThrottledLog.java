package io.omnirelay.agent.consul;

import com.google.common.base.Ascii;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs each distinct line once a minute, and limits their number, because clients retry in a loop. Thread-safe. */
final class ThrottledLog implements Consumer<String> {
    private static final int LINES_MAX = 100;
    private static final int LINE_CHARS_MAX = 1024;
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Consumer<String> log;
    private final Set<String> lines = new HashSet<>();
    private long startedNanos = System.nanoTime();

    ThrottledLog(Consumer<String> log) {
        this.log = log;
    }

    @Override
    public synchronized void accept(String text) {
        if (System.nanoTime() - startedNanos > PERIOD_NANOS) {
            startedNanos = System.nanoTime();
            lines.clear();
        }
        String line = Ascii.truncate(text, LINE_CHARS_MAX, "...");
        if (lines.size() < LINES_MAX && lines.add(line)) {
            log.accept(
                    line + (lines.size() == LINES_MAX ? " (further such lines are omitted for up to a minute)" : ""));
        }
    }
}
