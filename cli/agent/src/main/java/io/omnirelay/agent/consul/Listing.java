package io.omnirelay.agent.consul;

import com.google.gson.JsonObject;
import io.meshkit.api.DownReasons;
import io.meshkit.domain.services.ClusterOrder;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.ServiceSubset;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Node;
import io.omnirelay.agent.consul.CatalogInstance.Origin;
import io.omnirelay.agent.consul.CatalogInstance.Service;
import io.omnirelay.agent.consul.CatalogInstance.Weights;
import io.omnirelay.cli.output.Names;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the peers of one service into Consul instances. A peer that DNS would not return gets a critical check that
 * says why, because that is how Consul's clients learn to avoid an instance.
 */
final class Listing {
    /** Starts the ids of the checks that the agent adds. */
    static final String PREFIX = "_meshkit";

    /** Starts the id of the check of an instance that is excluded by an operator, or by its priority. */
    static final String ROUTING = PREFIX + "_routing:";

    /** Starts the id of the check that shows the status of the peer. */
    static final String STATUS = PREFIX + "_status:";

    /** Clients expect this check on every node. It always passes, because the registry has no record of hosts. */
    static final Check NODE_CHECK =
            new Check("serfHealth", "Serf Health Status", "", "", CatalogInstance.PASSING, "", true);

    private static final Pattern HOST_AND_PORT = Pattern.compile("\\[?(.*?)]?:(\\d{1,5})");

    /** The heap of a parsed endpoint, without its texts. */
    private static final int ENDPOINT_BYTES = 320;

    private final String name;
    private final ResolveServiceResponse resolution;
    private final Map<String, ServiceEndpoint> endpoints = new HashMap<>();
    private final Map<String, Integer> servingBySubset = new HashMap<>();

    /** The resolution may be older than the peers, or empty, while the registry is unreachable. */
    Listing(String name, ResolveServiceResponse resolution) {
        this.name = name;
        ResolveServiceResponse.Builder usedFields = resolution.toBuilder().clearFindings();
        if (resolution.getService().hasMeta()) {
            usedFields.getServiceBuilder().clearTls().setMeta(RecordMeta.getDefaultInstance());
        }
        this.resolution = usedFields.build();
        for (ServiceEndpoint endpoint : resolution.getEndpointsList()) {
            endpoints.put(endpoint.getPeerId(), endpoint);
            if (endpoint.getLeftOut().isEmpty() && endpoint.getPriority() == 0) {
                servingBySubset.merge(endpoint.getSubset(), 1, Integer::sum);
            }
        }
    }

    String name() {
        return name;
    }

    /** Returns true if a service record defines the service, and not a role alone. */
    boolean hasRecord() {
        return resolution.getService().hasMeta();
    }

    long heapBytes() {
        return 2L * resolution.getSerializedSize() + (long) ENDPOINT_BYTES * endpoints.size();
    }

    /** Returns the roles from which the service takes its peers. */
    List<String> roles() {
        var service = resolution.getService();
        if (!service.getRole().isEmpty()) {
            return List.of(service.getRole());
        }
        if (service.getRolesCount() > 0) {
            return service.getRolesList();
        }
        return List.of(service.getLabelSelector().isBlank() ? name : RegistryCache.ALL);
    }

    /**
     * Returns the service's instances.
     *
     * @param peers those of the service's {@link #roles}
     * @param isComplete false if the credential may not read all of them, so that some are known only by their address
     */
    List<CatalogInstance> instances(Stream<Peer> peers, boolean isComplete) {
        Map<String, Peer> members = new HashMap<>();
        if (!isComplete) {
            endpoints.forEach((id, endpoint) -> members.put(id, sketch(endpoint)));
        }
        peers.filter(peer -> !hasRecord() || endpoints.containsKey(peer.getId()))
                .forEach(peer -> members.put(peer.getId(), peer));
        return members.values().stream()
                .filter(Listing::isListed)
                .map(this::instance)
                .toList();
    }

    /** Returns false for a peer that has stopped or whose lease has ended, which Consul would have deregistered. */
    static boolean isListed(Peer peer) {
        DownReason reason = peer.getDown().getReason();
        return peer.getStatus() != PeerStatus.PEER_STATUS_LEFT
                || reason == DownReason.DOWN_REASON_CHECK_FAILED
                || reason == DownReason.DOWN_REASON_NOT_READY;
    }

    static List<String> tags(Peer peer) {
        return PeerRecords.read(peer).map(stored -> stored.service().tags()).orElse(peer.getCapabilitiesList());
    }

    private static Peer sketch(ServiceEndpoint endpoint) {
        return Peer.newBuilder()
                .setId(endpoint.getPeerId())
                .setStatus(isDown(endpoint) ? PeerStatus.PEER_STATUS_LEFT : PeerStatus.PEER_STATUS_ALIVE)
                .setAdminState(PeerAdminState.PEER_ADMIN_STATE_ACTIVE)
                .setDown(endpoint.getDown())
                .build();
    }

    private CatalogInstance instance(Peer peer) {
        ServiceEndpoint endpoint = endpoints.getOrDefault(peer.getId(), ServiceEndpoint.getDefaultInstance());
        Optional<CatalogInstance> stored = PeerRecords.read(peer);
        CatalogInstance instance = stored.orElseGet(() -> describe(name, peer, endpoint));
        Service service = instance.service();
        List<Check> checks = new ArrayList<>(List.of(NODE_CHECK));
        checks.addAll(instance.checks());
        boolean isAlive = countsAsAlive(peer, endpoint);
        // Some clients, such as Fabio, ignore an instance without a check, so other peers always get this one.
        if (stored.isEmpty() || (!isAlive && instance.firstCritical().isEmpty())) {
            String output = isAlive ? "" : DownReasons.describe(peer.getDown());
            checks.add(check(STATUS + service.id(), "Status in the registry", output));
        }
        String exclusion = exclusion(peer, endpoint, stored.isPresent());
        if (!exclusion.isEmpty()) {
            checks.add(check(ROUTING + service.id(), "Routing by the registry", exclusion));
        }
        int port = resolution.getService().getPort();
        return new CatalogInstance(
                instance.node(),
                new Service(
                        service.id(),
                        name,
                        service.tags(),
                        service.address(),
                        port > 0 ? port : service.port(),
                        service.meta(),
                        weights(endpoint).orElse(service.weights()),
                        service.enableTagOverride(),
                        service.taggedAddresses(),
                        service.extras()),
                checks,
                instance.origin(),
                instance.gaps());
    }

    private static boolean isDown(ServiceEndpoint endpoint) {
        return endpoint.hasDown() && !endpoint.getLeftOut().isEmpty();
    }

    /** The registry advertises a suspect peer if its service has no other. */
    private static boolean countsAsAlive(Peer peer, ServiceEndpoint endpoint) {
        return peer.getStatus() == PeerStatus.PEER_STATUS_ALIVE
                || (peer.getStatus() == PeerStatus.PEER_STATUS_SUSPECT && endpoint.hasDown() && !isDown(endpoint));
    }

    private static Check check(String id, String name, String failure) {
        return new Check(
                id,
                name,
                "",
                "",
                failure.isEmpty() ? CatalogInstance.PASSING : CatalogInstance.CRITICAL,
                failure,
                false);
    }

    /** Describes a peer that was not registered through the Consul API, as the only instance on a node of its own. */
    static CatalogInstance describe(String name, Peer peer, ServiceEndpoint endpoint) {
        Matcher address = HOST_AND_PORT.matcher(
                endpoint.getAddress().isEmpty() && peer.getEndpointsCount() > 0
                        ? peer.getEndpoints(0).getAddress()
                        : endpoint.getAddress());
        String host = address.matches() ? address.group(1) : "";
        int port = address.matches() ? Integer.parseInt(address.group(2)) : 0;
        Map<String, String> meta = new TreeMap<>(peer.getMeta().getLabelsMap());
        List<String> tags = peer.getCapabilitiesList();
        Service service = new Service(
                peer.getId(), name, tags, host, port, meta, Weights.DEFAULT, false, new JsonObject(), new JsonObject());
        return new CatalogInstance(new Node(peer.getId(), host, Map.of()), service, List.of(), Origin.PEER, List.of());
    }

    /** Returns why the peer gets no calls even if it is healthy, or an empty string. */
    private String exclusion(Peer peer, ServiceEndpoint endpoint, boolean isFromConsulApi) {
        if (peer.getAdminState() != PeerAdminState.PEER_ADMIN_STATE_ACTIVE) {
            return peer.getQuarantined() ? "quarantined" : Names.format(peer.getAdminState());
        }
        String reason = endpoint.getLeftOut();
        // Whether a peer is down is taken from its record alone, which has the checks that explain it.
        if (!countsAsAlive(peer, endpoint)
                || isDown(endpoint)
                || (isFromConsulApi && isExcludedOnlyByAddress(endpoint))) {
            return "";
        }
        if (!reason.isEmpty()) {
            return reason;
        }
        if (subset(endpoint).filter(subset -> subset.getWeight() == 0).isPresent()) {
            return "its subset has the weight 0";
        }
        return endpoint.getPriority() > 0 ? "other instances have a higher priority" : "";
    }

    /** The registry excludes a live, active peer only because of its subset, its cluster or its address. */
    private boolean isExcludedOnlyByAddress(ServiceEndpoint endpoint) {
        boolean isInNoSubset = resolution.getService().getSubsetsCount() > 0
                && endpoint.getSubset().isEmpty();
        String reason = endpoint.getLeftOut();
        return !reason.isEmpty() && !isInNoSubset && !ClusterOrder.isUnavailableReason(reason);
    }

    private Optional<ServiceSubset> subset(ServiceEndpoint endpoint) {
        return resolution.getService().getSubsetsList().stream()
                .filter(subset -> subset.getName().equals(endpoint.getSubset()))
                .findFirst();
    }

    /** Divides a subset's share among its instances. The factor keeps the largest weight, 1,000, within 16 bits. */
    private Optional<Weights> weights(ServiceEndpoint endpoint) {
        return subset(endpoint)
                .map(subset -> Math.max(1, 60 * subset.getWeight() / servingBySubset.getOrDefault(subset.getName(), 1)))
                .map(weight -> new Weights(weight, weight));
    }
}
