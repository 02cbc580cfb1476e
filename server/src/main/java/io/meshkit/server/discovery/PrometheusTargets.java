package io.meshkit.server.discovery;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.services.HostPort;
import io.meshkit.domain.services.Location;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceKind;
import io.meshkit.domain.services.ServiceNames;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.domain.validation.Check;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.Authenticator;
import io.meshkit.server.security.access.PresentedCredentials;
import io.meshkit.server.security.admission.ChargedBody;
import io.meshkit.server.security.admission.Permit;
import io.meshkit.server.security.admission.RouteAdmission;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceEndpoint;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves {@code /prometheus/targets}, which lists the peers (instances) of services in the format of Prometheus's HTTP
 * service discovery. A caller sees only the services that the ResolveService RPC would show it. Thread-safe.
 */
public final class PrometheusTargets {
    public static final String PATH = "/prometheus/targets";

    public static final RpcRule RULE =
            Rpc.of(DiscoveryServiceGrpc.getResolveServiceMethod()).access();
    private static final RpcRule READ_PEER =
            Rpc.of(PeerServiceGrpc.getGetPeerMethod()).access();
    private static final String PARAMETER = "service=";
    private static final String PREFIX = "__meta_meshkit_";
    private static final long CONFIRM_TIMEOUT_MS = 5_000;

    /** Limits the labels of a peer, and those of its service, so that one team's labels cannot fill the response. */
    private static final int LABEL_CHARS_MAX = 2 << 10;

    /** The size of the response bounds the cost of reading peers up to this size. Only the excess is counted. */
    private static final int ORDINARY_PEER_BYTES = 4 << 10;

    /** After this much excess, the remaining peers of a service are listed without their labels. */
    private static final long SERVICE_EXCESS_BYTES_MAX = 16 << 20;

    private static final long EXCESS_BYTES_MAX = 256 << 20;
    private static final Pattern INVALID_IN_LABEL_NAME = Pattern.compile("[^A-Za-z0-9_]");
    private static final String FEWER_SERVICES_HINT = "Request fewer services at a time, with service=NAME.";

    private final Discovery discovery;
    private final Catalog catalog;
    private final CatalogFreshness freshness;
    private final AccessState access;

    public PrometheusTargets(Discovery discovery, CatalogFreshness freshness, AccessState access) {
        this.discovery = discovery;
        this.catalog = discovery.catalog();
        this.freshness = freshness;
        this.access = access;
    }

    public Route route(Authenticator authenticator) {
        return new Route(PATH, request -> {
            PresentedCredentials credentials =
                    PresentedCredentials.of(request.headers().get("authorization"), request.session());

            // If the x-mesh-scope header is present, the caller must hold its scopes, and they must cover this call.
            authenticator.applyScopeHeader(
                    Principal.current(), request.headers().get("x-mesh-scope"), RULE);
            Set<String> names = parseServiceNames(request.query());
            // Other scans may run while this one waits for the leader.
            Permit.releaseReadTurn();
            freshness.confirm(Deadline.inMs(CONFIRM_TIMEOUT_MS));
            // Authorize again, because confirm() has brought this node up to date, which may have revoked the caller's
            // access.
            Grants grants = authenticator.authorize(credentials, RULE).grants();
            Waits.await(Permit.awaitReadTurn(RouteAdmission.TIMEOUT_MS), Deadline.inMs(RouteAdmission.TIMEOUT_MS));
            return new Route.Response(200, "application/json", targets(names, grants));
        });
    }

    private static Set<String> parseServiceNames(String query) {
        Set<String> names = new TreeSet<>();
        Check check = new Check();
        for (String parameter : query.isEmpty() ? new String[0] : query.split("&", -1)) {
            if (!parameter.startsWith(PARAMETER)) {
                throw RegistryException.invalid(
                        "unknown query parameter: " + Check.quote(parameter),
                        "Use service=NAME once for each service, or omit it to get all services.");
            }
            String name = decode(parameter.substring(PARAMETER.length()));
            ServiceNames.check("service", name, check);
            names.add(name);
        }
        check.error().ifPresent(error -> {
            throw new RegistryException(error);
        });
        return names;
    }

    private static String decode(String value) {
        try {
            return URLDecoder.decode(value, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "malformed service name: " + Check.quote(value),
                    "URL-encode the name, and write % as %25.",
                    e);
        }
    }

    /**
     * Returns the targets as JSON. An unknown service is skipped, because an error would make Prometheus keep its old
     * targets.
     */
    private byte[] targets(Set<String> names, Grants grants) {
        long nowMs = access.clock().millis();
        Stream<ServiceResolution> requestedServices = names.isEmpty()
                ? catalog.services().stream()
                : names.stream().map(catalog::service).filter(Objects::nonNull);
        List<ServiceResolution> visibleServices = requestedServices
                .filter(resolvedService -> grants.checkAccess(
                                RULE,
                                ServiceKind.SERVICE.refOf(resolvedService.service()),
                                resolvedService.service(),
                                nowMs)
                        == null)
                .toList();
        try (StoreSnapshot view = discovery.snapshot()) {
            PeerLabels peerLabels = new PeerLabels(view, grants, nowMs);
            ChargedBody body = new ChargedBody(FEWER_SERVICES_HINT);
            body.append("[");
            String separator = "";
            for (ServiceResolution service : visibleServices) {
                peerLabels.startService();
                for (Iterator<Mapping> targets =
                                targets(service, peerLabels::read).iterator();
                        targets.hasNext(); ) {
                    body.append(separator + JsonWriter.compact(targets.next()));
                    separator = ",";
                }
            }
            body.append("]");
            return body.finish();
        }
    }

    /** Reads the labels of peers for one request, and bounds the bytes that it reads. */
    private static final class PeerLabels {
        private final StoreSnapshot view;
        private final Grants grants;
        private final long nowMs;
        private final boolean mayReadPeers;
        private long excessBytes;
        private long serviceExcessBytes;

        PeerLabels(StoreSnapshot view, Grants grants, long nowMs) {
            this.view = view;
            this.grants = grants;
            this.nowMs = nowMs;
            this.mayReadPeers = grants.checkAccess(READ_PEER, nowMs) == null;
        }

        void startService() {
            serviceExcessBytes = 0;
        }

        Map<String, String> read(String id) {
            if (serviceExcessBytes > SERVICE_EXCESS_BYTES_MAX) {
                return Map.of("peer_labels_truncated", "true");
            }
            RecordRef<Peer> ref = PeerKind.PEER.ref(id);
            Peer peer = mayReadPeers ? PeerKind.PEER.get(view, ref) : null;
            if (peer == null) {
                return Map.of();
            }
            int excess = Math.max(0, peer.getSerializedSize() - ORDINARY_PEER_BYTES);
            serviceExcessBytes += excess;
            excessBytes += excess;
            if (excessBytes > EXCESS_BYTES_MAX) {
                throw RegistryException.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "cannot list the Prometheus targets: the peer records of the requested services exceed "
                                + (EXCESS_BYTES_MAX >> 20) + " MiB in total",
                        FEWER_SERVICES_HINT);
            }
            return grants.checkAccess(READ_PEER, ref, peer, nowMs) == null
                    ? labels("peer", peer.getMeta().getLabelsMap())
                    : Map.of();
        }
    }

    /**
     * Returns a service's targets. Peers that receive no traffic stay listed, for monitoring, until they deregister.
     */
    private static Stream<Mapping> targets(
            ServiceResolution service, Function<String, Map<String, String>> peerLabels) {
        Set<String> reachablePeerIds = service.instances().stream()
                .filter(peer -> !peer.hasLeft()
                        && peer.address() != null
                        && peer.target().kind() != HostPort.Kind.UNUSABLE)
                .map(ServiceInstance::peerId)
                .collect(Collectors.toSet());
        Map<String, String> serviceLabels =
                labels("service", service.service().getMeta().getLabelsMap());
        return service.endpoints(Location.UNKNOWN).stream()
                .filter(endpoint -> reachablePeerIds.contains(endpoint.getPeerId()))
                .map(endpoint -> {
                    Map<String, String> labels = labels(service.service(), endpoint);
                    labels.putAll(serviceLabels);
                    labels.putAll(peerLabels.apply(endpoint.getPeerId()));
                    Mapping prefixedLabels = new Mapping();
                    labels.forEach((name, value) -> prefixedLabels.withUnlessEmpty(PREFIX + name, value));
                    return Mapping.of("targets", List.of(endpoint.getAddress())).with("labels", prefixedLabels);
                });
    }

    private static Map<String, String> labels(Service service, ServiceEndpoint endpoint) {
        Map<String, String> labels = new TreeMap<>();
        labels.put("service", service.getName());
        labels.put("peer", endpoint.getPeerId());
        labels.put("transport", endpoint.getTransport());
        labels.put("region", endpoint.getRegion());
        labels.put("zone", endpoint.getZone());
        labels.put("cluster", endpoint.getClusterId());
        labels.put("subset", endpoint.getSubset());
        labels.put("priority", endpoint.getLeftOut().isEmpty() ? Integer.toString(endpoint.getPriority()) : "");
        labels.put("left_out", endpoint.getLeftOut());

        return labels;
    }

    private static Map<String, String> labels(String kind, Map<String, String> recordLabels) {
        Map<String, String> labels = new TreeMap<>();
        int chars = 0;
        // Sorted, so that the same key wins each time if two map to one label name.
        for (Map.Entry<String, String> label : new TreeMap<>(recordLabels).entrySet()) {
            chars += label.getKey().length() + label.getValue().length();
            if (chars > LABEL_CHARS_MAX) {
                labels.put(kind + "_labels_truncated", "true");
                break;
            }
            labels.put(kind + "_label_" + labelName(label.getKey()), label.getValue());
        }
        return labels;
    }

    private static String labelName(String key) {
        return INVALID_IN_LABEL_NAME.matcher(key).replaceAll("_");
    }
}
