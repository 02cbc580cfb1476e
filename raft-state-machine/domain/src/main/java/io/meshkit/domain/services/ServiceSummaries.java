package io.meshkit.domain.services;

import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.StateSummary;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Derives the states that the command line and the console show for a service and its endpoints, from the same
 * resolution that routes its calls.
 */
public final class ServiceSummaries {
    private ServiceSummaries() {}

    /** A service is healthy only if all of its instances are, apart from those that were stopped on purpose. */
    public static StateSummary of(ServiceResolution resolution) {
        int stopped = resolution.stoppedCount();
        int expected = resolution.instances().size() - stopped;
        if (expected == 0 && stopped > 0) {
            return StateSummary.newBuilder().setState("stopped").build();
        }
        if (resolution.isBackground()) {
            return StateSummary.newBuilder()
                    .setState("background")
                    .setDetail("no peer has an endpoint")
                    .build();
        }
        long healthy =
                resolution.serving().stream().filter(ServiceInstance::healthy).count();
        boolean unavailable = resolution.orWithSuspects().servingByDefault().isEmpty();
        return StateSummary.newBuilder()
                .setState(unavailable ? "unavailable" : healthy < expected ? "degraded" : "healthy")
                .setDetail(healthy + " of " + expected + " healthy")
                .setOutOfService(unavailable)
                .setNeedsAttention(unavailable || healthy < expected)
                .build();
    }

    /**
     * Returns the state of a peer.
     *
     * @param unavailableReason the result of {@link ServiceInstance#unavailableReason}
     */
    public static String peerState(String unavailableReason, boolean stopped) {
        return stopped ? "stopped" : unavailableReason.isEmpty() ? "alive" : unavailableReason;
    }

    /** Returns the advertised endpoints for a client at that location, each with its summary and share. */
    static List<ServiceEndpoint> endpoints(ServiceResolution resolution, Location client, ServiceShares shares) {
        TreeMap<String, ServiceInstance> instances = new TreeMap<>();
        resolution.instances().forEach(instance -> instances.put(instance.peerId(), instance));
        TreeMap<String, ServiceInstance> bestBySubset = new TreeMap<>();
        List<ServiceEndpoint> endpoints = resolution.orWithSuspects().endpoints(client);
        // The endpoints of a subset are sorted by priority, and the excluded ones come last.
        endpoints.forEach(
                endpoint -> bestBySubset.putIfAbsent(endpoint.getSubset(), instances.get(endpoint.getPeerId())));
        return endpoints.stream()
                .map(endpoint -> {
                    ServiceInstance instance = Objects.requireNonNull(instances.get(endpoint.getPeerId()));
                    ServiceInstance best = Objects.requireNonNull(bestBySubset.get(endpoint.getSubset()));
                    return endpoint.toBuilder()
                            .setSummary(summarize(resolution, client, endpoint, instance, best))
                            .setShare(shares.ofPeer(endpoint.getPeerId()))
                            .build();
                })
                .toList();
    }

    private static StateSummary.Builder summarize(
            ServiceResolution resolution,
            Location client,
            ServiceEndpoint endpoint,
            ServiceInstance instance,
            ServiceInstance best) {
        StateSummary.Builder summary =
                StateSummary.newBuilder().setState(peerState(instance.exclusionReason(), instance.stopped()));
        if (!endpoint.getLeftOut().isEmpty()) {
            summary.setOutOfService(!instance.stopped()).setNeedsAttention(!instance.stopped());
            return instance.exclusionReason().isEmpty() ? summary.setState("excluded") : summary;
        }
        if (endpoint.getPriority() > 0) {
            summary.setDetail(standbyReason(resolution, client, instance, best));
        }
        if (!instance.exclusionReason().isEmpty()) {
            // A suspect peer that is advertised as a last resort.
            return summary.setNeedsAttention(true);
        }
        boolean standby = endpoint.getPriority() > 0 || resolution.weight(instance.subset()) == 0;
        return (standby ? summary.setState("standby") : summary).setNeedsAttention(!instance.healthy());
    }

    /** Names the first rule of {@link ServiceResolution#priorities} by which the instance ranks below the best one. */
    private static String standbyReason(
            ServiceResolution resolution, Location client, ServiceInstance instance, ServiceInstance best) {
        if (instance.healthy() != best.healthy()) {
            return "it reports errors or overload";
        }
        ClusterOrder clusters = resolution.clusters();
        if (clusters.isPassive(instance.clusterId()) != clusters.isPassive(best.clusterId())) {
            return "its cluster " + instance.clusterId() + " is passive";
        }
        if (clusters.cluster(instance.clusterId()).failoverRank()
                != clusters.cluster(best.clusterId()).failoverRank()) {
            return "the cluster " + best.clusterId() + " is the preferred failover target";
        }
        if (client.distance(instance.location(), resolution.service().getLocality())
                != client.distance(best.location(), resolution.service().getLocality())) {
            return "other instances are nearer to the client";
        }
        return best.clusterId().isEmpty()
                ? "other instances have a higher priority"
                : "the cluster " + best.clusterId() + " has a higher priority";
    }
}
