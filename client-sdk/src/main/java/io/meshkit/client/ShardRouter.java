package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.calls.CallErrors;
import io.meshkit.client.internal.shards.KeySpace;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHolder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes keys to the workers that hold a namespace's shards, using a local cache that a watch keeps current; see
 * {@link MeshKitClient#router}. Lookups return immediately even while the registry is unreachable, but may then name a
 * process that has released the shard. Thread-safe.
 *
 * <p>A key that equals a shard id maps to that shard. Other keys are spread evenly by rendezvous hashing, identically
 * in every client, and adding or deleting a shard moves only its share of the keys. Hashing takes about 1 µs with 1,000
 * shards and 0.1 ms with 100,000, so use shard ids as keys at that scale.
 */
public final class ShardRouter implements BackgroundTask, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRouter.class);

    private final String namespace;
    private final Duration syncTimeout;
    private final RouterPeerCache peers;
    private final Informer<Shard> shards;
    private final KeySpaceUpdater keySpaceUpdater = new KeySpaceUpdater();
    private final AtomicBoolean noShardsLogged = new AtomicBoolean();

    /**
     * Starts a router.
     *
     * @param syncTimeout how long the first lookups wait for the cache to sync
     */
    ShardRouter(String namespace, Duration syncTimeout, RouterPeerCache peers, InformerBuilder<Shard> shards) {
        this.namespace = namespace;
        this.syncTimeout = syncTimeout;
        this.peers = peers;
        this.shards = shards.handler(keySpaceUpdater).start();
    }

    /**
     * Returns the route to the worker that holds the key's shard. It blocks only until the cache has synced for the
     * first time.
     *
     * @return empty while the shard has no holder, or if the namespace has no shards, which is logged once
     * @throws RegistryException if the cache does not sync within the client's deadline, or the registry
     *     refuses its watch before it has synced; also if the cache has no route and {@linkplain #isStale is stale}
     */
    public Optional<ShardRoute> route(String key) {
        awaitSynced();
        Optional<Shard> shard = requireKnown(shard(key), Shard::hasHolder);
        if (shard.isEmpty() && !noShardsLogged.getAndSet(true)) {
            LOG.warn(
                    "Cannot route any key: {}. Check the namespace, or create its shards with omnirelay mesh"
                            + " shards create NAMESPACE --count N.",
                    noShards(namespace).detail().getMessage());
        }
        return shard.filter(Shard::hasHolder).map(this::route);
    }

    /**
     * Like {@link #route}, but throws if there is no route.
     *
     * @throws RegistryException NOT_FOUND if the namespace has no shards, or PRECONDITION_FAILED while the key's shard
     *     has no holder
     */
    public ShardRoute require(String key) {
        awaitSynced();
        Shard shard = requireKnown(shard(key), Shard::hasHolder).orElseThrow(() -> noShards(namespace));
        if (!shard.hasHolder()) {
            throw RegistryException.precondition(
                    "no worker holds shard " + namespace + "/" + shard.getShardId(),
                    "Retry later. To check that workers are running, run: omnirelay mesh workers list");
        }
        return route(shard);
    }

    private ShardRoute route(Shard shard) {
        ShardHolder holder = shard.getHolder();
        List<PeerEndpoint> endpoints =
                peers.get(holder.getNodeId()).map(Peer::getEndpointsList).orElse(List.of());
        return new ShardRoute(namespace, shard.getShardId(), holder.getNodeId(), holder.getEpoch(), endpoints);
    }

    /** Returns the id of the key's shard, regardless of its holder; waits and fails as {@link #route} does. */
    public Optional<String> shardOf(String key) {
        awaitSynced();
        return requireKnown(shard(key), any -> true).map(Shard::getShardId);
    }

    private Optional<Shard> shard(String key) {
        Optional<Shard> exactMatch = shards.get(namespace + "/" + key);
        // The key space follows the cache a moment later, so it may still name a shard that has been deleted.
        return exactMatch
                .or(() -> shard(keySpaceUpdater.keySpace, key))
                .or(() -> shard(
                        KeySpace.of(
                                shards.list().stream().map(Shard::getShardId).toList()),
                        key));
    }

    private Optional<Shard> shard(KeySpace keySpace, String key) {
        return keySpace.shardOf(key).flatMap(id -> shards.get(namespace + "/" + id));
    }

    /** A stale route is worth trying, but a stale cache cannot tell that there is none. */
    private Optional<Shard> requireKnown(Optional<Shard> shard, Predicate<Shard> isUsable) {
        if (shard.filter(isUsable).isEmpty() && shards.isStale()) {
            throw shardsNotLoaded(namespace, taskStatus().lastProblem());
        }
        return shard;
    }

    private void awaitSynced() {
        if (keySpaceUpdater.initialized.getCount() == 0 && shards.hasSynced() && peers.hasSynced()) {
            return;
        }
        try {
            if (!shards.awaitSynced(syncTimeout)
                    || !peers.awaitSynced(syncTimeout)
                    || !keySpaceUpdater.initialized.await(syncTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
                RegistryException cause = taskStatus().lastProblem();
                throw shardsNotLoaded(namespace, cause);
            }
        } catch (InterruptedException e) {
            throw Blocking.interrupted("the shards of " + namespace, e);
        }
    }

    /** Returns true if the routes may be out of date; see {@link Informer#isStale}. */
    public boolean isStale() {
        return shards.isStale() || peers.isStale();
    }

    /** Returns the router's status, which includes the watch of the peers that all routers of the client share. */
    @Override
    public TaskStatus taskStatus() {
        TaskStatus own = shards.taskStatus();
        TaskStatus shared = peers.status();
        return own.state() == TaskStatus.State.RUNNING && shared.hasProblem()
                ? new TaskStatus(own.kind(), own.name(), shared.state(), shared.since(), shared.lastProblem())
                : own;
    }

    /** Returns true if the router was closed or has stopped. */
    boolean hasEnded() {
        TaskStatus.State state = shards.taskStatus().state();
        return state == TaskStatus.State.CLOSED || state == TaskStatus.State.STOPPED;
    }

    /** Closes the router; the client creates a new one on the next use. */
    @Override
    public void close() {
        shards.close();
    }

    /** Maintains the shard ids for hashing. Only the informer writes it. */
    private static final class KeySpaceUpdater implements InformerHandler<Shard> {
        private final Set<String> initialIds = new HashSet<>();
        private final CountDownLatch initialized = new CountDownLatch(1);
        private volatile KeySpace keySpace = KeySpace.EMPTY;

        @Override
        public void added(String name, Shard record) {
            if (initialized.getCount() > 0) {
                initialIds.add(record.getShardId());
            } else {
                keySpace = keySpace.withShard(record.getShardId());
            }
        }

        @Override
        public void deleted(String name, Shard before) {
            keySpace = keySpace.withoutShard(before.getShardId());
        }

        /** Builds the initial key space in one step, because adding ids one by one is quadratic. */
        @Override
        public void synced(long revision) {
            if (initialized.getCount() > 0) {
                keySpace = KeySpace.of(initialIds);
                initialIds.clear();
                initialized.countDown();
            }
        }
    }

    private static RegistryException noShards(String namespace) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "namespace " + namespace + " has no shards",
                "Check the namespace, or create its shards: omnirelay mesh shards create " + namespace + " --count 64");
    }

    private static RegistryException shardsNotLoaded(String namespace, @Nullable RegistryException cause) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "timed out while loading the shards of namespace " + namespace
                        + (cause == null ? "" : ": " + cause.detail().getMessage()),
                CallErrors.CHECK_QUORUM);
    }
}
