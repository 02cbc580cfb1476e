package io.meshkit.bench.run.quorum;

import java.util.HashMap;
import java.util.Map;

/**
 * Measures how much work the JIT compilers of the local nodes and of the benchmark's own process have had since its
 * construction. A compiler that waits for a CPU counts as busy, because it has not finished.
 */
public final class CompilerMeter {
    private final LocalNodes nodes;
    private final Map<Long, Long> nanosBefore;
    private final long startNanos = System.nanoTime();

    public CompilerMeter(LocalNodes nodes) {
        this.nodes = nodes;
        this.nanosBefore = nanosByThread();
    }

    /** Returns the average number of busy compiler threads, which is 0 without Linux's {@code /proc}. */
    public double busyThreads() {
        long busyNanos = nanosByThread().entrySet().stream()
                .mapToLong(thread -> thread.getValue() - nanosBefore.getOrDefault(thread.getKey(), 0L))
                .sum();
        return (double) busyNanos / (System.nanoTime() - startNanos);
    }

    private Map<Long, Long> nanosByThread() {
        Map<Long, Long> nanos = new HashMap<>(
                nodes.proc().compilerNanosByThread(ProcessHandle.current().pid()));
        nodes.nodes().forEach(node -> nanos.putAll(nodes.proc().compilerNanosByThread(node.pid())));
        return nanos;
    }
}
