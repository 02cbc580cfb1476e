package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.PeerFitness;
import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.internal.discovery.DiscoveryRights;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.WatchPeersRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cached endpoints of one service in a {@link ServiceCache}. They come from the {@code ResolveService} RPC, so that
 * the routing rules exist only on the server. A watch on the service's peers (its instances) triggers a new resolution
 * when they change. A peer that goes down is removed at once, before that resolution completes. If the credential may
 * not watch peers, the cache polls instead. Thread-safe.
 */
final class CachedService {
    static final String RESOLVE = "ResolveService";

    /** How long a result waits for a new watch to sync, because the watch supplies the peers' labels. */
    private static final long SYNC_TIMEOUT_MS = 2_000;
    /** Caps the backoff after denied calls, at about ten minutes with the default poll interval. */
    private static final int POLLS_SKIPPED_MAX = 63;

    /** What a {@link ResolvedService} is built from; {@code version} is the informer's change counter. */
    private record Inputs(
            ResolveServiceResponse response, @Nullable Informer<Peer> peers, long version) {}

    private record MemoizedService(Inputs inputs, ResolvedService service) {}

    private final MeshKitClient client;
    private final Supervision supervision;

    /** Reports that the registry will not resolve the service. */
    private final Supervision access;

    private final ResolveServiceRequest request;
    private final CachedRead<DiscoveryRights> cachedRights;
    private final CachedRead<ResolveServiceResponse> resolution;
    private final AtomicBoolean used = new AtomicBoolean(true);
    private volatile @Nullable Informer<Peer> peers;
    private volatile @Nullable MemoizedService memoizedService;
    private @Nullable WatchPeersRequest currentWatchRequest;
    private boolean closed;
    private int pollsToSkip;
    private int pollsSkipped;

    CachedService(
            MeshKitClient client,
            Supervision supervision,
            ResolveServiceRequest request,
            CachedRead<DiscoveryRights> cachedRights) {
        this.client = client;
        this.supervision = supervision;
        this.access = supervision.part();
        this.cachedRights = cachedRights;
        this.request = request;
        this.resolution = new CachedRead<>(supervision.part(), this::resolve, response -> {});
    }

    CompletableFuture<ResolvedService> get() {
        used.set(true);
        return resolution.result().thenApply(this::toResolvedService);
    }

    void refresh() {
        resolution.refresh();
    }

    /** Like {@link #refresh}, but with an exponential backoff while the registry denies the call. */
    synchronized void poll() {
        if (pollsSkipped++ >= pollsToSkip) {
            pollsSkipped = 0;
            refresh();
        }
    }

    private synchronized void recordDenial(boolean denied) {
        pollsToSkip = denied ? Math.min(2 * pollsToSkip + 1, POLLS_SKIPPED_MAX) : 0;
    }

    boolean exists() {
        ResolveServiceResponse last = resolution.lastValue();
        return last != null && last.hasService();
    }

    /** Returns true if {@link #get} was called since the last call of this method. */
    boolean getAndClearUsed() {
        return used.getAndSet(false);
    }

    /** Returns why the last result may not be the registry's current answer, or null. */
    @Nullable
    RegistryException problem() {
        Informer<Peer> informer = peers;
        return Stream.of(resolution.lastFailure(), access.currentFailure(), informer == null ? null : informer.outage())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    boolean isWatched() {
        Informer<Peer> informer = peers;
        return informer != null && !informer.isStale();
    }

    private CompletableFuture<ResolveServiceResponse> resolve() {
        return cachedRights
                .result()
                .thenCompose(permissions -> mayResolve(permissions)
                        .thenCompose(allowed -> allowed ? fetch(permissions) : handleNotAllowed()));
    }

    private CompletableFuture<Boolean> mayResolve(DiscoveryRights permissions) {
        boolean allowed = permissions.allows(RESOLVE, request.getName());
        if (allowed || !permissions.mayAllow(RESOLVE, request.getName())) {
            return CompletableFuture.completedFuture(allowed);
        }
        // The permission depends on the service's labels, which only the registry knows.
        return client.access()
                .canIAsync(CanIRequest.newBuilder()
                        .setVerb(RESOLVE)
                        .setName(request.getName())
                        .build())
                .thenApply(CanIResponse::getAllowed);
    }

    private CompletableFuture<ResolveServiceResponse> fetch(DiscoveryRights permissions) {
        return client.services()
                .resolveAsync(request)
                .thenCompose(response -> {
                    recordDenial(false);
                    access.succeeded();
                    return watch(response.getService(), permissions).thenApply(synced -> response);
                })
                .exceptionallyCompose(failure -> handleResolveFailure(failure, permissions));
    }

    private CompletableFuture<ResolveServiceResponse> handleNotAllowed() {
        stopWatching();
        return reportAndReturnEmpty(RegistryException.of(
                ErrorCode.FORBIDDEN,
                "the credential has no permission to discover this service",
                "An administrator can create a credential that has it with: omnirelay mesh access grant NAME"
                        + " --as service --role ROLE --calls SERVICES --context-out DIR"));
    }

    private CompletableFuture<ResolveServiceResponse> handleResolveFailure(
            Throwable failure, DiscoveryRights permissions) {
        if (!(FutureFailures.unwrap(failure) instanceof RegistryException error)) {
            return CompletableFuture.failedFuture(failure);
        }
        if (error.code() == ErrorCode.INVALID_REQUEST) {
            return reportAndReturnEmpty(error);
        }
        boolean denied = error.code() == ErrorCode.FORBIDDEN;
        if (!denied && error.code() != ErrorCode.NOT_FOUND) {
            return CompletableFuture.failedFuture(failure);
        }
        recordDenial(denied);
        if (denied) {
            return reportAndReturnEmpty(error);
        }
        // Watch for the missing service's peers, so that it is resolved again when one appears.
        var unused = watch(Service.getDefaultInstance(), permissions);
        access.succeeded();
        return CompletableFuture.completedFuture(ResolveServiceResponse.getDefaultInstance());
    }

    private CompletableFuture<ResolveServiceResponse> reportAndReturnEmpty(RegistryException reason) {
        access.degraded(RegistryException.of(
                reason.code(),
                "service " + request.getName() + " cannot be resolved, so the client returns no endpoints for it: "
                        + reason.detail().getMessage(),
                reason.detail().getHint()));
        return CompletableFuture.completedFuture(ResolveServiceResponse.getDefaultInstance());
    }

    /** Returns the endpoints that accept calls. The field {@code left_out} holds the reason for any exclusion. */
    private static List<ServiceEndpoint> servingEndpoints(ResolveServiceResponse response) {
        return response.getEndpointsList().stream()
                .filter(endpoint -> endpoint.getLeftOut().isEmpty())
                .toList();
    }

    /** Watches the peers that the service selects. Completes when they are known, or after a short time. */
    private synchronized CompletableFuture<Boolean> watch(Service service, DiscoveryRights permissions) {
        WatchPeersRequest watchRequest = ServiceRules.peerWatch(
                service.toBuilder().setName(request.getName()).build());
        if (!permissions.allows("WatchPeers", watchRequest.getRole())) {
            stopWatching();
            return CompletableFuture.completedFuture(false);
        }
        Informer<Peer> previous = peers;
        boolean isCurrent =
                previous != null && previous.failure().isEmpty() && watchRequest.equals(currentWatchRequest);
        if (closed || isCurrent) {
            return CompletableFuture.completedFuture(true);
        }
        stopWatching();
        Handler handler = new Handler();
        peers = Informer.peers(client, watchRequest)
                .supervisedBy(supervision.part())
                .onRefused(refusal -> handler.synced.complete(false))
                .handler(handler)
                .start();
        currentWatchRequest = watchRequest;
        return client.onCallbackExecutor(
                handler.synced.completeOnTimeout(false, SYNC_TIMEOUT_MS, TimeUnit.MILLISECONDS));
    }

    private synchronized void stopWatching() {
        if (peers != null) {
            peers.close();
        }
        peers = null;
        currentWatchRequest = null;
    }

    private ResolvedService toResolvedService(ResolveServiceResponse response) {
        Informer<Peer> informer = peers;
        Inputs inputs = new Inputs(response, informer, informer == null ? 0 : informer.version());
        MemoizedService memoized = memoizedService;
        if (memoized == null || !memoized.inputs().equals(inputs)) {
            memoized = new MemoizedService(inputs, build(response, informer));
            memoizedService = memoized;
        }
        return memoized.service();
    }

    private static ResolvedService build(ResolveServiceResponse response, @Nullable Informer<Peer> informer) {
        List<ServiceEndpoint> endpoints = servingEndpoints(response);
        Map<String, Map<String, String>> labels = new HashMap<>();
        if (informer != null && informer.hasSynced()) {
            // The watch is ahead of the response, so drop the peers that have gone down since.
            if (informer.revision() > response.getReadInfo().getRevision()) {
                List<ServiceEndpoint> alive = activeEndpoints(endpoints, informer, PeerStatus.PEER_STATUS_ALIVE);
                endpoints =
                        alive.isEmpty() ? activeEndpoints(endpoints, informer, PeerStatus.PEER_STATUS_SUSPECT) : alive;
            }
            for (ServiceEndpoint endpoint : endpoints) {
                informer.get(endpoint.getPeerId())
                        .ifPresent(
                                peer -> labels.put(peer.getId(), peer.getMeta().getLabelsMap()));
            }
        }
        Set<String> acceptingPeerIds =
                endpoints.stream().map(ServiceEndpoint::getPeerId).collect(Collectors.toSet());
        List<ServiceEndpoint> leftOut = response.getEndpointsList().stream()
                .filter(endpoint -> !acceptingPeerIds.contains(endpoint.getPeerId()))
                .toList();
        return new ResolvedService(response.getService(), endpoints, leftOut, labels);
    }

    private static List<ServiceEndpoint> activeEndpoints(
            List<ServiceEndpoint> endpoints, Informer<Peer> informer, PeerStatus status) {
        return endpoints.stream()
                .filter(endpoint -> informer.get(endpoint.getPeerId())
                        .filter(peer -> peer.getStatus() == status
                                && peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_ACTIVE)
                        .isPresent())
                .toList();
    }

    synchronized void close() {
        closed = true;
        supervision.close();
        resolution.close();
        if (peers != null) {
            peers.close();
        }
    }

    private final class Handler implements InformerHandler<Peer> {
        final CompletableFuture<Boolean> synced = new CompletableFuture<>();

        @Override
        public void added(String name, Peer peer) {
            refresh();
        }

        @Override
        public void updated(String name, Peer before, Peer after) {
            if (!routingFields(before).equals(routingFields(after))) {
                refresh();
            }
        }

        /** Returns the parts of a peer that affect the resolution, without those that change often. */
        private static List<Object> routingFields(Peer peer) {
            return List.of(
                    peer.toBuilder().clearMeta().clearLease().clearHealth().build(),
                    peer.getMeta().getLabelsMap(),
                    PeerFitness.isFit(peer));
        }

        @Override
        public void deleted(String name, Peer before) {
            refresh();
        }

        @Override
        public void synced(long revision) {
            refresh();
            synced.complete(true);
        }

        @Override
        public void closed(@Nullable RegistryException failure) {
            synced.complete(false);
        }
    }
}
