package io.meshkit.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallDispatcher.Caller;
import io.meshkit.client.internal.calls.CallContext;
import io.meshkit.client.internal.calls.NodeChannel;
import io.meshkit.client.internal.config.ReportSender;
import io.meshkit.client.internal.downloads.Download;
import io.meshkit.client.internal.supervision.Supervisor;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.client.internal.threads.SuspendAwareClock;
import io.meshkit.client.internal.threads.UserFuture;
import io.meshkit.client.internal.watches.WatchPublisher;
import io.meshkit.client.internal.watches.Watches;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchClustersRequest;
import io.meshkit.v1.WatchConfigRequest;
import io.meshkit.v1.WatchLeadershipsRequest;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchShardsRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the SDK: a client of one quorum (a Raft cluster of registry servers), and of the quorums in other
 * regions with which it replicates. Thread-safe; create one and share it.
 *
 * <p>Typed methods are grouped in façades such as {@link #peers()}, and {@link #call} can invoke any RPC. Idempotent
 * calls are retried on other nodes until the deadline, with the same request id. Failures are
 * {@link RegistryException}s, whose detail says whether a mutation may have been applied.
 */
public class MeshKitClient implements AutoCloseable {
    private static final long KEEP_ALIVE_TICK_MS = 50;

    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LAST_EVENTS_TIMEOUT = Duration.ofMillis(500);

    private final CallSettings settings;
    private final TransportMode transport;

    private final CallDispatcher dispatcher;
    /** The clock for lease expiry, which includes time during which the machine was suspended. */
    private final SuspendAwareClock clock = SuspendAwareClock.ofSystem();

    private final LeaseKeeper leaseKeeper;
    private final AtomicBoolean keeperStarted = new AtomicBoolean();
    private final Watches watches;
    private final PeerRegistrations registrations = new PeerRegistrations(this);
    private final Ownership ownership = new Ownership(this);
    private final AbandonedCampaigns abandonedCampaigns = new AbandonedCampaigns(this);
    private final LockQueues lockQueues = new LockQueues();
    /** Reports to the registry which versions of config documents this process has applied or rejected. */
    private final ReportSender configReports;

    private final Object serviceCacheLock = new Object();
    private @Nullable ServiceCache serviceCache;
    private final AtomicBoolean closing = new AtomicBoolean();

    /**
     * Constructor for test fakes, which have no registry. Override what the code under test uses, usually a façade;
     * everything else throws {@link UnsupportedOperationException}.
     */
    protected MeshKitClient() {
        this(
                CallSettings.DEFAULT,
                TransportMode.AUTO,
                new CallDispatcher(RetryPolicy.DEFAULT, ApplicationHooks.NONE, false));
    }

    MeshKitClient(CallSettings settings, TransportMode transport, CallDispatcher dispatcher) {
        this.settings = settings;
        this.transport = transport;
        this.dispatcher = dispatcher;
        this.watches = new Watches(dispatcher, dispatcher.supervisor());
        this.configReports = new ReportSender(
                request -> callInternal(ConfigServiceGrpc.getReportConfigMethod(), request, settings)
                        .join(),
                dispatcher.supervisor().start(TaskStatus.Kind.CONFIG_REPORTER, ""));
        dispatcher.onAuthenticated(configReports::onAuthenticated);
        this.leaseKeeper = new LeaseKeeper(
                (ids, deadline) -> callInternal(
                        LeaseServiceGrpc.getKeepAliveMethod(),
                        KeepAliveRequest.newBuilder().addAllIds(ids).build(),
                        settings.withDeadline(deadline)),
                clock,
                () -> ThreadLocalRandom.current().nextDouble(),
                dispatcher.observer());
    }

    public static MeshKitClientBuilder builder() {
        return new MeshKitClientBuilder();
    }

    /** Creates a client from a context, with default settings. */
    public static MeshKitClient open(ClientContext context) {
        return context.toBuilder().build();
    }

    /**
     * Calls any unary RPC with the client's settings, and waits for the response.
     *
     * @throws RegistryException on any failure
     */
    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, settings);
    }

    /** Like {@link #call(MethodDescriptor, Message)}, with the given settings. */
    public <Q extends Message, R extends Message> R call(
            MethodDescriptor<Q, R> method, Q request, CallSettings settings) {
        return exchange(method, request, settings).response();
    }

    /** Like {@link #call(MethodDescriptor, Message, CallSettings)}, and also returns the node and transport used. */
    public <Q extends Message, R extends Message> Reply<R> exchange(
            MethodDescriptor<Q, R> method, Q request, CallSettings settings) {
        return Blocking.await(dispatcher.start(method, request, settings, Caller.APPLICATION));
    }

    /**
     * Calls any unary RPC; the future fails with a {@link RegistryException}. Dependent stages run on the
     * {@linkplain MeshKitClientBuilder#callbackExecutor callback executor}, and may block. Cancelling the future
     * cancels the call.
     */
    public <Q extends Message, R extends Message> CompletableFuture<R> callAsync(
            MethodDescriptor<Q, R> method, Q request) {
        return callAsync(method, request, settings);
    }

    public <Q extends Message, R extends Message> CompletableFuture<R> callAsync(
            MethodDescriptor<Q, R> method, Q request, CallSettings settings) {
        return UserFuture.of(
                dispatcher.start(method, request, settings, Caller.APPLICATION),
                Reply::response,
                callbacks().forStages());
    }

    /** Like {@link #callAsync}, and also returns the node and transport used. */
    public <Q extends Message, R extends Message> CompletableFuture<Reply<R>> exchangeAsync(
            MethodDescriptor<Q, R> method, Q request, CallSettings settings) {
        return UserFuture.of(
                dispatcher.start(method, request, settings, Caller.APPLICATION),
                Function.identity(),
                callbacks().forStages());
    }

    /** Calls an RPC and maps its response, for façades that return only a part of it. */
    <Q extends Message, R extends Message, T> CompletableFuture<T> callAndMap(
            MethodDescriptor<Q, R> method, Q request, Function<R, T> mapper) {
        return UserFuture.of(
                dispatcher.start(method, request, settings, Caller.APPLICATION),
                reply -> mapper.apply(reply.response()),
                callbacks().forStages());
    }

    /** Makes a call for the application whose future completes on an I/O thread, and cannot be cancelled. */
    <Q extends Message, R extends Message> CompletableFuture<R> callDirect(
            MethodDescriptor<Q, R> method, Q request, CallSettings callSettings) {
        return dispatcher
                .start(method, request, callSettings, Caller.APPLICATION)
                .thenApply(Reply::response);
    }

    /** Wraps a future so that its dependent stages run on the callback executor. */
    <T> CompletableFuture<T> onCallbackExecutor(CompletableFuture<T> future) {
        return UserFuture.of(future, Function.identity(), callbacks().forStages());
    }

    /**
     * Returns the pages of a list RPC, which are fetched on demand.
     *
     * @param request supplies the page size, and the cursor at which the iteration starts
     */
    public <Q extends Message, R extends Message> Pages<Q, R> pages(MethodDescriptor<Q, R> method, Q request) {
        return pages(method, request, settings);
    }

    /** Like {@link #pages(MethodDescriptor, Message)}. The deadline applies to each page. */
    public <Q extends Message, R extends Message> Pages<Q, R> pages(
            MethodDescriptor<Q, R> method, Q request, CallSettings settings) {
        return new Pages<>(this, method, request, settings);
    }

    /**
     * Calls an RPC that streams a file, such as SaveBackup, and passes each message to the consumer on this thread. The
     * call is retried only until the first message has arrived. After that, the deadline applies only to a node that
     * has stopped responding.
     *
     * @throws RegistryException on any failure, after which the file is incomplete
     */
    public <Q extends Message, R extends Message> void download(
            MethodDescriptor<Q, R> method, Q request, CallSettings settings, Consumer<R> consumer) {
        if (dispatcher.isFake()) {
            throw TestFakes.notOverridden("download");
        }
        Download.run(dispatcher, method, request, settings, consumer);
    }

    /**
     * Watches what the request selects until the watch is closed. It reconnects indefinitely, to any node, and resumes
     * where it was. A rejected request or credential ends it with a {@link RegistryException}.
     *
     * @param request the request of a WatchService RPC, for example a WatchPeersRequest
     * @throws IllegalArgumentException if no watch RPC accepts such a request
     * @throws RegistryException LIMIT_EXCEEDED if the client has 6,000 watches, including those of informers and caches
     */
    public Watch watch(Message request, WatchListener listener) {
        return watch(request, WatchSettings.DEFAULT.withNode(settings.node()), listener);
    }

    /** Like {@link #watch(Message, WatchListener)}, with the given settings. */
    public Watch watch(Message request, WatchSettings settings, WatchListener listener) {
        if (dispatcher.isFake()) {
            throw TestFakes.notOverridden("watch");
        }
        return watches.start(request, settings, listener);
    }

    /** Returns the watch as a reactive stream with backpressure. Each subscriber starts its own watch. */
    public Flow.Publisher<WatchResponse> publisher(Message request) {
        return new WatchPublisher(listener -> watch(request, listener));
    }

    /** Starts a watch whose events the caller fetches one by one, instead of supplying a listener. */
    public BlockingWatch blockingWatch(Message request, WatchSettings settings) {
        return new BlockingWatch(listener -> watch(request, settings, listener));
    }

    /** Returns a builder for a local cache of the matching peers. */
    public InformerBuilder<Peer> informer(WatchPeersRequest request) {
        return Informer.peers(this, request);
    }

    public InformerBuilder<Cluster> informer(WatchClustersRequest request) {
        return Informer.clusters(this, request);
    }

    public InformerBuilder<Shard> informer(WatchShardsRequest request) {
        return Informer.shards(this, request);
    }

    public InformerBuilder<ConfigDocument> informer(WatchConfigRequest request) {
        return Informer.config(this, request);
    }

    public InformerBuilder<Leadership> informer(WatchLeadershipsRequest request) {
        return Informer.leaderships(this, request);
    }

    /**
     * Registers this process as a peer until the result is closed. Returns immediately, even while there is no quorum.
     *
     * @param peer the id, role, endpoints and labels; labels that exist only in the registry's record are kept
     * @param ttl the time without a keep-alive after which the peer is marked as suspect, from 1 s to 1 day
     * @throws RegistryException INVALID_REQUEST if the id or the TTL is invalid
     */
    public ServiceRegistration register(Peer peer, Duration ttl) {
        return ServiceRegistration.start(this, peer, ttl);
    }

    /** Like {@link #register(Peer, Duration)}, and reports the health that the supplier returns every second. */
    public ServiceRegistration register(Peer peer, Duration ttl, Supplier<PeerHealth> health) {
        return ServiceRegistration.start(this, peer, ttl, health);
    }

    /** Like {@link #register(Peer, Duration)}, with a listener for the registration's events. */
    public ServiceRegistration register(Peer peer, Duration ttl, ServiceRegistration.Listener listener) {
        return ServiceRegistration.start(this, peer, ttl, listener);
    }

    /**
     * Runs the task whenever this process leads the scope. Returns immediately, even while there is no quorum.
     *
     * @param candidateId an id that is unique to this process
     * @param ttl how long after its last keep-alive another candidate may take over, from 1 s to 1 day
     * @throws RegistryException INVALID_REQUEST if the scope, the id or the TTL is invalid
     */
    public LeaderLoop lead(String scope, String candidateId, Duration ttl, LeaderLoop.Work work) {
        return LeaderLoop.start(this, scope, candidateId, ttl, work);
    }

    /** Returns the client's shared cache of services. It is created on first use, and only closing the client closes it. */
    public ServiceCache serviceCache() {
        synchronized (serviceCacheLock) {
            if (serviceCache == null) {
                serviceCache = ServiceCache.shared(this);
            }
            return serviceCache;
        }
    }

    /**
     * Starts a worker that shares the namespace's shards with other processes. Returns immediately, even while there is
     * no quorum. Close the result before the client, so that it can hand its shards over.
     *
     * @throws RegistryException INVALID_REQUEST if the namespace or an option is invalid
     */
    public ShardOwner own(String namespace, ShardHandler handler) {
        return own(namespace, handler, ShardOwnerOptions.DEFAULT);
    }

    /** Like {@link #own(String, ShardHandler)}, with the given options. */
    public ShardOwner own(String namespace, ShardHandler handler, ShardOwnerOptions options) {
        if (dispatcher.isFake()) {
            throw TestFakes.notOverridden("own");
        }
        return ownership.own(namespace, handler, options);
    }

    /**
     * Looks up the process that holds the key's shard, using {@link #router}.
     *
     * @return empty while the shard has no holder
     */
    public Optional<ShardRoute> route(String namespace, String key) {
        return router(namespace).route(key);
    }

    /**
     * Returns the router that finds the holders of the namespace's shards. It is created on first use and closed with
     * the client.
     */
    public ShardRouter router(String namespace) {
        if (dispatcher.isFake()) {
            throw TestFakes.notOverridden("router");
        }
        return ownership.router(namespace);
    }

    /** Makes an internal background call. Its future completes on an I/O thread. */
    <Q extends Message, R extends Message> CompletableFuture<R> callInternal(
            MethodDescriptor<Q, R> method, Q request, CallSettings callSettings) {
        return dispatcher.start(method, request, callSettings, Caller.SDK).thenApply(Reply::response);
    }

    ClientObserver observer() {
        return dispatcher.observer();
    }

    PeerRegistrations registrations() {
        return registrations;
    }

    ReportSender configReports() {
        return configReports;
    }

    /** Returns the executor for application code. */
    Callbacks callbacks() {
        return dispatcher.callbacks();
    }

    Supervisor supervisor() {
        return dispatcher.supervisor();
    }

    /** Runs calls that release something in the registry on a client thread. Closing the client waits for them. */
    CompletableFuture<Void> release(Runnable calls) {
        CompletableFuture<Void> release = CompletableFuture.runAsync(calls, ClientThreads.BACKGROUND);
        supervisor().awaitOnClose(release);
        return release;
    }

    /** Returns the status of everything that this client runs in the background, until it is closed. */
    public List<TaskStatus> backgroundTasks() {
        return supervisor().statuses();
    }

    /** Schedules a task on the client's timer; see {@link CallContext#schedule}. */
    boolean schedule(Runnable task, long delayNanos) {
        return dispatcher.schedule(task, delayNanos);
    }

    /** Returns the default settings for calls. */
    public CallSettings settings() {
        return settings;
    }

    /**
     * Returns the endpoints of the configured (home) quorum, including membership changes that the client has
     * discovered.
     */
    public List<Endpoint> endpoints() {
        return dispatcher.regions().home().nodes().stream()
                .map(NodeChannel::endpoint)
                .toList();
    }

    /** Returns the id of the node that the client believes to be the Raft leader, which may be out of date. */
    public Optional<String> leader() {
        return Optional.ofNullable(dispatcher.regions().home().leader()).map(NodeChannel::node);
    }

    /**
     * Checks that calls succeed, with a small read that a majority of the quorum must confirm. It needs no rights.
     *
     * @return the transport of the response
     * @throws RegistryException on any failure
     */
    public Negotiated ping(Duration deadline) {
        CanIRequest request = CanIRequest.newBuilder().setVerb("ListPeers").build();
        return exchange(AccessServiceGrpc.getCanIMethod(), request, CallSettings.DEFAULT.withDeadline(deadline))
                .negotiated();
    }

    /** Returns the monitor that renews this client's token and reports when its access expires. */
    public CredentialMonitor credential() {
        return dispatcher.credential();
    }

    /** Returns statistics on the transports that calls have used so far. */
    public TransportStats transportStats() {
        return new TransportStats(
                transport,
                dispatcher.regions().home().nodes().stream()
                        .map(NodeChannel::stats)
                        .toList(),
                dispatcher.downgrades().recent());
    }

    /** Returns the API for peers, the registered service instances. */
    public PeersApi peers() {
        return new PeersApi(this);
    }

    /** Returns the API for clusters, the groups of service instances in one region. */
    public ClustersApi clusters() {
        return new ClustersApi(this);
    }

    public ShardsApi shards() {
        return new ShardsApi(this);
    }

    /** Returns the API for shard workers. To make this process a worker, use {@link #own}. */
    public WorkersApi workers() {
        return new WorkersApi(this);
    }

    /** Returns the API for the policies and plans that distribute shards. */
    public RebalancingApi rebalancing() {
        return new RebalancingApi(this);
    }

    public ConfigApi config() {
        return new ConfigApi(this);
    }

    /** Returns the API for the software and protocol versions that the peers support. */
    public VersionsApi versions() {
        return new VersionsApi(this);
    }

    /** Returns the API for the audit history, which records who changed what, when and why. */
    public AuditApi audit() {
        return new AuditApi(this);
    }

    /** Returns the API for access control: roles, the bindings that grant them, and bearer tokens. */
    public AccessApi access() {
        return new AccessApi(this);
    }

    /**
     * Returns the API for policies that require reasons, tickets or approvals for mutations. To use an approval, repeat
     * the mutation unchanged with the approval's id in its options.
     */
    public PoliciesApi policies() {
        return new PoliciesApi(this);
    }

    /** Returns the API for services, the names that discovery resolves to peers. {@link ServiceCache} caches them. */
    public ServicesApi services() {
        return new ServicesApi(this);
    }

    /** Returns the API for the shard quotas of namespaces. {@link QuorumApi#capacity()} shows their usage. */
    public QuotasApi quotas() {
        return new QuotasApi(this);
    }

    /** Returns the API for join tokens, the certificates that a {@link Joiner} gets for them, and their policies. */
    public BootstrapApi bootstrap() {
        return new BootstrapApi(this);
    }

    public LeasesApi leases() {
        return new LeasesApi(this);
    }

    /** Returns the API for the leader election with the given name. */
    public LeadershipApi leadership(String scope) {
        return new LeadershipApi(this, scope);
    }

    /** Returns a distributed lock with a lease of ten seconds, without acquiring it. */
    public FencedLock lock(String name) {
        return lock(name, Duration.ofSeconds(10));
    }

    /** Returns a distributed lock that stays held for {@code ttl} (1 s – 1 day) after its process stops renewing it. */
    public FencedLock lock(String name, Duration ttl) {
        return new FencedLock(leadership(name), ttl);
    }

    SuspendAwareClock clock() {
        return clock;
    }

    LockQueues lockQueues() {
        return lockQueues;
    }

    AbandonedCampaigns abandonedCampaigns() {
        return abandonedCampaigns;
    }

    /** Returns the lease keeper, and starts its timer on first use, because most clients hold no lease. */
    LeaseKeeper leaseKeeper() {
        if (keeperStarted.compareAndSet(false, true)) {
            dispatcher.scheduleRepeating(KEEP_ALIVE_TICK_MS, leaseKeeper::tick);
        }
        return leaseKeeper;
    }

    public QuorumApi quorum() {
        return new QuorumApi(this);
    }

    /** Returns the API for replication and failover between regions. */
    public ReplicationApi replication() {
        return new ReplicationApi(this);
    }

    /** Returns the number of region failovers that the client has observed. */
    long failovers() {
        return dispatcher.regions().failovers();
    }

    /**
     * Makes further calls use new connections, which read the TLS files again. The client does this by itself within
     * seconds after its certificate is replaced. Calls and watches in flight stay on their connections; a watch resumes
     * on a new connection when its old one ends.
     */
    public void reconnect() {
        dispatcher.reconnect();
    }

    /**
     * Closes all background tasks, and fails the calls in flight. It waits up to a second while the tasks deregister
     * their peers and give up their locks. Shards that are still owned are lost without a handover. Never fails.
     */
    @Override
    public void close() {
        if (!closing.getAndSet(true)) {
            supervisor().awaitOnClose(configReports.close());
            supervisor().closeAndWait(RELEASE_TIMEOUT);
            disconnect();
        }
    }

    /**
     * Like {@link #close}, but leaves peers registered and locks held until their leases expire. A process that starts
     * again at once can then take over its peers without a gap in discovery.
     */
    public void closeAndKeepLeases() {
        if (!closing.getAndSet(true)) {
            supervisor().awaitOnClose(configReports.close());
            Blocking.awaitUninterruptibly(supervisor().allReleased(), RELEASE_TIMEOUT);
            // The tasks cannot release anything once calls are refused.
            dispatcher.close();
            var unused = supervisor().close();
            disconnect();
        }
    }

    private void disconnect() {
        watches.close();
        dispatcher.close();
        leaseKeeper.close();
        dispatcher.regions().close();
        dispatcher.failWaitingCalls();
        dispatcher.observer().close(LAST_EVENTS_TIMEOUT);
    }
}
