package io.meshkit.client;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.calls.BearerTokens;
import io.meshkit.client.internal.calls.CallContext;
import io.meshkit.client.internal.calls.CallErrors;
import io.meshkit.client.internal.calls.CallTask;
import io.meshkit.client.internal.calls.LeaseSplit;
import io.meshkit.client.internal.calls.MethodTraits;
import io.meshkit.client.internal.calls.NodeChannel;
import io.meshkit.client.internal.calls.NodeRouter;
import io.meshkit.client.internal.calls.PermitQueue;
import io.meshkit.client.internal.calls.RecentDowngrades;
import io.meshkit.client.internal.calls.RegionDiscovery;
import io.meshkit.client.internal.calls.RegionSelector;
import io.meshkit.client.internal.calls.RegionTarget;
import io.meshkit.client.internal.observers.ObservedCall;
import io.meshkit.client.internal.observers.Observers;
import io.meshkit.client.internal.supervision.LatencyEstimator;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.Supervisor;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.client.internal.threads.ClientTimer;
import io.meshkit.client.internal.tls.ClientCredentials;
import io.meshkit.client.internal.tls.ReloadingTlsSource;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.transport.client.SharedTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Starts the unary calls of one {@link MeshKitClient}, and owns the state that its calls and watches share: the routers
 * of the regions, the retry timer, the bearer token and the observers. The home region is the quorum of the configured
 * endpoints. This class also discovers the leader in the background, so that writes can skip a hop. Thread-safe.
 */
final class CallDispatcher implements CallContext {
    private static final long KNOWN_LEADER_REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long UNKNOWN_LEADER_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final CallSettings LEADER_LOOKUP_SETTINGS =
            CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(2)).withRetries(false);

    private final RetryPolicy retryPolicy;
    private final Supervisor supervisor;
    private final BearerTokens tokens;
    private final Observers observers;
    private final Callbacks callbacks;

    /** The recent fallbacks from HTTP/3 to HTTP/2. */
    private final RecentDowngrades downgrades;
    /** Queues the calls that cannot start because every node that they may use is unreachable and in backoff. */
    private final PermitQueue permits = new PermitQueue();

    private final LatencyEstimator latency = new LatencyEstimator();
    private final ClientTimer timer = new ClientTimer();
    /** For each call that is waiting to retry, the action that fails it if the client closes. */
    private final Set<Runnable> retryWaiters = ConcurrentHashMap.newKeySet();

    private final ConcurrentMap<MethodDescriptor<?, ?>, MethodTraits> traits = new ConcurrentHashMap<>();
    private final AtomicLong lastLeaderLookupNanos = new AtomicLong(System.nanoTime() - KNOWN_LEADER_REFRESH_NANOS);
    private final boolean followPrimary;
    private final RegionDiscovery regionDiscovery = new RegionDiscovery(this);
    private final CredentialMonitor credential;
    private RegionSelector regions = new RegionSelector(new NodeRouter(List.of()), null, permits::releaseAll);
    private volatile boolean hasMadeCall;
    private volatile boolean closed;
    private volatile Runnable onAuthenticated = () -> {};

    CallDispatcher(RetryPolicy retryPolicy, ApplicationHooks hooks, boolean followPrimary) {
        this.followPrimary = followPrimary;
        this.retryPolicy = retryPolicy;
        this.supervisor = new Supervisor(this::schedule, retryPolicy);
        this.callbacks = new Callbacks(hooks.callbackExecutor());
        this.observers = new Observers(hooks.observers(), hooks.callListeners(), supervisor, this::schedule);
        this.downgrades = new RecentDowngrades(List.of(observers::downgraded));
        Supervision credentialTask = supervisor.start(TaskStatus.Kind.CREDENTIAL_MONITOR, "");
        this.credential = new CredentialMonitor(this, credentialTask);
        this.tokens = new BearerTokens(hooks.token(), credentialTask, this::schedule, credential::recordUse);
    }

    /** Opens the channels, which connect on their first call. Must be called once, before the first call. */
    void openChannels(List<Endpoint> endpoints, ClientCredentials tlsFiles, TransportMode transport, boolean sessions) {
        List<NodeChannel> nodes = new ArrayList<>();
        ReloadingTlsSource tlsSource = NodeChannel.loadTls(tlsFiles);
        SharedTls tls = new SharedTls(tlsSource);
        Function<Endpoint, NodeChannel> channelFactory =
                endpoint -> NodeChannel.open(endpoint, tls, transport, sessions, downgrades, this);
        boolean opened = false;
        try {
            // Opens the channels while the protobuf descriptors are loaded in the background.
            DescriptorPreload.runWithPreload(
                    () -> endpoints.forEach(endpoint -> nodes.add(channelFactory.apply(endpoint))));
            opened = true;
        } catch (IllegalArgumentException e) {
            throw CallErrors.invalidTlsFiles(e);
        } catch (UnsupportedOperationException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    String.valueOf(e.getMessage()),
                    "Use another transport: auto, http2 or grpc.",
                    e);
        } finally {
            if (!opened) {
                close();
                nodes.forEach(NodeChannel::close);
            }
        }
        regions = new RegionSelector(new NodeRouter(nodes), followPrimary ? channelFactory : null, permits::releaseAll);
        credential.setCertificateFile(tlsFiles.certificate());
        // A connection keeps the certificate of its handshake, even after that has expired or been revoked.
        tlsSource.onCertificateReplaced(this::schedule, this::reconnect);
    }

    void reconnect() {
        regions.nodes().forEach(NodeChannel::reconnect);
    }

    /** Who started a call: the application, or one of the SDK's background tasks. */
    enum Caller {
        APPLICATION,
        SDK
    }

    /** Starts a call. Dependent stages of the future run on an I/O thread, and must not block. */
    <Q extends Message, R extends Message> CompletableFuture<Reply<R>> start(
            MethodDescriptor<Q, R> method, Q request, CallSettings settings, Caller caller) {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the client is closed"));
        }
        if (isFake()) {
            return CompletableFuture.failedFuture(TestFakes.notOverridden(method.getBareMethodName()));
        }
        MethodTraits methodTraits = traits(method);
        lookUpLeaderIfStale(
                methodTraits.prefersLeader(request),
                settings.node() == null ? methodTraits.regionTarget() : RegionTarget.HOME);
        // Split a call for several leases by region. LeaseKeeper's internal calls are already split.
        if (followPrimary
                && caller == Caller.APPLICATION
                && settings.retries()
                && LeaseSplit.leaseIds(request).size() > 1) {
            long endNanos = nanoTime() + settings.deadline().toNanos();
            return LeaseSplit.call(request, part -> {
                Duration remainingTime = Duration.ofNanos(Math.max(1, endNanos - nanoTime()));
                return startTask(method, methodTraits, part, settings.withDeadline(remainingTime), caller);
            });
        }
        return startTask(method, methodTraits, request, settings, caller);
    }

    /**
     * Makes an internal call in whichever region serves reads, because the home region may be down after a failover.
     */
    <Q extends Message, R extends Message> CompletableFuture<R> callAnyRegion(
            MethodDescriptor<Q, R> method, Q request) {
        return startTask(
                        method,
                        traits(method).withRegionTarget(RegionTarget.ANY),
                        request,
                        CallSettings.DEFAULT,
                        Caller.SDK)
                .thenApply(Reply::response);
    }

    CredentialMonitor credential() {
        return credential;
    }

    Supervisor supervisor() {
        return supervisor;
    }

    Callbacks callbacks() {
        return callbacks;
    }

    RecentDowngrades downgrades() {
        return downgrades;
    }

    /** Sets a quick action that runs whenever a node has accepted the credential. */
    void onAuthenticated(Runnable action) {
        onAuthenticated = action;
    }

    @Override
    public void recordAuthenticated() {
        credential.recordSuccess();
        onAuthenticated.run();
    }

    /** Returns true if the client is a test fake, which has no nodes. */
    boolean isFake() {
        return regions.home().nodes().isEmpty();
    }

    private <Q extends Message, R extends Message> CompletableFuture<Reply<R>> startTask(
            MethodDescriptor<Q, R> method, MethodTraits methodTraits, Q request, CallSettings settings, Caller caller) {
        ObservedCall hooks = new ObservedCall(observers, tokens, method, caller == Caller.SDK);
        try {
            CallTask<Q, R> task = new CallTask<>(this, method, methodTraits, request, settings, hooks);
            // Only the application's calls are throttled: its lists and ordinary mutations wait for a concurrency slot.
            return hooks.isBackground() ? task.start() : task.startThrottled();
        } finally {
            hooks.leaveCallerThread();
        }
    }

    private MethodTraits traits(MethodDescriptor<?, ?> method) {
        return traits.computeIfAbsent(method, MethodTraits::of);
    }

    /** Looks up the leader in the background if it is unknown or stale, except during the client's first call. */
    private void lookUpLeaderIfStale(boolean needsLeader, RegionTarget regionTarget) {
        NodeRouter router = regions.routerFor(regionTarget);
        boolean isFirstCall = !hasMadeCall;
        hasMadeCall = true;
        if (!needsLeader || isFirstCall || router.nodes().size() < 2) {
            return;
        }
        long now = System.nanoTime();
        long last = lastLeaderLookupNanos.get();
        long age = now - last;
        if (age < (router.leader() == null ? UNKNOWN_LEADER_RETRY_NANOS : KNOWN_LEADER_REFRESH_NANOS)
                || !lastLeaderLookupNanos.compareAndSet(last, now)) {
            return;
        }
        // Every credential may call WhoAmI, unlike GetQuorumStatus.
        var whoAmI = QuorumServiceGrpc.getWhoAmIMethod();
        var unused = startTask(
                whoAmI,
                traits(whoAmI).withRegionTarget(regionTarget),
                WhoAmIRequest.getDefaultInstance(),
                LEADER_LOOKUP_SETTINGS,
                Caller.SDK);
    }

    /** Runs the task periodically on the client's timer thread. */
    void scheduleRepeating(long ms, Runnable task) {
        timer.repeat(task, TimeUnit.MILLISECONDS.toNanos(ms));
    }

    /** Rejects new calls and stops all retries. */
    void close() {
        closed = true;
        timer.close();
    }

    /** Fails the calls that are waiting for a timer or a node. Called after the channels are closed. */
    void failWaitingCalls() {
        tokens.close();
        retryWaiters.forEach(ifClosed -> finishWait(ifClosed, ifClosed));
        permits.releaseAll();
    }

    @Override
    public RegionSelector regions() {
        return regions;
    }

    @Override
    public RegionDiscovery regionDiscovery() {
        return regionDiscovery;
    }

    @Override
    public PermitQueue permits() {
        return permits;
    }

    @Override
    public LatencyEstimator latency() {
        return latency;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public RetryPolicy retryPolicy() {
        return retryPolicy;
    }

    @Override
    public CompletableFuture<Metadata> headers() {
        return tokens.fetch();
    }

    @Override
    public CompletableFuture<Metadata> recentHeaders() {
        return tokens.recent();
    }

    @Override
    public Metadata lastHeaders() {
        return tokens.last();
    }

    @Override
    public boolean schedule(Runnable task, long delayNanos) {
        return timer.schedule(task, delayNanos);
    }

    @Override
    public void scheduleRetry(Runnable task, Runnable ifClosed, long delayNanos) {
        retryWaiters.add(ifClosed);
        if (!schedule(() -> finishWait(ifClosed, task), delayNanos)) {
            finishWait(ifClosed, ifClosed);
        }
    }

    /**
     * Runs the action unless the wait has already ended, so that a waiting call is either retried or failed, never
     * both.
     */
    private void finishWait(Runnable waiter, Runnable action) {
        if (retryWaiters.remove(waiter)) {
            action.run();
        }
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public void notifyCallEnded(CallReport report) {
        observers.streamReported(report);
    }

    @Override
    public Observers observer() {
        return observers;
    }

    @Override
    public void learnLeaderFrom(NodeRouter router, NodeChannel node, MethodTraits traits, Message response) {
        recordAuthenticated();
        if (response instanceof GetQuorumStatusResponse status) {
            router.setLeaderHint(status.getLeader());
        } else if (response instanceof WhoAmIResponse caller) {
            router.setLeaderHint(caller.getLeader());
        } else if (traits.readInfoField() != null && response.hasField(traits.readInfoField())) {
            String role = ((ReadInfo) response.getField(traits.readInfoField())).getRole();
            if (role.equals("leader")) {
                router.setLeaderHint(node.node());
            } else {
                router.clearLeaderHint(node);
            }
        }
    }
}
