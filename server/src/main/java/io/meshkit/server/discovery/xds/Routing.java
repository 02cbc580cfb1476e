package io.meshkit.server.discovery.xds;

import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceSubset;
import java.util.List;
import java.util.SortedMap;

/**
 * The inputs of a service's xDS routes. Comparing the old and the new value shows whether the routes must be sent
 * again.
 *
 * @param weightedSubsets the subsets of the service's peers (instances) that have a traffic weight and endpoints
 * @param peerByShard the id of the peer that serves each shard, for routing by shard
 */
record Routing(Service service, List<ServiceSubset> weightedSubsets, SortedMap<String, String> peerByShard) {
    static Routing of(ServiceResolution resolution) {
        return new Routing(
                resolution.service(),
                resolution.service().getSubsetsList().stream()
                        .filter(subset -> subset.getWeight() > 0
                                && resolution.serving(subset.getName()).stream().anyMatch(ServiceInstance::hasIp))
                        .toList(),
                resolution.shardRoutes());
    }
}
