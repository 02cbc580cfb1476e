package io.meshkit.bench.run.loop;

import io.meshkit.bench.run.quorum.KernelCounts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One cell in one round.
 *
 * @param system       what was measured, by which way
 * @param leader       when the window began; empty if unknown
 * @param nodes        names of the local nodes; empty when no node is local
 * @param nodeCpuNanos spent within the window, per local node in their order
 * @param clientNanos  CPU time of this process within the window
 * @param othersNanos  CPU time of everything else on the machine within the window, ≥ 0: how quiet it was
 * @param nodeRssBytes resident memory at the window's end, per local node
 * @param counts       of all local nodes together, within the window
 */
public record Sample(
        String system,
        Plan.Cell cell,
        int round,
        String leader,
        Tally tally,
        List<String> nodes,
        List<Long> nodeCpuNanos,
        long clientNanos,
        long othersNanos,
        List<Long> nodeRssBytes,
        KernelCounts counts) {

    /** CPU time of all nodes per operation, or null when not all of it is known. */
    public @Nullable Double serverMicrosPerOperation() {
        return nodeCpuNanos.isEmpty() || tally.operations() == 0 ? null : sum(nodeCpuNanos) / 1e3 / tally.operations();
    }

    public @Nullable Double clientMicrosPerOperation() {
        return tally.operations() == 0 ? null : clientNanos / 1e3 / tally.operations();
    }

    /** How many cores others kept busy. */
    public double othersCores() {
        return (double) othersNanos / tally.elapsedNanos();
    }

    /** The most resident memory that each local node was seen with, by its name. */
    public static Map<String, Long> mostRssBytes(Stream<Sample> samples) {
        Map<String, Long> rss = new LinkedHashMap<>();
        samples.forEach(sample -> {
            for (int i = 0; i < sample.nodeRssBytes.size(); i++) {
                rss.merge(sample.nodes.get(i), sample.nodeRssBytes.get(i), Math::max);
            }
        });
        return rss;
    }

    private static double sum(List<Long> values) {
        return values.stream().mapToLong(Long::longValue).sum();
    }
}
