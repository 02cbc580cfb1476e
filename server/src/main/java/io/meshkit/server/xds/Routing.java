package io.meshkit.server.xds;

import io.meshkit.domain.services.Instance;
import io.meshkit.domain.services.Resolution;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceSubset;
import java.util.List;
import java.util.SortedMap;

/**
 * All that a service's routes depend on.
 *
 * @param weighted the subsets that have a weight and endpoints
 * @param shards the peer for each shard
 */
record Routing(Service service, List<ServiceSubset> weighted, SortedMap<String, String> shards) {
    static Routing of(Resolution resolution) {
        return new Routing(
                resolution.service(),
                resolution.service().getSubsetsList().stream()
                        .filter(subset -> subset.getWeight() > 0
                                && resolution.serving(subset.getName()).stream().anyMatch(Instance::hasIp))
                        .toList(),
                resolution.shardRoutes());
    }
}
