package io.omnirelay.cli.doctor;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.clusters.ClusterHandlers;
import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.failover.FailoverRules;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ChangeKind;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterServiceGrpc;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.GetLeaseSummaryRequest;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.ListActionPoliciesRequest;
import io.meshkit.v1.ListClustersRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.PolicyServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.cli.output.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds clusters (groups of peers) whose failover mode is automatic, but which would not fail over. {@code omnirelay
 * doctor} reports them, and so do the commands that set a failover policy.
 */
public final class FailoverChecks {
    private final Session session;
    private final Map<String, Cluster> clustersById;
    private final FailoverRules rules;
    private final GetLeaseSummaryResponse leases;

    private FailoverChecks(Session session, List<Cluster> clusters) {
        this.session = session;
        this.clustersById = clusters.stream().collect(Collectors.toMap(Cluster::getId, cluster -> cluster));
        this.rules = new FailoverRules(
                new Topology(ReplicationStatuses.status(session).getOwn().getReplication()),
                session.client()
                        .pages(
                                PolicyServiceGrpc.getListActionPoliciesMethod(),
                                ListActionPoliciesRequest.getDefaultInstance(),
                                session.settings())
                        .records(ActionPolicy.class)
                        .toList());
        this.leases = session.client()
                .call(
                        LeaseServiceGrpc.getGetLeaseSummaryMethod(),
                        GetLeaseSummaryRequest.getDefaultInstance(),
                        session.settings());
    }

    /**
     * Returns one finding for each cluster whose mode is automatic.
     *
     * @throws RegistryException if the caller may not read what the checks need
     */
    public static List<Finding> check(Session session) {
        return check(session, id -> true);
    }

    private static List<Finding> check(Session session, Predicate<String> ids) {
        List<Cluster> clusters = session.client()
                .pages(
                        ClusterServiceGrpc.getListClustersMethod(),
                        ListClustersRequest.getDefaultInstance(),
                        session.settings())
                .records(Cluster.class)
                .toList();
        List<Cluster> automatic = clusters.stream()
                .filter(cluster -> hasAutomaticMode(cluster) && ids.test(cluster.getId()))
                .toList();
        return automatic.isEmpty()
                ? List.of()
                : automatic.stream()
                        .map(new FailoverChecks(session, clusters)::checkCluster)
                        .toList();
    }

    /** Reports the warnings about clusters that were just written. It does not throw, because the write has succeeded. */
    public static void note(Session session, Set<String> ids, Consumer<String> notes) {
        if (ids.isEmpty()) {
            return;
        }
        try {
            check(session, ids::contains).stream()
                    .filter(Finding::isWarning)
                    .forEach(finding -> notes.accept("cluster " + finding.subject() + ": " + finding.observation()));
        } catch (RegistryException e) {
            notes.accept("failed to check the requirements of automatic failover (unhealthyFor is set, a"
                    + " target is ready, and the cluster is not a region): "
                    + e.detail().getMessage());
        }
    }

    public static boolean hasAutomaticMode(Cluster cluster) {
        return cluster.getFailoverPolicy().getMode() == FailoverMode.FAILOVER_MODE_AUTOMATIC;
    }

    private Finding checkCluster(Cluster cluster) {
        String id = cluster.getId();
        String update = "omnirelay mesh clusters update " + id + " --ticket TICKET";
        if (rules.topology().region(id).isPresent()) {
            return DoctorCheck.FAILOVER
                    .warning(
                            id,
                            "automatic failover has no effect: " + ClusterHandlers.describeRegionRule(id),
                            "Set the failover mode to manual")
                    .withCommand(update + " --failover-mode manual");
        }
        if (!ClusterKind.failsOverAutomatically(cluster)) {
            return DoctorCheck.FAILOVER
                    .warning(
                            id,
                            "automatic failover has no effect until unhealthyFor is set",
                            "Set the failover mode to manual, or set unhealthyFor")
                    .withCommand(update + " --unhealthy-for 1m");
        }
        for (String targetId : cluster.getFailoverPolicy().getTargetsList()) {
            if (!clustersById.containsKey(targetId)) {
                return DoctorCheck.FAILOVER.warning(
                        id,
                        "its failover target " + targetId + " does not exist",
                        "Create that cluster, or remove it from the failover targets.");
            }
        }
        if (cluster.hasFailedOverAt()
                && !cluster.getReady()
                && cluster.getChangeKind() == ChangeKind.CHANGE_KIND_EMERGENCY) {
            return DoctorCheck.FAILOVER
                    .warning(
                            id,
                            "it is not ready after the failover at " + Names.format(cluster.getFailedOverAt()),
                            "Mark the cluster as ready once it is repaired")
                    .withCommand(update + " --ready true");
        }
        if (!ClusterKind.isMonitored(cluster)) {
            return DoctorCheck.FAILOVER.ok(id, "automatic failover applies once it is active");
        }
        Optional<String> problem =
                rules.sourceProblem(cluster, System.currentTimeMillis()).or(() -> targetsProblem(cluster));
        if (problem.isPresent()) {
            return DoctorCheck.FAILOVER.warning(
                    id,
                    "it cannot fail over automatically now: " + problem.get(),
                    "See docs/operations/cluster-failover.md");
        }
        Map<Boolean, Long> countsByLease =
                healthyPeers(id).collect(Collectors.partitioningBy(Peer::hasLease, Collectors.counting()));
        if (countsByLease.getOrDefault(false, 0L) > 0) {
            return DoctorCheck.FAILOVER.warning(
                    id,
                    "it has peers without a lease, which count as healthy even after they have died",
                    "Register them with a lease, as mesh run and the SDK do.");
        }
        if (!leases.hasGuardHoldMax() && countsByLease.getOrDefault(true, 0L) > leases.getGuardExpiriesMax()) {
            return DoctorCheck.FAILOVER.warning(
                    id,
                    "it has more than " + leases.getGuardExpiriesMax()
                            + " peers, so the mass-expiry guard would prevent a failover if they all failed at once",
                    "Set leases.expiry-guard-hold-max-ms to more than 0.");
        }
        return DoctorCheck.FAILOVER.ok(id, "a target is ready to take over");
    }

    /** Returns why none of the cluster's targets could take over. */
    private Optional<String> targetsProblem(Cluster cluster) {
        List<String> problems = new ArrayList<>();
        for (String id : cluster.getFailoverPolicy().getTargetsList()) {
            Optional<String> problem = rules.targetProblem(id, clustersById.get(id));
            if (problem.isEmpty() && healthyPeers(id).anyMatch(FailoverRules::isHealthyWithLease)) {
                return Optional.empty();
            }
            problems.add(problem.orElse(id + " has no healthy peer with a lease"));
        }
        return Optional.of(String.join("; ", problems));
    }

    private Stream<Peer> healthyPeers(String clusterId) {
        return session.client()
                .pages(
                        PeerServiceGrpc.getListPeersMethod(),
                        ListPeersRequest.newBuilder().setClusterId(clusterId).build(),
                        session.settings())
                .records(Peer.class)
                .filter(FailoverRules::isHealthy);
    }
}
