package io.meshkit.bench.run.growth;

import io.meshkit.bench.run.loop.Window;
import io.meshkit.bench.run.quorum.LocalNodes;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Waits until the nodes have little to do: flushes, compactions and compilers work on after the last call. */
final class IdleWait {
    /** Of all nodes together, over a second: heartbeats of an idle quorum take less. */
    static final double CORES = 0.2;

    private static final long WINDOW_MS = 1_000;

    /**
     * @param seconds waited
     * @param cores   that the nodes kept busy in the last window; NaN: unknown, nothing was waited for
     * @param reached whether that is below {@link #CORES}
     */
    record Outcome(double seconds, double cores, boolean reached) {
        String describe() {
            if (Double.isNaN(cores)) {
                return "whether they are idle is unknown";
            }
            return String.format(
                    Locale.ROOT,
                    reached ? "idle after %.0f s (%.2f cores)" : "NOT idle within %.0f s (%.2f cores): measured anyway",
                    seconds,
                    cores);
        }
    }

    /** One look at the nodes, which takes as long as its window. */
    interface Window {
        /** @return cores that all nodes kept busy in it */
        double cores() throws InterruptedException;
    }

    private IdleWait() {}

    /** @param within after which it is given up */
    static Outcome await(LocalNodes nodes, Duration within) throws InterruptedException {
        if (nodes.nodes().isEmpty()) {
            return new Outcome(0, Double.NaN, false);
        }
        return await(() -> cores(nodes), System::nanoTime, within);
    }

    static Outcome await(Window window, LongSupplier nanoTime, Duration within) throws InterruptedException {
        long began = nanoTime.getAsLong();
        while (true) {
            double cores = window.cores();
            long waited = nanoTime.getAsLong() - began;
            boolean idle = cores < CORES;
            if (idle || waited >= within.toNanos()) {
                return new Outcome(waited / 1e9, cores, idle);
            }
        }
    }

    private static double cores(LocalNodes nodes) throws InterruptedException {
        long began = System.nanoTime();
        long before = sum(nodes.cpuNanos());
        TimeUnit.MILLISECONDS.sleep(WINDOW_MS);
        return (double) (sum(nodes.cpuNanos()) - before) / (System.nanoTime() - began);
    }

    private static long sum(List<Long> nanos) {
        return nanos.stream().mapToLong(Long::longValue).sum();
    }
}
