package io.meshkit.domain.services;

import io.meshkit.api.ServiceRules;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.ServiceFindingKind;
import io.meshkit.v1.ServiceSubset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of resolving a service at one revision: which of its peers (instances) receive calls, with what priority,
 * and why the others are left out. xDS, DNS and the ResolveService RPC all build their responses from it.
 *
 * <p>A service can divide its peers into weighted subsets, such as versions, and can route calls for a shard to the
 * peer whose worker holds that shard. Immutable.
 */
public final class ServiceResolution {
    /** Envoy rejects more priority levels than this. */
    private static final int PRIORITIES_MAX = 128;

    private final Service service;
    private final List<ServiceInstance> instances;
    private final ClusterOrder clusters;
    private final SortedMap<String, String> holders;
    private final boolean nameTaken;
    private final ServiceProtocol protocol;
    private final List<ServiceInstance> servingInstances = new ArrayList<>();
    private final TreeMap<String, Exclusion> exclusions = new TreeMap<>();
    private final ServiceResolution withSuspects;

    /**
     * Why a peer receives no calls.
     *
     * @param finding the kind of misconfiguration; null if the reason is a normal one
     */
    public record Exclusion(String reason, @Nullable ServiceFindingKind finding) {}

    /**
     * Resolves the service from its peers and their clusters.
     *
     * @param instances the service's peers, sorted by id
     * @param clusters returns the order of the clusters of the given instances
     * @param holders maps each shard id to the peer that serves it; empty unless the service routes by shard
     * @param nameTaken true if DNS resolves the name to another service, whose name differs only in case
     */
    public ServiceResolution(
            Service service,
            Collection<ServiceInstance> instances,
            Function<List<ServiceInstance>, ClusterOrder> clusters,
            SortedMap<String, String> holders,
            boolean nameTaken) {
        this.service = service;

        this.nameTaken = nameTaken;
        this.instances = List.copyOf(instances);
        this.clusters = clusters.apply(this.instances);
        this.holders = holders;
        this.protocol = commonProtocol();
        TreeSet<String> seenAddresses = new TreeSet<>();
        for (ServiceInstance instance : this.instances) {
            Exclusion exclusion = exclusionReason(instance, seenAddresses);
            if (exclusion == null) {
                servingInstances.add(instance);
            } else {
                exclusions.put(instance.peerId(), exclusion);
            }
        }
        List<ServiceInstance> fallback = servingByDefault().isEmpty() ? ignoringSuspicion() : this.instances;
        this.withSuspects = fallback.equals(this.instances)
                ? this
                : new ServiceResolution(service, fallback, clusters, holders, nameTaken);
    }

    /** A subset with the weight 0 may still have available peers, and then does not need its suspect ones. */
    private List<ServiceInstance> ignoringSuspicion() {
        TreeSet<String> servedSubsets = new TreeSet<>();
        servingInstances.forEach(instance -> servedSubsets.add(instance.subset()));
        return instances.stream()
                .map(instance -> servedSubsets.contains(instance.subset()) ? instance : instance.ignoringSuspicion())
                .toList();
    }

    /**
     * Picks the protocol that most available peers use. Ties are broken by counting the unavailable peers too, so that
     * the choice stays stable during an outage. Peers that have declared their transport decide before all others.
     */
    private ServiceProtocol commonProtocol() {
        if (!service.getTransport().isEmpty()) {
            return ServiceProtocol.forTransport(service.getTransport());
        }
        int[] availableCounts = new int[ServiceProtocol.values().length];
        int[] declaredCounts = new int[availableCounts.length];
        int[] totalCounts = new int[availableCounts.length];
        for (ServiceInstance instance : instances) {
            if (instance.address() != null) {
                int protocolIndex =
                        ServiceProtocol.forTransport(instance.transport()).ordinal();
                totalCounts[protocolIndex]++;
                if (checkAvailable(instance) == null) {
                    availableCounts[protocolIndex]++;
                    declaredCounts[protocolIndex] += instance.transportGuessed() ? 0 : 1;
                }
            }
        }
        return Collections.max(
                List.of(ServiceProtocol.values()),
                Comparator.<ServiceProtocol>comparingInt(candidate -> declaredCounts[candidate.ordinal()])
                        .thenComparingInt(candidate -> availableCounts[candidate.ordinal()])
                        .thenComparingInt(candidate -> totalCounts[candidate.ordinal()])
                        .thenComparing(Comparator.reverseOrder()));
    }

    private @Nullable Exclusion exclusionReason(ServiceInstance instance, TreeSet<String> seenAddresses) {
        Exclusion unavailability = checkAvailable(instance);
        if (unavailability != null) {
            return unavailability;
        }
        if (!instance.transportGuessed() && ServiceProtocol.forTransport(instance.transport()) != protocol) {
            return badAddress(instance.transport() + " endpoint in a service of " + protocol.transports() + " peers");
        }
        return seenAddresses.add(instance.target().toString()) ? null : badAddress("address of another peer");
    }

    /** Returns why the peer receives no calls, regardless of the other peers; or null. */
    private @Nullable Exclusion checkAvailable(ServiceInstance instance) {
        String reason = instance.exclusionReason().isEmpty()
                ? clusters.unavailableReason(instance.clusterId())
                : instance.exclusionReason();
        if (!reason.isEmpty()) {
            return new Exclusion(reason, null);
        }
        if (service.getSubsetsCount() > 0 && instance.subsets().isEmpty()) {
            return new Exclusion("in no subset", ServiceFindingKind.SERVICE_FINDING_KIND_SUBSET_GAP);
        }
        HostPort address = instance.address();
        if (address == null) {
            return badAddress("no "
                    + (service.getTransport().isEmpty() ? "grpc, http2, http, https or tcp" : service.getTransport())
                    + " endpoint");
        }
        return address.kind() == HostPort.Kind.UNUSABLE ? badAddress("address is malformed or a wildcard") : null;
    }

    private static Exclusion badAddress(String reason) {
        return new Exclusion(reason, ServiceFindingKind.SERVICE_FINDING_KIND_BAD_ADDRESS);
    }

    public Service service() {
        return service;
    }

    /** Returns the protocol of the service's transport, or else of most of its peers. */
    public ServiceProtocol protocol() {
        return protocol;
    }

    /**
     * Returns this resolution or, if no peer is available, one that includes the suspect peers (those whose keep-alives
     * are late). When all are late at once, their connection to the registry is more likely to have failed than they
     * are.
     */
    public ServiceResolution orWithSuspects() {
        return withSuspects;
    }

    /** Returns true if DNS and Envoy's host-based routes resolve to this service. */
    public boolean hasHostName() {
        return !nameTaken && ServiceRules.fitsDns(service.getName());
    }

    boolean isNameTaken() {
        return nameTaken;
    }

    /**
     * Returns false if the service has no record of its own, and exists only because peers have its name as their role.
     */
    public boolean hasRecord() {
        return service.hasMeta();
    }

    /** Returns true for a role whose peers have no address to call, such as shard workers. It is not meant to get calls. */
    public boolean isBackground() {
        return !hasRecord()
                && !instances.isEmpty()
                && instances.stream().allMatch(instance -> instance.address() == null);
    }

    /** Returns all of the service's peers, including those that are left out. */
    public List<ServiceInstance> instances() {
        return instances;
    }

    public ClusterOrder clusters() {
        return clusters;
    }

    /** Returns why the instance receives no calls, or null if it does. */
    public @Nullable Exclusion exclusionOf(ServiceInstance instance) {
        return exclusions.get(instance.peerId());
    }

    /** Returns the instances that receive calls, in any subset. */
    public List<ServiceInstance> serving() {
        return Collections.unmodifiableList(servingInstances);
    }

    /** Returns the instances that receive calls that specify no subset. */
    public List<ServiceInstance> servingByDefault() {
        return serving("");
    }

    /**
     * Returns the instances that receive calls for the subset. An empty name selects all subsets whose weight is not 0.
     */
    public List<ServiceInstance> serving(String subset) {
        return servingInstances.stream()
                .filter(instance -> subset.isEmpty()
                        ? weight(instance.subset()) > 0
                        : instance.subset().equals(subset))
                .toList();
    }

    /** Returns the names of the subsets, or a single empty name if the service has none. */
    public List<String> subsets() {
        return service.getSubsetsCount() == 0
                ? List.of("")
                : service.getSubsetsList().stream().map(ServiceSubset::getName).toList();
    }

    public int weight(String subset) {
        for (ServiceSubset candidate : service.getSubsetsList()) {
            if (candidate.getName().equals(subset)) {
                return candidate.getWeight();
            }
        }
        return 1;
    }

    /**
     * Groups the instances by priority, best first, for a client at that location. Healthy ones come first; the order
     * of their clusters and their distance from the client decide the rest.
     */
    public List<List<ServiceInstance>> priorities(List<ServiceInstance> candidates, Location client) {
        Comparator<ServiceInstance> byDistance =
                Comparator.comparingInt(instance -> client.distance(instance.location(), service.getLocality()));
        TreeMap<ServiceInstance, List<ServiceInstance>> byPriority =
                new TreeMap<>(Comparator.<ServiceInstance, Boolean>comparing(instance -> !instance.healthy())
                        .thenComparing(clusters.comparator(candidates, ServiceInstance::clusterId, byDistance)));
        candidates.forEach(instance ->
                byPriority.computeIfAbsent(instance, first -> new ArrayList<>()).add(instance));
        return byPriority.values().stream().limit(PRIORITIES_MAX).toList();
    }

    /** Returns the peers by subset and priority for a client at that location, followed by those left out. */
    public List<ServiceEndpoint> endpoints(Location client) {
        List<ServiceEndpoint> endpoints = new ArrayList<>();
        for (String subset : subsets()) {
            List<List<ServiceInstance>> priorities = priorities(serving(subset), client);
            for (int priority = 0; priority < priorities.size(); priority++) {
                for (ServiceInstance instance : priorities.get(priority)) {
                    endpoints.add(endpointWithoutMessage(instance)
                            .setTransport(transportOf(instance))
                            .setPriority(priority)
                            .build());
                }
            }
        }
        for (ServiceInstance instance : instances) {
            Exclusion exclusion = exclusionOf(instance);
            if (exclusion != null) {
                endpoints.add(endpointWithoutMessage(instance)
                        .setLeftOut(exclusion.reason())
                        .build());
            }
        }
        return endpoints;
    }

    /** A guess yields to the service's protocol, unless that is TCP, which says nothing about how to call the peer. */
    private String transportOf(ServiceInstance instance) {
        if (protocol == ServiceProtocol.TCP || protocol == ServiceProtocol.forTransport(instance.transport())) {
            return instance.transport();
        }
        return protocol == ServiceProtocol.HTTP2 ? "grpc" : protocol.transports();
    }

    /** Returns the peers that are down for a known reason: failures before clean stops, the most recent first. */
    public Stream<ServiceEndpoint> downEndpoints() {
        return instances.stream()
                .filter(instance -> instance.down() != null)
                .sorted(Comparator.comparing(ServiceInstance::stopped)
                        .thenComparingLong(instance -> -Times.unixMs(
                                Objects.requireNonNull(instance.down()).getSince())))
                .map(instance -> endpoint(instance)
                        .setLeftOut(instance.exclusionReason())
                        .build());
    }

    /** Returns the number of peers that stopped cleanly. */
    public int stoppedCount() {
        return (int) instances.stream().filter(ServiceInstance::stopped).count();
    }

    private static ServiceEndpoint.Builder endpointWithoutMessage(ServiceInstance instance) {
        ServiceEndpoint.Builder endpoint = endpoint(instance);
        if (endpoint.hasDown()) {
            endpoint.getDownBuilder().clearMessage();
        }
        return endpoint;
    }

    private static ServiceEndpoint.Builder endpoint(ServiceInstance instance) {
        ServiceEndpoint.Builder endpoint = ServiceEndpoint.newBuilder();
        Optional.ofNullable(instance.down()).ifPresent(endpoint::setDown);
        return endpoint.setPeerId(instance.peerId())
                .setAddress(Objects.toString(instance.address(), ""))
                .setTransport(instance.transport())
                .setRegion(instance.location().region())
                .setZone(instance.location().zone())
                .setClusterId(instance.clusterId())
                .setSubset(instance.subset());
    }

    SortedMap<String, String> holders() {
        return holders;
    }

    /**
     * Maps each shard to its holder, if that has an IP address; empty if there are too many shards to route. A draining
     * holder is included, because no other peer can serve its shards.
     */
    public SortedMap<String, String> shardRoutes() {
        TreeMap<String, String> routes = new TreeMap<>();
        if (!holders.isEmpty() && holders.size() <= DomainLimits.ROUTED_SHARDS_MAX) {
            routes.putAll(holders);
            routes.values()
                    .retainAll(instances.stream()
                            .filter(ServiceInstance::hasIp)
                            .map(ServiceInstance::peerId)
                            .collect(Collectors.toCollection(TreeSet::new)));
        }
        return routes;
    }
}
