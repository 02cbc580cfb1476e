package io.meshkit.bench.systems;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * A simulated application instance for the fleet benchmark, which measures service discovery with thousands of clients.
 * This implementation is a ZooKeeper session. It registers as an ephemeral znode, and discovers a service by reading
 * and watching the children of the service's znode. Any request extends a session, so the keep-alive checks that the
 * instance's znode still exists.
 */
final class ZooKeeperInstance implements FleetInstance {
    private final String connectString;
    private @Nullable ZooKeeper session;
    private boolean closed;

    /** Creates an instance for the nodes in the connect string, a comma-separated list of host:port addresses. */
    ZooKeeperInstance(String connectString) {
        this.connectString = connectString;
    }

    /** Returns the session, replacing it if it has expired. */
    private synchronized ZooKeeper session() throws IOException {
        if (closed) {
            throw new IOException("the instance is closed");
        }
        if (session == null || !session.getState().isAlive()) {
            session = new ZooKeeper(connectString, (int) TTL.toMillis(), event -> {});
        }
        return session;
    }

    @Override
    public Lease register(String service, String id) throws IOException, InterruptedException {
        ZooKeeper zooKeeper = session();
        String path = "/" + service + "/" + id;
        try {
            byte[] endpoint = Dataset.endpointJson(service).getBytes(StandardCharsets.UTF_8);
            try {
                createIfAbsent(zooKeeper, path, endpoint, CreateMode.EPHEMERAL);
            } catch (KeeperException.NoNodeException e) {
                createIfAbsent(zooKeeper, "/" + service, new byte[0], CreateMode.PERSISTENT);
                createIfAbsent(zooKeeper, path, endpoint, CreateMode.EPHEMERAL);
            }
        } catch (KeeperException e) {
            throw new IOException(e);
        }
        return () -> {
            try {
                return zooKeeper.exists(path, false) != null;
            } catch (KeeperException.SessionExpiredException e) {
                return false;
            } catch (KeeperException e) {
                throw new IOException(e);
            }
        };
    }

    private static void createIfAbsent(ZooKeeper zooKeeper, String path, byte[] data, CreateMode mode)
            throws KeeperException, InterruptedException {
        try {
            zooKeeper.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
        } catch (KeeperException.NodeExistsException e) {
            // Another instance of the service, or an earlier attempt, has created it.
        }
    }

    /**
     * Watches the service, and blocks until the session expires. After a node fails, the ZooKeeper client restores the
     * watch by itself.
     */
    @Override
    public void watch(String service, Consumer<String> onChange) throws IOException, InterruptedException {
        String parent = "/" + service;
        CountDownLatch expired = new CountDownLatch(1);
        Watcher watcher = event -> {
            if (event.getState() == Watcher.Event.KeeperState.Expired) {
                expired.countDown();
            } else if (event.getPath() != null && event.getPath().startsWith(parent + "/")) {
                onChange.accept(event.getPath().substring(parent.length() + 1));
            }
        };
        ZooKeeper zooKeeper = session();
        try {
            zooKeeper.addWatch(parent, watcher, AddWatchMode.PERSISTENT_RECURSIVE);
            zooKeeper.getChildren(parent, false);
        } catch (KeeperException.NoNodeException e) {
            // No instance of the service has registered yet, and the watch will report the first.
        } catch (KeeperException e) {
            throw new IOException(e);
        }
        expired.await();
    }

    @Override
    public synchronized void close() {
        closed = true;
        try {
            if (session != null) {
                session.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
