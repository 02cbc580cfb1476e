package io.meshkit.domain.services;

import io.meshkit.v1.SubsetTraffic;
import java.util.List;
import java.util.TreeMap;

/**
 * Computes how the calls of a client that names no subset are divided. A subset with endpoints gets its weight, and divides
 * it evenly among those with the best priority.
 */
public final class ServiceShares {
    private final ServiceResolution resolution;
    private final TreeMap<String, List<ServiceInstance>> calledBySubset = new TreeMap<>();
    private final TreeMap<String, Double> sharesByPeer = new TreeMap<>();
    private final double totalWeight;

    public ServiceShares(ServiceResolution service, Location client) {
        resolution = service.orWithSuspects();
        for (String subset : resolution.subsets()) {
            resolution.priorities(resolution.serving(subset), client).stream()
                    .findFirst()
                    .ifPresent(best -> calledBySubset.put(subset, best));
        }
        totalWeight =
                calledBySubset.keySet().stream().mapToInt(resolution::weight).sum();
        calledBySubset.forEach((subset, called) ->
                called.forEach(instance -> sharesByPeer.put(instance.peerId(), ofSubset(subset) / called.size())));
    }

    /** Returns the peer's share, from 0 to 1. */
    double ofPeer(String id) {
        return sharesByPeer.getOrDefault(id, 0.0);
    }

    private double ofSubset(String subset) {
        return totalWeight > 0 && calledBySubset.containsKey(subset) ? resolution.weight(subset) / totalWeight : 0;
    }

    /**
     * Returns the traffic of each subset, in the order of the service record.
     *
     * @param current the shares under the stored record
     */
    public List<SubsetTraffic> bySubset(ServiceShares current) {
        return resolution.subsets().stream()
                .map(subset -> traffic(subset, current))
                .toList();
    }

    private SubsetTraffic traffic(String subset, ServiceShares current) {
        List<ServiceInstance> serving = resolution.serving(subset);
        List<ServiceInstance> called = calledBySubset.getOrDefault(subset, List.of());
        return SubsetTraffic.newBuilder()
                .setName(subset)
                .setEndpoints(called.size())
                .setStandbyEndpoints(serving.size() - called.size())
                .setShare(ofSubset(subset))
                .setCurrentShare(serving.stream()
                        .mapToDouble(instance -> current.ofPeer(instance.peerId()))
                        .sum())
                .addAllPassiveClusterIds(called.stream()
                        .map(ServiceInstance::clusterId)
                        .filter(resolution.clusters()::isPassive)
                        .distinct()
                        .sorted()
                        .toList())
                .build();
    }
}
