package io.meshkit.server.discovery.xds;

import com.codahale.metrics.MetricRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.discovery.Catalog;
import io.meshkit.server.discovery.CatalogFreshness;
import io.meshkit.server.discovery.ServiceClient;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.security.admission.Permit;
import io.meshkit.v1.DiscoveryServiceGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The xDS server (Envoy's Aggregated Discovery Service), through which Envoy and gRPC clients discover the registry's
 * services. It converts each service of the discovery {@link Catalog} into resources that all streams share, and
 * notifies the open streams of changes. Thread-safe.
 */
public final class XdsService implements AutoCloseable {
    private static final RpcRule RULE =
            Rpc.of(DiscoveryServiceGrpc.getResolveServiceMethod()).access();

    private static final long OPEN_TIMEOUT_MS = 5_000;

    /** Messages are passed as raw bytes, because a generated service would load Envoy's descriptors at every start. */
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private final Catalog catalog;
    /** Confirms with the quorum that this node's catalog is current. */
    private final CatalogFreshness freshness;

    private final long staleMsMax;
    private final XdsMetrics metrics;
    private final ClientVariants variants = new ClientVariants();
    private final Set<XdsStream> streams = ConcurrentHashMap.newKeySet();

    /** Replaced as a whole, so that no stream sees a route before its cluster. */
    private volatile SortedMap<String, ServiceResources> resources = new TreeMap<>();

    private volatile boolean closed;

    public XdsService(Catalog catalog, CatalogFreshness freshness, long staleMsMax, MetricRegistry registry) {
        this.catalog = catalog;
        this.freshness = freshness;
        this.staleMsMax = staleMsMax;
        this.metrics = new XdsMetrics(registry, streams::size);
    }

    /** Returns the given access rules plus those of the xDS methods, which are the same as ResolveService's. */
    public static Map<String, RpcRule> withRules(Map<String, RpcRule> otherRules) {
        Map<String, RpcRule> rules = new HashMap<>(otherRules);
        for (Protocol protocol : Protocol.values()) {
            rules.put(protocol.method, RULE);
        }
        return rules;
    }

    public ServerServiceDefinition bind() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(Protocol.SERVICE);
        for (Protocol protocol : Protocol.values()) {
            service.addMethod(
                    MethodDescriptor.newBuilder(BYTES, BYTES)
                            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                            .setFullMethodName(protocol.method)
                            .build(),
                    ServerCalls.asyncBidiStreamingCall(
                            call -> open(protocol, (ServerCallStreamObserver<byte[]>) call)));
        }
        return service.build();
    }

    private XdsStream open(Protocol protocol, ServerCallStreamObserver<byte[]> call) {
        XdsStream stream = new XdsStream(this, protocol, call, new StreamAuthorizer(), Permit.current());
        call.setOnReadyHandler(stream::serve);
        // With a cancel handler set, sending to a disconnected client does not throw.
        call.setOnCancelHandler(() -> {});
        // Admission control may close a stalled stream, whose state must then be freed.
        call.setOnCloseHandler(stream::end);
        try {
            // Catch up first, so that a client coming from another node does not get older data.
            freshness.confirm(Deadline.inMs(OPEN_TIMEOUT_MS));
            streams.add(stream);
            if (closed) {
                throw shuttingDown();
            }
        } catch (RegistryException e) {
            stream.fail(e);
        }
        return stream;
    }

    /** Rebuilds the resources of the changed services, and notifies the streams. Calls must be serialized. */
    public void onServicesChanged(Set<String> services) {
        if (services.isEmpty()) {
            return;
        }
        SortedMap<String, ServiceResources> updatedResources = new TreeMap<>(resources);
        Map<ResourceType, Set<String>> changedNames = new EnumMap<>(ResourceType.class);
        List<ServiceResources> obsolete = new ArrayList<>();
        for (String service : services) {
            ServiceResolution resolution = ServiceRules.fitsXds(service) ? catalog.service(service) : null;
            // If no healthy peer is left, orWithSuspects() includes those that have missed their keep-alives.
            ServiceResources newResources =
                    resolution == null ? null : new ServiceResources(resolution.orWithSuspects(), variants);
            ServiceResources oldResources = newResources == null
                    ? updatedResources.remove(service)
                    : updatedResources.put(service, newResources);
            Optional.ofNullable(oldResources).ifPresent(obsolete::add);
            for (ResourceType type : ResourceType.values()) {
                ServiceResources.changedNames(type, oldResources, newResources)
                        .forEach(name -> changedNames
                                .computeIfAbsent(type, unused -> new HashSet<>())
                                .add(name));
            }
        }
        Optional.ofNullable(changedNames.get(ResourceType.ROUTES))
                .ifPresent(routes -> routes.add(ResourceNames.ALL_ROUTES));
        resources = updatedResources;
        if (!changedNames.isEmpty()) {
            streams.forEach(stream -> stream.onResourcesChanged(updatedResources, changedNames));
        }
        ServiceResources.release(obsolete, variants);
    }

    public boolean hasStreams() {
        return !streams.isEmpty();
    }

    /**
     * Ends the streams whose permissions have expired or been revoked, and all streams if this node's data may be
     * stale. Their clients then try another node.
     */
    public void recheckStreams() {
        if (freshness.wasConfirmedWithin(staleMsMax)) {
            // serve() rechecks the stream's authorization.
            streams.forEach(XdsStream::serve);
        } else {
            failAll(RegistryException.of(
                    ErrorCode.NO_QUORUM,
                    "this node cannot confirm with a majority of the members that its service data is current",
                    "Connect to another node. If all nodes report this, run: omnirelay quorum status"));
        }
    }

    public Stream<ServiceClient> clients() {
        return streams.stream().map(XdsStream::describe);
    }

    Map<String, ServiceResources> resources() {
        return resources;
    }

    XdsMetrics metrics() {
        return metrics;
    }

    long revision() {
        return catalog.revision();
    }

    void unregister(XdsStream stream) {
        streams.remove(stream);
    }

    private void failAll(RegistryException error) {
        streams.forEach(stream -> stream.fail(error));
    }

    @Override
    public void close() {
        closed = true;
        failAll(shuttingDown());
    }

    private static RegistryException shuttingDown() {
        return RegistryException.of(ErrorCode.NO_LEADER, "this node is shutting down", "Connect to another node.");
    }
}
