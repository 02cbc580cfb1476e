package io.meshkit.server.leader.upkeep;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.failover.FailoverMonitor;
import io.meshkit.raft.Replica;
import io.meshkit.server.leader.leases.Lessor;
import io.meshkit.server.leader.leases.ReplicaLeaseLog;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.FailOverClusterRequest;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails clusters over automatically while this node is the Raft leader. The {@link FailoverMonitor} decides what to do.
 * This class resets it whenever the peers' records may be wrong through the registry's own fault: no majority confirms
 * this leader, the process was paused, or the mass-expiry guard holds leases without a time limit. One thread calls
 * {@link #step}.
 */
public final class FailoverController {
    private static final Logger LOG = LoggerFactory.getLogger(FailoverController.class);
    private static final long INTERVAL_MS = 1_000;
    /** The thread sleeps for at least this multiple of the last check's duration, to limit its CPU use. */
    private static final int SLEEP_FACTOR = 4;
    /** A sleep that ends this much too late means that the process was paused. */
    private static final long PAUSE_MS_MIN = 3_000;

    private static final long RAFT_TIMEOUT_MS = 3_000;

    private final Replica replica;
    private final Lessor lessor;
    private final NodeClock clock;
    private final Counter failovers;
    private final FailoverMonitor monitor;
    private volatile Map<String, String> blocked = Map.of();
    private long sleepMs = INTERVAL_MS;

    public FailoverController(Replica replica, Lessor lessor, NodeClock clock, MetricRegistry metrics) {
        this.replica = replica;
        this.lessor = lessor;
        this.monitor = new FailoverMonitor(lessor::renewals);
        this.clock = clock;
        this.failovers = metrics.counter("meshkit_cluster_failovers_total");
        metrics.register("meshkit_cluster_failovers_blocked", (Gauge<Number>) () -> blocked.size());
    }

    /** Sleeps for about a second, and then checks the clusters once. */
    public void step() throws InterruptedException {
        long startNanos = System.nanoTime();
        Thread.sleep(sleepMs);
        if (elapsedMs(startNanos) > sleepMs + PAUSE_MS_MIN) {
            reset();
        }
        sleepMs = INTERVAL_MS;
        try {
            checkClusters();
        } catch (RegistryException e) {
            LOG.debug("Failed to check the clusters for failover; will retry: {}", e.getMessage());
            reset();
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to check the clusters for failover; will retry. No cluster of peers fails"
                            + " over automatically meanwhile. If this repeats, report it as a bug",
                    e);
            reset();
        }
    }

    private void checkClusters() {
        long term = replica.currentTerm();
        if (!lessor.allowsFailoverIn(term) || !replica.read(FailoverMonitor::hasClusters)) {
            reset();
            return;
        }
        Waits.await(new ReplicaLeaseLog(replica).confirm(RAFT_TIMEOUT_MS), Deadline.inMs(RAFT_TIMEOUT_MS));
        long startNanos = System.nanoTime();
        FailoverMonitor.Findings findings = replica.read(
                view -> monitor.check(view, term, TimeUnit.NANOSECONDS.toMillis(clock.nanos()), clock.millis()));
        sleepMs = Math.max(INTERVAL_MS, SLEEP_FACTOR * elapsedMs(startNanos));
        findings.blocked().forEach((id, reason) -> {
            if (!reason.equals(blocked.get(id))) {
                LOG.warn(
                        "Cluster {} has no healthy peer, and cannot fail over automatically: {}."
                                + " Restore its peers, or fail over by hand: see docs/operations/cluster-failover.md",
                        id,
                        reason);
            }
        });
        blocked = findings.blocked();
        for (FailOverClusterRequest request : findings.failovers()) {
            // The guard may have engaged during the check.
            if (lessor.allowsFailoverIn(term)) {
                propose(request);
            }
        }
    }

    private void propose(FailOverClusterRequest request) {
        Command command = Commands.withRequestId(
                Commands.wrapAsSystem(request, FailoverMonitor.PRINCIPAL), RequestIds.next("failover"));
        CommandOutcome outcome = Waits.await(replica.propose(command, RAFT_TIMEOUT_MS), Deadline.inMs(RAFT_TIMEOUT_MS));
        // A rejection concerns only this cluster, so it must not reset the timers of the others.
        if (outcome.hasRejection()) {
            LOG.info(
                    "Cluster {} did not fail over: {}",
                    request.getId(),
                    outcome.getRejection().getMessage());
        } else {
            failovers.inc();
            LOG.warn(
                    "Cluster {} failed over to {}: {}. It does not fail back by itself; once it is repaired,"
                            + " see \"After a failover\" in docs/operations/cluster-failover.md",
                    request.getId(),
                    request.getTargetId(),
                    request.getOptions().getReason());
        }
    }

    private void reset() {
        monitor.reset();
        blocked = Map.of();
    }

    private static long elapsedMs(long startNanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
