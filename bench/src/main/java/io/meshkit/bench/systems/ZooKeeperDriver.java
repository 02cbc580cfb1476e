package io.meshkit.bench.systems;

import io.meshkit.api.internal.FutureFailures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Runs the benchmark's operations against ZooKeeper, using its asynchronous client. Its watch notifications carry only
 * the key, while those of the other benchmarked systems include the value. Each future completes with the number of
 * retries, which is always 0.
 */
final class ZooKeeperDriver implements Driver {
    private static final int SESSION_TIMEOUT_MS = 6_000;
    private static final String PARENT = "/bench";
    private static final int ANY_VERSION = -1;

    private final String connectString;
    private final ZooKeeper client;
    private final Dataset dataset;
    private final Supplier<String> leader;

    /** Connects to the nodes in the connect string, a comma-separated list of host:port addresses. */
    ZooKeeperDriver(String connectString, Dataset dataset, Supplier<String> leader) throws IOException {
        this.connectString = connectString;
        this.client = open(connectString, event -> {});
        this.dataset = dataset;
        this.leader = leader;
    }

    private static ZooKeeper open(String connectString, Watcher watcher) throws IOException {
        return new ZooKeeper(connectString, SESSION_TIMEOUT_MS, watcher);
    }

    @Override
    public int keys() {
        return dataset.keys();
    }

    /** Creates or overwrites a key. Its value is derived from {@code stamp}, a number unique to this write. */
    @Override
    public CompletableFuture<Integer> put(int key, long stamp) {
        byte[] value = dataset.value(stamp).getBytes(StandardCharsets.US_ASCII);
        return setData(path(key), value).exceptionallyCompose(failure -> {
            if (codeOf(failure) != KeeperException.Code.NONODE) {
                return CompletableFuture.failedFuture(failure);
            }
            // Create the parent too. It does not matter if either already exists.
            return create(PARENT, new byte[0])
                    .thenCompose(result -> create(path(key), value))
                    .thenCompose(created -> created ? CompletableFuture.completedFuture(0) : setData(path(key), value));
        });
    }

    private CompletableFuture<Integer> setData(String path, byte[] value) {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        client.setData(
                path, value, ANY_VERSION, (code, znodePath, context, stat) -> complete(result, code, znodePath), null);
        return result;
    }

    /** Creates a znode. The future completes with false if it already existed. */
    private CompletableFuture<Boolean> create(String path, byte[] value) {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        client.create(
                path,
                value,
                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT,
                (code, znodePath, context, name) -> complete(result, code, znodePath),
                null);
        return result.handle((retries, failure) -> {
            if (failure != null && codeOf(failure) != KeeperException.Code.NODEEXISTS) {
                throw new CompletionException(failure);
            }
            return failure == null;
        });
    }

    @Override
    public CompletableFuture<Integer> delete(int key) {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        client.delete(path(key), ANY_VERSION, (code, znodePath, context) -> complete(result, code, znodePath), null);
        return result;
    }

    /**
     * Sends a sync, which makes the server catch up with the leader, and then the read. The read need not wait for the
     * sync's response, because a session's requests are processed in order.
     */
    @Override
    public CompletableFuture<Integer> readLinearizable(int key) {
        CompletableFuture<Integer> synced = new CompletableFuture<>();
        client.sync(path(key), (code, znodePath, context) -> complete(synced, code, znodePath), null);
        return synced.thenCombine(readLocal(key), (sync, read) -> 0);
    }

    @Override
    public CompletableFuture<Integer> readLocal(int key) {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        client.getData(
                path(key), false, (code, znodePath, context, data, stat) -> complete(result, code, znodePath), null);
        return result;
    }

    @Override
    public boolean supportsList() {
        return false;
    }

    @Override
    public CompletableFuture<Integer> list() {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("ZooKeeper lists names without values, and has no pages"));
    }

    /** Opens a separate session, because ZooKeeper merges identical watches within a session. */
    @Override
    public CompletableFuture<AutoCloseable> watch(IntConsumer onKey) {
        ZooKeeper session;
        try {
            session = open(connectString, event -> {});
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Integer> watchAdded = new CompletableFuture<>();
        session.addWatch(
                PARENT,
                event -> onWatchEvent(event, onKey),
                AddWatchMode.PERSISTENT_RECURSIVE,
                (code, znodePath, context) -> complete(watchAdded, code, znodePath),
                null);
        return watchAdded.thenApply(result -> session);
    }

    private void onWatchEvent(WatchedEvent event, IntConsumer onKey) {
        String path = event.getPath();
        if (event.getType() != Watcher.Event.EventType.None && path != null && path.length() > PARENT.length()) {
            onKey.accept(dataset.keyOf(path.substring(PARENT.length() + 1)));
        }
    }

    @Override
    public String leader() {
        return leader.get();
    }

    @Override
    public boolean isMissing(Throwable failure) {
        return codeOf(failure) == KeeperException.Code.NONODE;
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String path(int key) {
        return PARENT + "/" + dataset.shardId(key);
    }

    private static void complete(CompletableFuture<Integer> result, int code, String path) {
        if (code == KeeperException.Code.OK.intValue()) {
            result.complete(0);
        } else {
            result.completeExceptionally(KeeperException.create(KeeperException.Code.get(code), path));
        }
    }

    private static KeeperException.Code codeOf(Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        return cause instanceof KeeperException keeperException
                ? keeperException.code()
                : KeeperException.Code.SYSTEMERROR;
    }
}
