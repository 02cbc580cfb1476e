package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.discovery.DiscoveryRights;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Loop;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.client.internal.watches.ManagedListener;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ServiceStatus;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchStart;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A local cache of services and their endpoints, with the same failover priorities and weighted subsets that xDS
 * clients get. A service is defined by a service record, or implicitly by a role that peers register with. Only the
 * first lookup of a name waits for the registry. From then on, watches keep the service current, and its last endpoints
 * stay in place while the registry is unreachable. {@link MeshKitClient#serviceCache} returns one to share.
 * Thread-safe.
 *
 * <p>The cache looks up its credential's permissions, and makes only the calls that they allow. If the credential may
 * not watch service records and clusters, the cache polls instead, and changes to them take up to ten seconds to
 * arrive. So do changes of the permissions.
 */
public final class ServiceCache implements BackgroundTask, AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
    private static final String BY_ROLE = "role";
    private static final WatchRequest SERVICES_AND_CLUSTERS = WatchRequest.newBuilder()
            .addKinds("service")
            .addKinds("cluster")
            .setWatch(WatchOptions.newBuilder().setStart(WatchStart.WATCH_START_NOW))
            .build();

    private final MeshKitClient client;
    private final ResolveServiceRequest requestTemplate;
    private final Duration pollInterval;
    private final Supervision supervision;
    private final Supervision recordWatchStart;

    private final Map<String, CachedService> services = new ConcurrentHashMap<>();
    private final CachedRead<DiscoveryRights> rights;
    private final CachedRead<List<String>> names;
    private final List<Consumer<List<String>>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicBoolean namesUsed = new AtomicBoolean();

    private volatile @Nullable Watch recordWatch;
    private volatile boolean closed;
    private volatile boolean isShared;
    /** All peers, for a credential that may resolve every service but may not list the services. */
    private @Nullable Informer<Peer> allPeers;

    ServiceCache(MeshKitClient client, String region, String zone, Duration pollInterval) {
        this.client = client;
        this.requestTemplate = ResolveServiceRequest.newBuilder()
                .setRegion(region)
                .setZone(zone)
                .build();
        this.pollInterval = pollInterval;
        this.supervision = client.supervisor().start(TaskStatus.Kind.SERVICE_CACHE, (region + " " + zone).strip());

        this.recordWatchStart = supervision.part();
        this.rights = new CachedRead<>(
                supervision.part(),
                () -> client.quorum().whoAmIAsync().thenApply(DiscoveryRights::of),
                this::rightsChanged);
        this.names = new CachedRead<>(supervision.part(), this::readNames, this::namesChanged);
        supervision.succeeded();
    }

    /** Creates an empty cache, which makes no call until its first lookup. The caller must close it. */
    public static ServiceCache of(MeshKitClient client) {
        return of(client, "", "");
    }

    /** Like {@link #of(MeshKitClient)}, for a caller in this region and zone, so that nearby peers can be preferred. */
    public static ServiceCache of(MeshKitClient client, String region, String zone) {
        ServiceCache cache = new ServiceCache(client, region, zone, POLL_INTERVAL);
        cache.supervision.onClientClose(cache::stop);
        return cache;
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    /** Creates the cache that all users of a client share, so that none of them may close it. */
    static ServiceCache shared(MeshKitClient client) {
        ServiceCache cache = of(client);
        cache.isShared = true;
        return cache;
    }

    /**
     * Returns the service or role with this name. If there is none, the result has no endpoints. That is also
     * the case if the credential may not resolve it, and the last result stays during an outage; see {@link #problem}.
     *
     * @throws RegistryException if the registry has never responded for this name
     */
    public ResolvedService get(String name) {
        return Blocking.await(getAsync(name));
    }

    /** Like {@link #get}. The future is already complete, except during the first lookup of the name. */
    public CompletableFuture<ResolvedService> getAsync(String name) {
        start();
        CachedService service = services.get(name);
        if (service == null) {
            service = services.computeIfAbsent(
                    name,
                    unusedKey -> new CachedService(
                            client,
                            supervision.part(),
                            requestTemplate.toBuilder().setName(name).build(),
                            rights));
            if (closed) {
                service.close();
            }
            service.refresh();
        }
        return forCaller(service.get());
    }

    /**
     * Returns why the result of {@link #get} for this name may be wrong: the registry does not answer or refuses the
     * lookup, or the cache is closed. It is empty if no such problem is known.
     */
    public Optional<RegistryException> problem(String name) {
        return closed
                ? Optional.of(RegistryException.precondition(
                        "the service cache is closed, and is no longer updated", "Use a cache that is open."))
                : Optional.ofNullable(services.get(name)).map(CachedService::problem);
    }

    /** Keeps the caller's stages off the thread that completes a first lookup. */
    private <T> CompletableFuture<T> forCaller(CompletableFuture<T> result) {
        return result.isDone() ? result : client.onCallbackExecutor(result);
    }

    /**
     * Returns the sorted names of the services that the credential may resolve. They are read every ten seconds, and
     * the last result stays during an outage, which {@link #taskStatus} shows. If it may not
     * list service records, a record is included only if one of its access grants names it or this cache has looked it
     * up.
     *
     * @throws RegistryException if the registry has never responded
     */
    public List<String> names() {
        return Blocking.await(namesAsync());
    }

    public CompletableFuture<List<String>> namesAsync() {
        start();
        if (namesUsed.compareAndSet(false, true)) {
            names.refresh();
        }
        return forCaller(names.result().copy());
    }

    /** Adds a listener that is called with the first result of {@link #names}, and whenever it changes. */
    public ServiceCache onNamesChanged(Consumer<List<String>> listener) {
        Objects.requireNonNull(listener, "listener");
        Callback callback = supervision.callback("an onNamesChanged listener");
        Executor executor = client.callbacks().newSerialExecutor();
        listeners.add(newNames -> executor.execute(() -> callback.invoke(() -> listener.accept(newNames))));
        return this;
    }

    private void rightsChanged(DiscoveryRights newValue) {
        watchRecords();
        services.values().forEach(CachedService::refresh);
        if (namesUsed.get()) {
            names.refresh();
        }
    }

    private CompletableFuture<List<String>> readNames() {
        return rights.result().thenCompose(permissions -> {
            if (permissions.allows("GetServiceStatus")) {
                closeAllPeers();
                return client.services()
                        .statusAsync("")
                        .thenApply(statuses ->
                                statuses.stream().map(ServiceStatus::getName).toList());
            }
            // Otherwise look up each name that the permissions mention, and report those that exist.
            CompletableFuture<?>[] lookups =
                    permissions.roles(CachedService.RESOLVE).map(this::getAsync).toArray(CompletableFuture<?>[]::new);
            return CompletableFuture.allOf(lookups)
                    .thenCombine(
                            allRoles(permissions),
                            (done, roles) -> Stream.concat(roles.stream(), namesInUse())
                                    .distinct()
                                    .sorted()
                                    .toList());
        });
    }

    /** Returns the roles of all peers, if the credential may resolve them. A watch is cheaper than repeated lists. */
    private synchronized CompletableFuture<List<String>> allRoles(DiscoveryRights permissions) {
        if (closed
                || !permissions.allows(CachedService.RESOLVE)
                || !permissions.allows("WatchPeers")
                || !permissions.allows("ListPeers")) {
            closeAllPeers();
            return CompletableFuture.completedFuture(List.of());
        }
        if (allPeers == null || allPeers.failure().isPresent()) {
            closeAllPeers();
            allPeers = Informer.peers(client, WatchPeersRequest.getDefaultInstance())
                    .supervisedBy(supervision.part())
                    .index(BY_ROLE, peer -> peer.getRole().isEmpty() ? List.of() : List.of(peer.getRole()))
                    .start();
        }
        if (allPeers.hasSynced()) {
            return CompletableFuture.completedFuture(allPeers.indexKeys(BY_ROLE));
        }
        // The watch has not synced yet. Use a list meanwhile, which fails at its deadline instead of waiting forever.
        return client.peers()
                .listAsync(ListPeersRequest.getDefaultInstance())
                .thenApply(peers -> peers.stream()
                        .map(Peer::getRole)
                        .filter(role -> !role.isEmpty())
                        .toList());
    }

    private synchronized void closeAllPeers() {
        if (allPeers != null) {
            allPeers.close();
            allPeers = null;
        }
    }

    private void namesChanged(List<String> newValue) {
        listeners.forEach(listener -> listener.accept(newValue));
    }

    private Stream<String> namesInUse() {
        return services.entrySet().stream()
                .filter(service -> service.getValue().exists())
                .map(Map.Entry::getKey);
    }

    private void start() {
        if (!started.get() && started.compareAndSet(false, true)) {
            rights.refresh();
            new Loop(supervision.part(), this::poll).wakeWithin(pollInterval);
        }
    }

    /** Refreshes the services that no watch covers, and evicts unused names that do not exist, to bound the cache. */
    private Duration poll() {
        rights.refresh();
        services.forEach((name, service) -> {
            if (!service.getAndClearUsed() && !service.exists()) {
                services.remove(name);
                service.close();
            } else if (recordWatch == null || !service.isWatched()) {
                service.poll();
            }
        });
        if (namesUsed.get()) {
            names.refresh();
        }
        watchRecords();
        return pollInterval;
    }

    /** Watches service records and clusters while the credential may. Without that watch, the cache polls. */
    private synchronized void watchRecords() {
        DiscoveryRights permissions = rights.lastValue();
        boolean mayWatch = !closed && permissions != null && permissions.allows("Watch");
        Watch current = recordWatch;
        if (current != null && !mayWatch) {
            current.close();
        } else if (current == null && mayWatch) {
            try {
                recordWatch = client.watch(SERVICES_AND_CLUSTERS, new RecordListener());
                recordWatchStart.succeeded();
            } catch (RegistryException atLimit) {
                recordWatchStart.degraded(atLimit);
            }
        }
    }

    private final class RecordListener implements ManagedListener {
        private final Supervision part = supervision.part();

        @Override
        public Supervision owner() {
            return part;
        }

        @Override
        public void onMessage(WatchResponse message) {
            List<WatchEvent> events = message.getChange().getEventsList();
            services.forEach((name, service) -> {
                if (message.hasSynced()
                        || events.stream()
                                .anyMatch(event -> event.getKind().equals("cluster")
                                        || event.getName().equals(name))) {
                    service.refresh();
                }
            });
        }

        @Override
        public void onClosed(@Nullable RegistryException failure) {
            part.close();
            synchronized (ServiceCache.this) {
                recordWatch = null;
            }
        }
    }

    /** Stops the watches. The services that were looked up can still be read. Has no effect on {@link MeshKitClient#serviceCache}. */
    @Override
    public void close() {
        if (!isShared) {
            stop();
        }
    }

    private synchronized void stop() {
        closed = true;
        supervision.close();
        rights.close();
        names.close();
        closeAllPeers();
        services.values().forEach(CachedService::close);
        if (recordWatch != null) {
            recordWatch.close();
        }
    }
}
