package io.meshkit.client;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.watches.InformerCache;
import io.meshkit.client.internal.watches.InformerCache.Delta;
import io.meshkit.client.internal.watches.InformerFailedException;
import io.meshkit.client.internal.watches.ManagedListener;
import io.meshkit.client.internal.watches.RecordType;
import io.meshkit.client.internal.watches.Watches;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.Replication;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchClustersRequest;
import io.meshkit.v1.WatchConfigRequest;
import io.meshkit.v1.WatchLeadershipsRequest;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchShardsRequest;
import io.meshkit.v1.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A local cache of registry records that a watch keeps up to date, like a Kubernetes informer. Reads neither wait nor
 * fail, and show one revision of the registry. Thread-safe.
 *
 * <p>While the quorum is unreachable or refuses the credential, the cache keeps its contents, {@link #isStale} reports
 * it, and the informer keeps trying. A resync never
 * empties the cache: the fresh state is compared with the cached one, and handlers are notified of the differences. The
 * cache holds at most {@link InformerBuilder#recordsMax} records. If more match, the informer stops with LIMIT_EXCEEDED
 * and keeps its contents. It also stops if the registry finds its request invalid.
 */
public final class Informer<T extends Message> implements BackgroundTask, AutoCloseable {
    private final InformerCache<T> cache;
    private final Supervision supervision;
    private final List<GuardedHandler<T>> handlers = new ArrayList<>();
    private final Duration staleAfter;
    private final LongSupplier nanoTime;

    private final Watch watch;
    private volatile long lastMessageNanos;
    private volatile boolean ended;
    private volatile boolean closed;
    private volatile @Nullable RegistryException failure;

    /** Why the last attempt to open the watch was refused, or null if it was not. */
    private volatile @Nullable RegistryException refusal;

    private volatile @Nullable RegistryException outage;

    /** The monitor on which {@link #awaitSynced} waits, which guards the following fields. */
    private final Object progress = new Object();

    private boolean initialStateHandled;
    private long refusals;
    private boolean refusalThrown;

    private record GuardedHandler<T extends Message>(InformerHandler<? super T> handler, Callback callback) {}

    Informer(InformerBuilder<T> builder, InformerBuilder.WatchStarter start, LongSupplier nanoTime) {
        Supervision task = builder.supervise();
        this.supervision = task;
        Map<String, Function<? super T, ? extends Collection<String>>> indexes = new LinkedHashMap<>();
        builder.indexes()
                .forEach((name, keys) -> indexes.put(
                        name, guard(keys.value(), task.callback("the function of index " + name, keys.origin()))));
        this.cache = new InformerCache<>(builder.type(), builder.recordsMax(), indexes);
        for (var handler : builder.handlers()) {
            handlers.add(new GuardedHandler<>(handler.value(), task.callback("a handler", handler.origin())));
        }
        this.staleAfter = builder.staleAfter();
        this.nanoTime = nanoTime;
        this.lastMessageNanos = nanoTime.getAsLong();
        try {
            this.watch = start.watch(new Listener(builder.isExemptFromLimit(), builder.refusalAction()));
        } catch (RuntimeException e) {
            task.close();
            throw e;
        }
    }

    private static <T> Function<T, List<String>> guard(
            Function<? super T, ? extends Collection<String>> keys, Callback callback) {
        return record -> {
            List<String> result = new ArrayList<>();
            callback.invoke(() -> result.addAll(List.copyOf(keys.apply(record))));
            return result;
        };
    }

    public static InformerBuilder<Peer> peers(MeshKitClient client, WatchPeersRequest request) {
        return new InformerBuilder<>(client, RecordType.PEER, request);
    }

    public static InformerBuilder<Cluster> clusters(MeshKitClient client, WatchClustersRequest request) {
        return new InformerBuilder<>(client, RecordType.CLUSTER, request);
    }

    /** Returns a builder for an informer of shards, which are named namespace/shardId. */
    public static InformerBuilder<Shard> shards(MeshKitClient client, WatchShardsRequest request) {
        return new InformerBuilder<>(client, RecordType.SHARD, request);
    }

    public static InformerBuilder<ConfigDocument> config(MeshKitClient client, WatchConfigRequest request) {
        return new InformerBuilder<>(client, RecordType.CONFIG, request);
    }

    public static InformerBuilder<Leadership> leaderships(MeshKitClient client, WatchLeadershipsRequest request) {
        return new InformerBuilder<>(client, RecordType.LEADERSHIP, request);
    }

    /** Returns a builder for an informer of workers, named namespace/nodeId. The request's kinds are overwritten. */
    public static InformerBuilder<Worker> workers(MeshKitClient client, WatchRequest request) {
        return newBuilder(client, RecordType.WORKER, request);
    }

    /** Like {@link #workers}, for rebalance policies, which are named by their namespace. */
    public static InformerBuilder<RebalancePolicy> rebalancePolicies(MeshKitClient client, WatchRequest request) {
        return newBuilder(client, RecordType.REBALANCE_POLICY, request);
    }

    /** Like {@link #workers}, for rebalance plans, which are named by their id. */
    public static InformerBuilder<RebalancePlan> rebalancePlans(MeshKitClient client, WatchRequest request) {
        return newBuilder(client, RecordType.REBALANCE_PLAN, request);
    }

    /** Like {@link #workers}, for the single record named "mesh" that describes the regions and their failovers. */
    public static InformerBuilder<Replication> replication(MeshKitClient client, WatchRequest request) {
        return newBuilder(client, RecordType.REPLICATION, request);
    }

    private static <T extends Message> InformerBuilder<T> newBuilder(
            MeshKitClient client, RecordType<T> type, WatchRequest request) {
        return new InformerBuilder<>(
                client,
                type,
                request.toBuilder().clearKinds().addKinds(type.kind()).build());
    }

    /** Returns the cached record with that name, if any. */
    public Optional<T> get(String name) {
        return cache.get(name);
    }

    /** Returns all cached records, in order of name, at one revision. */
    public List<T> list() {
        return cache.list();
    }

    /**
     * Returns the records with this index key, sorted by name.
     *
     * @throws IllegalArgumentException if the informer was built without that index
     */
    public List<T> byIndex(String index, String key) {
        return cache.byIndex(index, key);
    }

    /** Returns the sorted keys of the index that have records. */
    public List<String> indexKeys(String index) {
        return cache.indexKeys(index);
    }

    public int size() {
        return cache.size();
    }

    /** Returns the revision that the cache reflects, or 0 before it has synced. Only a resync can lower it. */
    public long revision() {
        return cache.revision();
    }

    /** Returns a counter that increases with each change. Unlike a revision, it never repeats after a failover. */
    long version() {
        return cache.version();
    }

    /** Returns true if the cache has been complete at least once. Until then it is empty. */
    public boolean hasSynced() {
        return cache.isSynced();
    }

    /**
     * Waits until the cache is complete.
     *
     * @return false on timeout, or if the informer was closed
     * @throws RegistryException if the cache has not synced, and the informer has stopped or the registry refuses its
     *     watch. After a refusal the informer keeps trying until it is closed
     */
    public boolean awaitSynced(Duration timeout) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long remainingNanos = timeout.toNanos();
        long deadlineNanos = System.nanoTime() + remainingNanos;
        synchronized (progress) {
            // A refusal that was thrown before may be out of date, so wait for the outcome of a new attempt.
            long outdatedRefusals = refusalThrown ? refusals : 0;
            if (refusalThrown && refusal != null && !initialStateHandled) {
                Watches.retryNow(watch);
            }
            while (!initialStateHandled
                    && !ended
                    && (refusal == null || refusals == outdatedRefusals)
                    && remainingNanos > 0) {
                TimeUnit.NANOSECONDS.timedWait(progress, remainingNanos);
                remainingNanos = deadlineNanos - System.nanoTime();
            }
            RegistryException problem = closed ? failure : problem();
            if (problem != null && !hasSynced()) {
                refusalThrown = true;
                throw problem;
            }
            return (initialStateHandled || ended) && hasSynced();
        }
    }

    /** Returns why the informer has stopped or is being refused, or null. */
    @Nullable
    RegistryException problem() {
        return failure == null ? refusal : failure;
    }

    /** Returns why the watch is interrupted, or null. Unlike the task's status, it shows that at once. */
    @Nullable
    RegistryException outage() {
        return outage;
    }

    /** Returns the time since the registry last updated or confirmed the cache. Slow handlers can keep it further behind. */
    public Duration age() {
        return Duration.ofNanos(nanoTime.getAsLong() - lastMessageNanos);
    }

    /**
     * Returns true if the cache has not synced, the informer is closed, has stopped or is refused, or {@link #age} exceeds the
     * configured limit.
     */
    public boolean isStale() {
        return ended || closed || refusal != null || !hasSynced() || age().compareTo(staleAfter) > 0;
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    /** Returns the failure that stopped the informer, if any. {@link #taskStatus} shows those that it retries. */
    public Optional<RegistryException> failure() {
        return Optional.ofNullable(failure);
    }

    /** Waits until the last call of a handler has returned. Returns false on timeout. */
    public boolean awaitClosed(Duration timeout) throws InterruptedException {
        return watch.awaitClosed(timeout);
    }

    /** Stops the informer immediately. The cache can still be read. */
    @Override
    public void close() {
        closed = true;
        supervision.close();
        watch.close();
    }

    private void recordProgress(Runnable change) {
        synchronized (progress) {
            change.run();
            progress.notifyAll();
        }
    }

    private final class Listener implements ManagedListener {
        private final boolean exemptFromLimit;
        private final Consumer<RegistryException> refusalAction;

        Listener(boolean exemptFromLimit, Consumer<RegistryException> refusalAction) {
            this.exemptFromLimit = exemptFromLimit;
            this.refusalAction = refusalAction;
        }

        @Override
        public Supervision owner() {
            return supervision;
        }

        @Override
        public boolean isExemptFromLimit() {
            return exemptFromLimit;
        }

        @Override
        public void onRefused(RegistryException cause) {
            recordProgress(() -> {
                refusal = cause;
                refusals++;
            });
            refusalAction.accept(cause);
        }

        @Override
        public void onConnected(String node) {
            refusal = null;
            outage = null;
        }

        @Override
        public void onDisconnected(RegistryException cause) {
            outage = cause;
        }

        @Override
        public void onMessage(WatchResponse message) {
            List<Delta<T>> deltas;
            try {
                deltas = cache.apply(message);
            } catch (RegistryException e) {
                throw new InformerFailedException(e);
            }
            // The parts of a new state replace the cache only when the last one has arrived.
            if (!message.hasState() && !message.hasOpened()) {
                lastMessageNanos = nanoTime.getAsLong();
            }
            for (Delta<T> delta : deltas) {
                eachHandler(handler -> notifyHandler(handler, delta));
            }
            if (message.hasSynced()) {
                recordProgress(() -> initialStateHandled = true);
                eachHandler(handler -> handler.synced(message.getRevision()));
            }
        }

        private void eachHandler(Consumer<InformerHandler<? super T>> event) {
            for (GuardedHandler<T> each : handlers) {
                // After close(), only the last call is made, because nothing would interrupt another one.
                if (ended || !supervision.isClosed()) {
                    each.callback().invoke(() -> event.accept(each.handler()));
                }
            }
        }

        private void notifyHandler(InformerHandler<? super T> handler, Delta<T> delta) {
            T before = delta.before();
            T after = delta.after();
            if (before == null && after != null) {
                handler.added(delta.name(), after);
            } else if (before != null && after != null) {
                handler.updated(delta.name(), before, after);
            } else if (before != null) {
                handler.deleted(delta.name(), before);
            }
        }

        @Override
        public void onResync(ResyncReason reason, String detail) {
            eachHandler(handler -> handler.resync(reason));
        }

        @Override
        public void onClosed(@Nullable RegistryException cause) {
            recordProgress(() -> {
                failure = cause;
                refusal = null;
                ended = true;
            });
            eachHandler(handler -> handler.closed(cause));
        }
    }
}
