package io.meshkit.domain.rebalance;

import io.meshkit.v1.PeerHealth;
import java.util.Collection;
import java.util.function.ToDoubleFunction;

/**
 * Rates the health of a node (a service instance that owns shards) from its last report, so that the balancer gives
 * struggling nodes fewer shards. Error rate and backpressure count directly. Queue length and latency have no absolute
 * scale, so they are compared with the median of all nodes.
 *
 * @param medianPending the median number of pending requests
 * @param medianLatencyMs the median p99 latency, in ms
 */
record RelativeHealth(double medianPending, double medianLatencyMs) {
    /** A value above this multiple of the median marks a node as unhealthy. */
    private static final double OUTLIER_FACTOR = 4;
    /** Queue lengths and latencies below these minimums never count as outliers. */
    private static final double PENDING_MIN = 100;

    private static final double LATENCY_MIN_MS = 20;
    /** Health is rounded to this many levels, so that small fluctuations do not move shards. */
    private static final int HEALTH_LEVELS = 4;

    static RelativeHealth of(Collection<PeerHealth> reports) {
        return new RelativeHealth(
                median(reports, PeerHealth::getPending), median(reports, PeerHealth::getLatencyP99Ms));
    }

    /** Returns the node's health, from 0 (overloaded) to 1 (healthy). */
    double health(PeerHealth report) {
        double penalty = Math.max(report.getBackpressure(), report.getErrorRate());
        if (report.getPending() > Math.max(PENDING_MIN, OUTLIER_FACTOR * medianPending)
                || report.getLatencyP99Ms() > Math.max(LATENCY_MIN_MS, OUTLIER_FACTOR * medianLatencyMs)) {
            penalty = Math.max(penalty, 0.5);
        }
        return 1 - Math.floor(Math.clamp(penalty, 0, 1) * HEALTH_LEVELS) / HEALTH_LEVELS;
    }

    private static double median(Collection<PeerHealth> reports, ToDoubleFunction<PeerHealth> value) {
        double[] sortedValues = reports.stream().mapToDouble(value).sorted().toArray();
        return sortedValues.length == 0 ? 0 : sortedValues[sortedValues.length / 2];
    }
}
