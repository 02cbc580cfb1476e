package io.meshkit.domain.clusters;

import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ChangeKind;
import io.meshkit.v1.Cluster;
import java.util.List;

/**
 * Validates the fields of a cluster record in a request, without reading the state. A cluster is a group of peers
 * (service instances) in one region.
 */
final class ClusterChecks {
    private static final List<String> TRANSPORTS = List.of("http3", "http2", "grpc");
    /** The leader checks the peers about once a second, and a failover must rest on several checks. */
    private static final long UNHEALTHY_FOR_MS_MIN = 5_000;

    private static final long DAY_MS = 86_400_000;

    private ClusterChecks() {}

    /** Validates a complete cluster, which must have a region and at least one owner. */
    static void checkComplete(Cluster cluster, Check check) {
        checkGivenFields(cluster, check);
        check.required("cluster.region", cluster.getRegion(), "Specify the cluster's region.");
        checkOwners(cluster, check);
    }

    static void checkOwners(Cluster cluster, Check check) {
        check.that(
                cluster.getOwnersCount() > 0,
                () -> Errors.invalid("cluster.owners", "the cluster has no owners", "Specify at least one owner."));
    }

    /** Validates the fields that are set, without requiring any but the id. */
    static void checkGivenFields(Cluster cluster, Check check) {
        check.id("cluster.id", cluster.getId())
                .meta("cluster.meta", cluster.getMeta())
                .text("cluster.region", cluster.getRegion())
                .knownOrUnset("cluster.state", cluster.getState())
                .that(
                        cluster.getPriority() >= 0 && cluster.getPriority() <= DomainLimits.PRIORITY_MAX,
                        () -> Errors.outOfRange(
                                "cluster.priority", cluster.getPriority(), 0, DomainLimits.PRIORITY_MAX))
                .texts("cluster.owners", cluster.getOwnersList())
                .ids("cluster.dependencies", cluster.getDependenciesList())
                .each("cluster.replicationEndpoints", cluster.getReplicationEndpointsCount(), i -> {
                    var endpoint = cluster.getReplicationEndpoints(i);
                    check.endpoint(
                            "cluster.replicationEndpoints[" + i + "]",
                            TRANSPORTS,
                            endpoint.getTransport(),
                            endpoint.getAddress());
                });
        checkNoSelfReference("cluster.dependencies", cluster.getDependenciesList(), cluster, check);
        if (cluster.hasFailoverPolicy()) {
            var policy = cluster.getFailoverPolicy();
            check.known("cluster.failoverPolicy.mode", policy.getMode())
                    .ids("cluster.failoverPolicy.targets", policy.getTargetsList())
                    .duration("cluster.failoverPolicy.maxLag", policy.getMaxLag())
                    .duration("cluster.failoverPolicy.cooldown", policy.getCooldown(), 0, DAY_MS);
            if (policy.hasUnhealthyFor()) {
                check.duration(
                        "cluster.failoverPolicy.unhealthyFor", policy.getUnhealthyFor(), UNHEALTHY_FOR_MS_MIN, DAY_MS);
            }
            check.that(
                    policy.getTargetsCount() > 0 || !ClusterKind.failsOverAutomatically(cluster),
                    () -> Errors.invalid(
                            "cluster.failoverPolicy.targets",
                            "automatic failover has no target",
                            "Specify at least one cluster that can take over."));
            checkNoSelfReference("cluster.failoverPolicy.targets", policy.getTargetsList(), cluster, check);
        }
    }

    static void checkChangeKind(ChangeKind kind, Check check) {
        check.knownOrUnset("changeKind", kind);
    }

    private static void checkNoSelfReference(String field, List<String> ids, Cluster cluster, Check check) {
        check.that(
                !ids.contains(cluster.getId()),
                () -> Errors.invalid(
                        field,
                        "cluster " + cluster.getId() + " cannot appear in its own " + field,
                        "List only other clusters."));
    }
}
