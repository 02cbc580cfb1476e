package io.meshkit.server.discovery.xds;

import com.google.common.base.Ascii;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.services.Location;
import io.meshkit.server.discovery.ServiceClient;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.admission.Permit;
import io.omnirelay.transport.GrpcErrors;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's bidirectional xDS (Envoy service discovery) stream. The client is either Envoy, which subscribes to all
 * clusters with a wildcard, or a gRPC library, which names its listeners. The stream has a {@link Subscription} for
 * each resource type, and sends their updates in an order that never leaves a route without its cluster. Its memory is
 * charged to the call's {@link Permit} from admission control. Thread-safe.
 */
final class XdsStream implements StreamObserver<byte[]> {
    private static final Logger LOG = LoggerFactory.getLogger(XdsStream.class);
    static final int CLIENT_TEXT_LENGTH_MAX = 300;
    private static final String GRPC_JAVA_USER_AGENT = "gRPC Java";

    private final XdsService service;
    private final Protocol protocol;
    private final ServerCallStreamObserver<byte[]> call;
    private final StreamAuthorizer authorizer;
    private final Permit permit;
    private final Map<ResourceType, Subscription> subscriptions = new EnumMap<>(ResourceType.class);
    private @Nullable ClientView view;
    private String clientName = "";
    private boolean ended;

    XdsStream(
            XdsService service,
            Protocol protocol,
            ServerCallStreamObserver<byte[]> call,
            StreamAuthorizer authorizer,
            Permit permit) {
        this.service = service;
        this.protocol = protocol;
        this.call = call;
        this.authorizer = authorizer;
        this.permit = permit;
    }

    @Override
    public synchronized void onNext(byte[] bytes) {
        if (ended) {
            return;
        }
        try {
            handleRequest(protocol.parseRequest(bytes));
            chargeMemory();
        } catch (InvalidProtocolBufferException e) {
            fail(RegistryException.invalid(
                    "the message is not a valid xDS discovery request", "Use version 3 of the xDS API."));
        } catch (RegistryException e) {
            fail(e);
        }
        serve();
    }

    private void handleRequest(Protocol.Request request) {
        if (view == null) {
            var locality = request.node().getLocality();
            view = new ClientView(
                    service.resources(),
                    authorizer::allows,
                    new Location(sanitize(locality.getRegion()), sanitize(locality.getZone())),
                    ClientSecrets.of(request.node()),
                    request.node().getUserAgentName().equals(GRPC_JAVA_USER_AGENT));
            clientName = sanitize(request.node().getId()) + " (" + authorizer.principal() + ")";
        }
        // Other types, such as secrets, get no response, which in xDS means that there are none.
        ResourceType.fromUrl(request.typeUrl()).ifPresent(type -> {
            String nackReason = request.nackReason();
            boolean isFirst = subscription(type).nackReasons().isEmpty();
            if (subscription(type).acknowledge(request.nonce(), nackReason) && nackReason != null) {
                service.metrics().recordRejected(type);
                if (isFirst) {
                    // The reason is not logged, because it may quote the resource. "mesh services status" shows it.
                    LOG.warn(
                            "The xDS client {} rejected (NACK) an update of its {}. For the reason, run:"
                                    + " omnirelay mesh services status",
                            clientName,
                            type.label());
                }
            }
            // Applies the request's resource names to the subscription.
            request.change().accept(subscription(type));
        });
    }

    /** Shortens text from a client and removes its control characters, so that it can be retained and shown. */
    static String sanitize(String text) {
        return Ascii.truncate(text, CLIENT_TEXT_LENGTH_MAX, "...").replaceAll("\\p{Cc}", " ");
    }

    private Subscription subscription(ResourceType type) {
        return subscriptions.computeIfAbsent(type, Subscription::new);
    }

    synchronized void onResourcesChanged(
            Map<String, ServiceResources> resources, Map<ResourceType, Set<String>> names) {
        if (view == null) {
            return;
        }
        view = view.withServices(resources);
        boolean hasUpdates = false;
        for (Map.Entry<ResourceType, Set<String>> entry : names.entrySet()) {
            hasUpdates |= subscription(entry.getKey()).markDirty(entry.getValue());
        }
        if (hasUpdates) {
            serve();
        }
    }

    /** Rechecks authorization, and sends pending updates. */
    synchronized void serve() {
        if (ended) {
            return;
        }
        try {
            // Throws if the client has lost all access, and returns true if its permissions may have changed.
            if (authorizer.recheck()) {
                subscriptions.values().forEach(Subscription::markAllDirty);
            }
            if (view != null && call.isReady()) {
                sendInOrder(view);
                chargeMemory();
            }
        } catch (RegistryException e) {
            fail(e);
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to serve the xDS stream of {}; closing it. The client receives no updates"
                            + " until it reconnects. If this repeats, report it as a bug",
                    clientName,
                    e);
            fail(Waits.asRegistryException(e));
        }
    }

    private void chargeMemory() {
        long bytes = view == null ? 0 : view.secrets().estimatedHeapBytes();
        for (Subscription subscription : subscriptions.values()) {
            bytes += subscription.estimatedHeapBytes();
        }
        permit.setStateBytes(bytes);
    }

    /** Make before break: a cluster is sent before the routes to it, and removed after them. */
    private void sendInOrder(ClientView clientView) {
        Subscription clusters = subscription(ResourceType.CLUSTER);
        Subscription routes = subscription(ResourceType.ROUTES);
        boolean routesSettled = routes.isSettled();
        // A client with listeners and no wildcard is a gRPC client. It acknowledges new routes before it uses them, so
        // an ACK does not make it safe to remove their old clusters. The client unsubscribes from those itself.
        boolean clientRemovesClusters = !clusters.wantsAllClusters()
                && !subscription(ResourceType.LISTENER).clientResourceNames().isEmpty();
        send(ResourceType.CLUSTER, clientView, routesSettled && !clientRemovesClusters);
        send(ResourceType.ENDPOINTS, clientView, routesSettled && !clientRemovesClusters);
        send(ResourceType.LISTENER, clientView, true);
        // For Envoy, hold the routes back until it has acknowledged its clusters and was sent their endpoints. A gRPC
        // client needs the routes first, because it discovers clusters from them.
        if (!clusters.wantsAllClusters()
                || !(clusters.isAwaitingAck()
                        || subscription(ResourceType.ENDPOINTS).hasForcedSends())) {
            send(ResourceType.ROUTES, clientView, true);
        }
        // The routes turned out to be up to date, so the postponed cluster removals can be sent.
        if (!routesSettled && routes.isSettled()) {
            sendInOrder(clientView);
        }
    }

    private void send(ResourceType type, ClientView clientView, boolean mayRemove) {
        // The routes must give a subset's share to the others before it loses its last endpoint.
        boolean mayEmpty = subscription(ResourceType.ROUTES).isSettled();
        Subscription.Update update = subscription(type).next(clientView, mayRemove, mayEmpty);
        if (update == null) {
            return;
        }
        if (type == ResourceType.CLUSTER) {
            // Envoy uses a new or changed cluster only after it has received its endpoints again.
            update.changed()
                    .forEach(cluster -> subscription(ResourceType.ENDPOINTS).forceSend(cluster.name()));
        }
        byte[] response = protocol.serializeResponse(type, update, service.revision());
        service.metrics().recordSent(type, response.length);
        call.onNext(response);
    }

    synchronized ServiceClient describe() {
        Set<String> subscribedServices = new HashSet<>();
        Map<String, String> nackReasons = new HashMap<>();
        subscriptions.forEach((type, subscription) -> {
            subscription.clientResourceNames().stream()
                    .flatMap(this::servicesOfResource)
                    .forEach(subscribedServices::add);
            subscription
                    .nackReasons()
                    .forEach((name, reason) -> servicesOfResource(name)
                            .forEach(matchedService ->
                                    nackReasons.put(matchedService, type.label() + " " + name + ": " + reason)));
        });
        return new ServiceClient(clientName, authorizer.principal(), subscribedServices, nackReasons);
    }

    /** Returns the services that a resource belongs to. ALL_ROUTES is the route configuration of all services. */
    private Stream<String> servicesOfResource(String resource) {
        return view != null && resource.equals(ResourceNames.ALL_ROUTES)
                ? view.allowedServices()
                        .map(matchedService -> matchedService.service().getName())
                : Stream.of(ResourceNames.serviceOf(resource));
    }

    synchronized void fail(RegistryException reason) {
        if (end()) {
            call.onError(GrpcErrors.toGrpc(reason));
        }
    }

    @Override
    public void onError(Throwable cause) {
        end();
    }

    @Override
    public synchronized void onCompleted() {
        if (end()) {
            call.onCompleted();
        }
    }

    /** Frees the stream's state. Returns false if it had already ended. */
    synchronized boolean end() {
        boolean isFirst = !ended;
        ended = true;
        // Free the memory now, because the call may stay open until the client has read the remaining responses.
        subscriptions.clear();
        view = null;
        service.unregister(this);
        return isFirst;
    }
}
