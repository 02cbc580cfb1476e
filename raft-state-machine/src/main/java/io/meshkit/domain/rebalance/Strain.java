package io.meshkit.domain.rebalance;

import io.meshkit.v1.PeerHealth;
import java.util.Collection;
import java.util.function.ToDoubleFunction;

/**
 * A node's health according to its last report, relative to the other nodes: queues and latencies are meaningful only
 * in comparison.
 *
 * @param pending the median of the nodes' queues
 * @param latency the median of their 99th percentiles
 */
record Strain(double pending, double latency) {
    /** So many times the median is trouble. */
    private static final double FAR = 4;
    /** Below these, differences are noise. */
    private static final double PENDING_MIN = 100;

    private static final double LATENCY_MIN_MS = 20;
    /** Health counts in steps, so that reports which change all the time do not move shards. */
    private static final int STEPS = 4;

    static Strain of(Collection<PeerHealth> reports) {
        return new Strain(median(reports, PeerHealth::getPending), median(reports, PeerHealth::getLatencyP99Ms));
    }

    /** 1: no trouble; 0: it can take nothing more. */
    double health(PeerHealth report) {
        double trouble = Math.max(report.getBackpressure(), report.getErrorRate());
        if (report.getPending() > Math.max(PENDING_MIN, FAR * pending)
                || report.getLatencyP99Ms() > Math.max(LATENCY_MIN_MS, FAR * latency)) {
            trouble = Math.max(trouble, 0.5);
        }
        return 1 - Math.floor(Math.clamp(trouble, 0, 1) * STEPS) / STEPS;
    }

    private static double median(Collection<PeerHealth> reports, ToDoubleFunction<PeerHealth> value) {
        double[] sorted = reports.stream().mapToDouble(value).sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[sorted.length / 2];
    }
}
