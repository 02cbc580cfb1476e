package io.meshkit.domain.failover;

import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;

import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.kernel.FencingFloor;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.FailOverClusterRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.StateRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's timers for automatic failover. A cluster's timer runs while it has no healthy peer <em>and</em> one of its
 * targets could take over. If all peers lose their connection to the registry, no timer runs, so the cluster whose peers
 * happen to return first does not displace the others.
 *
 * <p>The timers are only in memory, and start again in each term and after each restore. Not thread-safe.
 */
public final class FailoverMonitor {
    /** The actor of an automatic failover in the audit history. */
    public static final String PRINCIPAL = "meshkit:failover";

    /** How long the registry must have worked without trouble before a failover, so that peers can reconnect. */
    public static final long STABLE_MS_MIN = 30_000;

    private static final String TICKET = "automatic-failover";

    /**
     * The result of one check of all monitored clusters.
     *
     * @param failovers the commands to propose
     * @param blocked the reason for each cluster that has no healthy peer and cannot fail over
     */
    public record Findings(List<FailOverClusterRequest> failovers, SortedMap<String, String> blocked) {}

    /** A period without trouble. {@code restoredAtMs} identifies the last restore, recovery or forced failover. */
    private record StablePeriod(long term, long restoredAtMs, long sinceMs) {}

    private final Renewals renewals;
    private @Nullable StablePeriod stablePeriod;
    private TreeMap<String, FailoverTimer> timers = new TreeMap<>();

    public FailoverMonitor(Renewals renewals) {
        this.renewals = renewals;
    }

    /** Returns true if any active cluster has automatic failover enabled. */
    public static boolean hasClusters(StoreView view) {
        return IndexScans.count(view, ClusterKind.monitoredPrefix()) > 0;
    }

    /** Discards all timers. Call it whenever the registry itself may have been in trouble. */
    public void reset() {
        stablePeriod = null;
        timers.clear();
    }

    /**
     * Checks the monitored clusters, and updates their timers.
     *
     * @param monotonicMs the time by which the timers run
     * @param wallMs the leader's time in Unix ms, for cooldowns
     */
    public Findings check(StoreView view, long term, long monotonicMs, long wallMs) {
        Findings findings = new Findings(new ArrayList<>(), new TreeMap<>());
        StateRow state = StateRows.read(view);
        if (state.hasRestore() || !RegionStates.acceptsWrites(state.getRegion())) {
            reset();
            return findings;
        }
        long restoredAtMs = FencingFloor.raisedAtMs(state);
        if (stablePeriod == null || stablePeriod.term() != term || stablePeriod.restoredAtMs() != restoredAtMs) {
            timers.clear();
            stablePeriod = new StablePeriod(term, restoredAtMs, monotonicMs);
        }
        boolean isStable = monotonicMs - stablePeriod.sinceMs() >= STABLE_MS_MIN;
        TargetSearch search = new TargetSearch(view, Math.max(wallMs, state.getTimeMs()), findings.blocked());
        TreeMap<String, FailoverTimer> runningTimers = new TreeMap<>();
        for (String id : IndexScans.names(view, ClusterKind.monitoredPrefix())) {
            if (search.hasPeer(id, FailoverRules::isHealthy)) {
                continue;
            }
            Cluster cluster = Objects.requireNonNull(CLUSTER.get(view, CLUSTER.ref(id)));
            String targetId = search.rules.exemption(cluster).isEmpty() ? search.findTarget(cluster) : null;
            if (targetId == null) {
                continue;
            }
            FailoverTimer timer = timers.get(id);
            if (timer == null || timer.failoverEpoch != cluster.getFailoverEpoch()) {
                timer = new FailoverTimer(cluster.getFailoverEpoch(), monotonicMs, silentTtlMs(view, id));
            }
            runningTimers.put(id, timer);
            Optional<String> delay = timer.checkTarget(
                    targetId, condition -> search.hasPeer(targetId, healthyAnd(condition)), monotonicMs);
            long unhealthyMs = monotonicMs - timer.sinceMs;
            if (isStable && unhealthyMs >= Times.ms(cluster.getFailoverPolicy().getUnhealthyFor())) {
                delay.ifPresentOrElse(
                        reason -> findings.blocked().put(id, reason),
                        () -> findings.failovers().add(request(cluster, targetId, term, unhealthyMs)));
            }
        }
        timers = runningTimers;
        return findings;
    }

    private OptionalLong silentTtlMs(StoreView view, String clusterId) {
        return IndexScans.names(view, PeerKind.byClusterPrefix(clusterId)).stream()
                .map(id -> Objects.requireNonNull(PeerKind.PEER.get(view, PeerKind.PEER.ref(id))))
                .filter(peer -> peer.getStatus() == PeerStatus.PEER_STATUS_SUSPECT
                        && renewals.of(peer).wasRenewed())
                .mapToLong(peer -> Times.ms(peer.getLease().getTtl()))
                .findFirst();
    }

    private Predicate<Peer> healthyAnd(Predicate<Renewals.History> condition) {
        return peer -> FailoverRules.isHealthyWithLease(peer) && condition.test(renewals.of(peer));
    }

    private static FailOverClusterRequest request(Cluster cluster, String targetId, long term, long unhealthyMs) {
        return FailOverClusterRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder()
                        .setReason("the active cluster has had no healthy peer for " + unhealthyMs / 1_000 + " s")
                        .setChangeTicket(TICKET))
                .setTerm(term)
                .setId(cluster.getId())
                .setModRevision(cluster.getMeta().getModRevision())
                .setTargetId(targetId)
                .build();
    }

    /** Finds targets in one version of the state. It examines each target once, however many clusters name it. */
    private static final class TargetSearch {
        private static final int REPORTED_TARGETS_MAX = 3;

        private final StoreView view;
        private final long nowMs;
        private final FailoverRules rules;
        private final SortedMap<String, String> blocked;
        private final TreeMap<String, Optional<String>> problemsByTarget = new TreeMap<>();

        TargetSearch(StoreView view, long nowMs, SortedMap<String, String> blocked) {
            this.view = view;
            this.nowMs = nowMs;
            this.rules = FailoverRules.of(view);
            this.blocked = blocked;
        }

        boolean hasPeer(String id, Predicate<Peer> isHealthy) {
            return ClusterHealth.of(view, id, isHealthy, Long.MAX_VALUE) == ClusterHealth.HEALTHY;
        }

        /** Returns the first target that can take over. Otherwise it records the reason and returns null. */
        @Nullable
        String findTarget(Cluster cluster) {
            List<String> problems = new ArrayList<>();
            rules.sourceProblem(cluster, nowMs).ifPresent(problems::add);
            if (problems.isEmpty()) {
                for (String id : cluster.getFailoverPolicy().getTargetsList()) {
                    Optional<String> problem = targetProblem(id);
                    if (problem.isEmpty()) {
                        return id;
                    }
                    if (problems.size() < REPORTED_TARGETS_MAX) {
                        problems.add(problem.get());
                    }
                }
            }
            blocked.put(cluster.getId(), String.join("; ", problems));
            return null;
        }

        private Optional<String> targetProblem(String id) {
            Optional<String> problem = problemsByTarget.get(id);
            if (problem == null) {
                Cluster target = CLUSTER.get(view, CLUSTER.ref(id));
                problem = rules.targetProblem(id, target)
                        .or(() -> hasPeer(id, FailoverRules::isHealthyWithLease)
                                ? Optional.empty()
                                : Optional.of(id + " has no healthy peer with a lease"));
                // Only existing clusters are remembered, because their number is limited.
                if (target != null) {
                    problemsByTarget.put(id, problem);
                }
            }
            return problem;
        }
    }
}
