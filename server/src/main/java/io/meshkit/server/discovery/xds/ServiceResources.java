package io.meshkit.server.discovery.xds;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.services.Location;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceProtocol;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceLocality;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The xDS resources (clusters, endpoints, listener and routes) of one service, derived from one snapshot of its peers.
 * Each is encoded when a stream first needs it, and then shared. A change of the service creates a new instance.
 * Thread-safe.
 */
final class ServiceResources {
    private static final String NO_SUBSET = "";

    private final ServiceResolution resolution;
    private final String name;
    private final Routing routing;
    private final Map<String, List<ServiceInstance>> clusters = new HashMap<>();
    private final Map<Key, EncodedResource> encodedResources = new ConcurrentHashMap<>();
    private final Supplier<ByteString> hostByName;
    /** The bounded cache, shared by all services, for resources that depend on a client's location or TLS setup. */
    private final ClientVariants variants;

    /** Identifies this object in the keys of the shared {@link ClientVariants} cache, without keeping it alive. */
    private final Object cacheIdentity = new Object();

    private record Key(
            Object cacheIdentity, ResourceType type, String name, Location clientLocation, ClientSecrets secrets) {}

    ServiceResources(ServiceResolution resolution, ClientVariants variants) {
        this.variants = variants;
        this.resolution = resolution;
        this.name = resolution.service().getName();
        this.routing = Routing.of(resolution);
        // Lower-cases the name, because Envoy ignores the case of domains and rejects all routes if two virtual hosts
        // share a domain. Of services whose names differ only in case, only one has a host name.
        String host = ServiceRules.dnsName(name);
        this.hostByName = Suppliers.memoize(
                () -> resolution.hasHostName() ? buildVirtualHost(List.of(host, host + ":*")) : ByteString.EMPTY);
        addCluster(NO_SUBSET);
        service().getSubsetsList().forEach(subset -> addCluster(subset.getName()));
        if (!service().getShardNamespace().isEmpty()) {
            // A service that routes by shard has one Envoy cluster per peer, and an empty one for shards that no peer
            // holds. Peers without a shard are included, so that moving a shard changes only a route.
            resolution.instances().stream()
                    .filter(ServiceInstance::hasIp)
                    .forEach(
                            instance -> clusters.put(ResourceNames.holder(name, instance.peerId()), List.of(instance)));
            clusters.put(ResourceNames.noHolder(name), List.of());
        }
    }

    private void addCluster(String subset) {
        clusters.put(
                ResourceNames.subset(name, subset),
                resolution.serving(subset).stream()
                        .filter(ServiceInstance::hasIp)
                        .toList());
    }

    /**
     * Builds the virtual host. A TCP service has none, because Envoy reaches it through a listener that the user
     * configures.
     */
    private ByteString buildVirtualHost(List<String> domains) {
        return resolution.protocol() == ServiceProtocol.TCP
                ? ByteString.EMPTY
                : EnvoyRoutes.virtualHost(routing, resolution.protocol(), domains);
    }

    /** Frees the cached variants of resources that have been replaced or removed. */
    static void release(List<ServiceResources> obsolete, ClientVariants variants) {
        Set<Object> identities =
                obsolete.stream().map(resources -> resources.cacheIdentity).collect(Collectors.toSet());
        variants.removeIf(key -> identities.contains(((Key) key).cacheIdentity()));
    }

    Service service() {
        return resolution.service();
    }

    /** Returns this service's virtual host in the route configuration that lists all services by host name. */
    ByteString hostByName() {
        return hostByName.get();
    }

    /** Returns true if the cluster can have peers, but has none at present. */
    boolean lacksPeers(String cluster) {
        List<ServiceInstance> peers = clusters.get(cluster);
        return peers != null && peers.isEmpty() && !cluster.equals(ResourceNames.noHolder(name));
    }

    Set<String> names(ResourceType type) {
        return switch (type) {
            case CLUSTER, ENDPOINTS -> clusters.keySet();
            // Only gRPC clients request listeners, and they always use HTTP/2.
            case LISTENER -> resolution.protocol() == ServiceProtocol.HTTP2 ? Set.of(name) : Set.of();
            case ROUTES -> Set.of(name);
        };
    }

    /**
     * Returns the names of the resources that may differ between two versions. A null version means that the service is
     * absent. All endpoints may differ if {@code resolution.clusters()} has changed, which is the failover order of the
     * registry's clusters (groups of peers), not a set of Envoy clusters.
     */
    static Set<String> changedNames(
            ResourceType type, @Nullable ServiceResources oldResources, @Nullable ServiceResources newResources) {
        Set<String> allNames = Sets.union(
                oldResources == null ? Set.of() : oldResources.names(type),
                newResources == null ? Set.of() : newResources.names(type));
        if (oldResources == null
                || newResources == null
                || !oldResources.service().equals(newResources.service())
                || oldResources.resolution.hasHostName() != newResources.resolution.hasHostName()
                || oldResources.resolution.protocol() != newResources.resolution.protocol()) {
            return allNames;
        }
        return switch (type) {
            case CLUSTER -> Sets.symmetricDifference(oldResources.names(type), newResources.names(type));
            case ENDPOINTS ->
                oldResources.resolution.clusters().equals(newResources.resolution.clusters())
                        ? Sets.filter(
                                allNames,
                                cluster -> !Objects.equals(
                                        oldResources.clusters.get(cluster), newResources.clusters.get(cluster)))
                        : allNames;
            case LISTENER -> Set.of();
            case ROUTES -> oldResources.routing.equals(newResources.routing) ? Set.of() : allNames;
        };
    }

    @Nullable
    EncodedResource get(ResourceType type, String resource, Location clientLocation, ClientSecrets secrets) {
        if (!names(type).contains(resource)) {
            return null;
        }
        boolean dependsOnLocation = type == ResourceType.ENDPOINTS
                && service().getLocality() != ServiceLocality.SERVICE_LOCALITY_UNSPECIFIED;
        boolean dependsOnSecrets =
                type == ResourceType.CLUSTER && (service().hasTls() || resolution.protocol() == ServiceProtocol.HTTPS);
        Key key = new Key(
                cacheIdentity,
                type,
                resource,
                dependsOnLocation ? clientLocation : Location.UNKNOWN,
                dependsOnSecrets ? secrets : ClientSecrets.NONE);
        Supplier<EncodedResource> encoder = () -> EncodedResource.of(type, resource, encode(key));
        return dependsOnLocation || dependsOnSecrets
                ? variants.get(key, encoder)
                : encodedResources.computeIfAbsent(key, unusedKey -> encoder.get());
    }

    private ByteString encode(Key key) {
        return switch (key.type()) {
            case CLUSTER ->
                EnvoyClusters.cluster(
                        key.name(),
                        service(),
                        resolution.protocol(),
                        key.secrets().configuresOwnTls()
                                ? null
                                : EnvoyTls.socket(service().getTls(), resolution.protocol(), key.secrets()));
            case ENDPOINTS ->
                EnvoyClusters.endpoints(
                        key.name(),
                        resolution.priorities(clusters.getOrDefault(key.name(), List.of()), key.clientLocation()));
            case LISTENER -> EnvoyRoutes.listener(name);
            case ROUTES -> EnvoyRoutes.emptyRouteConfiguration(name).concat(buildVirtualHost(List.of("*")));
        };
    }
}
