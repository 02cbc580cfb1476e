package io.meshkit.bench.run.fleet;

import io.meshkit.report.ResultTable;
import org.jspecify.annotations.Nullable;

/**
 * The result of one phase of the fleet benchmark, in which many simulated application instances register with a system
 * under test and watch each other. The component names are the JSON keys in {@code bench.json}.
 *
 * @param phase the phase's name, such as "start", "steady" or "leader-loss"
 * @param unregistered the number of instances that had not registered by the end of the phase
 * @param nodesCores the average number of CPU cores that all server nodes used together
 * @param rssBytes the resident memory of the largest node at the end of the phase
 * @param lateKeepAlives the number of lease renewals without a response within one TTL of the previous renewal
 * @param notified the number of notifications that watchers received, out of {@code notificationsDue}
 * @param p50Ms the median time from a registration until a watcher is notified; null if there were no notifications
 * @param leader the leader at the end of the phase
 */
public record FleetPhase(
        String system,
        int instances,
        String phase,
        double seconds,
        long unregistered,
        double nodesCores,
        double clientCores,
        long rssBytes,
        long failedCalls,
        long lateKeepAlives,
        long lostLeases,
        long notified,
        long notificationsDue,
        @Nullable Double p50Ms,
        @Nullable Double p99Ms,
        String leader) {

    public static final ResultTable<FleetPhase> TABLE = new ResultTable<FleetPhase>()
            .text("fleet", FleetPhase::system)
            .text(
                    "phase",
                    row -> row.unregistered == 0 ? row.phase : row.phase + " (" + row.unregistered + " not registered)")
            .number("seconds", "%.1f", FleetPhase::seconds)
            .number("node cores", "%.2f", FleetPhase::nodesCores)
            .number("client cores", "%.2f", FleetPhase::clientCores)
            .count("MiB", row -> row.rssBytes >> 20)
            .count("failed calls", FleetPhase::failedCalls)
            .count("late", FleetPhase::lateKeepAlives)
            .count("lost", FleetPhase::lostLeases)
            .text("notified", row -> row.notificationsDue == 0 ? null : row.notified + "/" + row.notificationsDue)
            .count("p50 ms", FleetPhase::p50Ms)
            .count("p99 ms", FleetPhase::p99Ms)
            .text("leader", FleetPhase::leader);

    public static final String LEGEND = "MiB: the largest node. late: keep-alives without an answer within a TTL after"
            + " the previous one. lost: expired leases.";
}
