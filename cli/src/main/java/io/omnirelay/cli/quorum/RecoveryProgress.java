package io.omnirelay.cli.quorum;

import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Shows the current step of {@code quorum recover} and the elapsed time until it is closed. It has its own thread,
 * because a step can block for minutes.
 */
final class RecoveryProgress implements AutoCloseable {
    private static final long INTERVAL_MS = 100;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final long startNanos = System.nanoTime();
    private final Streams streams;
    private final Progress progress;

    RecoveryProgress(Streams streams, Supplier<String> step) {
        this.streams = streams;
        this.progress = new Progress(streams);
        var unused =
                timer.scheduleWithFixedDelay(() -> show(step.get()), INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized void show(String step) {
        progress.show(step + ", " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s");
    }

    /** Prints a line that stays on the screen. */
    synchronized void println(String line) {
        progress.clear();
        streams.err().println(Visible.escapeLine(line));
    }

    @Override
    public void close() {
        timer.close();
        progress.clear();
    }
}
