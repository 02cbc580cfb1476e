package io.meshkit.bench.run.growth;

import io.meshkit.bench.systems.BenchmarkWorkload;
import java.time.Duration;
import java.util.List;

/**
 * The parameters of {@code bench growth}, which measures the registry at growing numbers of shard records and then of
 * watchers.
 *
 * @param shards the numbers of shards, ascending and positive
 * @param workloads the closed-loop workloads ({@link BenchmarkWorkload.Kind#LOOP}) to measure at each number of shards
 * @param outstanding the number of calls in flight
 * @param watchers the numbers of watchers, ascending and positive; may be empty
 * @param rate changes per second while watchers are measured
 * @param idleTimeout how long to wait for the nodes to become idle before measuring anyway
 */
public record GrowthPlan(
        List<Integer> shards,
        List<BenchmarkWorkload> workloads,
        int outstanding,
        Duration warmup,
        Duration duration,
        int valueBytes,
        List<Integer> watchers,
        int rate,
        Duration idleTimeout) {
    /** Each change is delivered to this many watchers, whatever their total number. */
    static final int WATCHERS_PER_NAMESPACE = 10;

    /**
     * Returns the namespace of the benchmark's shards. Its name includes the value size, so that a run reuses the
     * shards of an earlier run only if their values have the same size.
     */
    String namespace() {
        return "bench-growth-" + valueBytes;
    }

    static String watchedNamespace(int number) {
        return "bench-growth-watched-" + number;
    }

    /** Returns the number of namespaces, of one shard each, that this many watchers need. */
    static int namespaceCount(int watchers) {
        return Math.ceilDiv(watchers, WATCHERS_PER_NAMESPACE);
    }

    /** Returns the number of additional shards that the watch measurements create. */
    int watchedShardCount() {
        return watchers.isEmpty() ? 0 : namespaceCount(watchers.getLast());
    }
}
