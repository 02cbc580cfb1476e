package io.meshkit.server;

import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.StartupException;
import io.meshkit.server.clock.CheckedClock;
import io.meshkit.server.clock.NodeClock;
import io.meshkit.server.config.ConfigException;
import io.meshkit.server.lifecycle.LivenessReporter;
import io.meshkit.server.lifecycle.ServerHook;
import io.meshkit.server.lifecycle.StartSequence;
import io.meshkit.server.reload.LiveConfig;
import io.meshkit.server.reload.Reloader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node of this process. It may close and start again without the process ending: the data on disk is intact, so a
 * restart repairs what went wrong in memory. This happens only a few times an hour; after that an operator must
 * intervene.
 *
 * <p>Thread: any number.
 */
final class NodeSupervisor implements AutoCloseable, LivenessReporter.Patient {
    /** After so many restarts within an hour, the node stays as it is and says so. */
    static final int RESTARTS_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(NodeSupervisor.class);
    private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1);

    /**
     * Enough for calls in flight, the log and the store on a busy machine; a part that is stuck must not keep the node
     * down.
     */
    private static final long CLOSE_SECONDS = 60;

    private final LiveConfig live;
    private final Reloader reloader;
    private final String version;
    private final NodeClock clock;
    private final ServerHook hook;
    private final FatalHandler halt;
    private final LivenessReporter livenessReporter;
    private final Deque<Long> restarts = new ArrayDeque<>();
    private CompletableFuture<RegistryNode> node = new CompletableFuture<>();
    private boolean isRestarting;
    private boolean closed;

    private NodeSupervisor(
            LiveConfig live, Reloader reloader, String version, NodeClock clock, ServerHook hook, FatalHandler halt) {
        this.live = live;
        this.reloader = reloader;
        this.version = version;
        // A restart within the process keeps what is known about the system clock.
        this.clock = CheckedClock.of(clock);
        this.hook = hook;
        this.halt = halt;
        this.livenessReporter = new LivenessReporter(this, hook);
    }

    /**
     * Like {@link RegistryNode#start}.
     *
     * @param halt ends the node when a restart cannot help
     */
    static NodeSupervisor start(
            LiveConfig live,
            Reloader reloader,
            String version,
            NodeClock clock,
            StartSequence start,
            ServerHook hook,
            FatalHandler halt)
            throws ConfigException, StartupException {
        NodeSupervisor lives = new NodeSupervisor(live, reloader, version, clock, hook, halt);
        lives.begin(start);
        return lives;
    }

    /** Not under the lock: a returning member waits for the others. */
    private void begin(StartSequence start) throws ConfigException, StartupException {
        RegistryNode started = RegistryNode.start(live, reloader, version, clock, start, new Fatal());
        synchronized (this) {
            if (!closed) {
                node.complete(started);
                livenessReporter.started(start);
                return;
            }
        }
        started.close();
    }

    private final class Fatal implements FatalHandler {
        @Override
        public void fatal(String message, Throwable cause) {
            halt.fatal(message, cause);
        }

        @Override
        public void removed(NodeId self) {
            halt.removed(self);
        }

        /** Leaves the restarts of this hour to real trouble. */
        @Override
        public void restartOnPurpose() {
            synchronized (NodeSupervisor.this) {
                if (!isRestarting && !closed) {
                    isRestarting = true;
                    Thread.ofPlatform().name("restart").daemon(false).start(NodeSupervisor.this::again);
                }
            }
        }

        @Override
        public void restart(String why) {
            boolean begins;
            synchronized (NodeSupervisor.this) {
                if (isRestarting || closed) {
                    return;
                }
                begins = mayRestart(System.nanoTime());
                isRestarting = begins;
            }
            if (begins) {
                LOG.warn("this node is restarting itself: {}", why);
                Thread.ofPlatform().name("restart").start(NodeSupervisor.this::again);
            } else {
                LOG.error(
                        "this node has stopped trying to repair itself: {}. Restarting it {} times within an hour has"
                                + " not helped. Stop it, empty its data directory {} and start it: it then rejoins the"
                                + " quorum and copies the data from the other members",
                        why,
                        RESTARTS_MAX,
                        live.get().dataDirectory());
            }
        }
    }

    /** At most {@link #RESTARTS_MAX} in any hour. */
    private boolean mayRestart(long nowNanos) {
        while (!restarts.isEmpty() && nowNanos - restarts.peekFirst() > PERIOD_NANOS) {
            restarts.removeFirst();
        }
        return restarts.size() < RESTARTS_MAX && restarts.add(nowNanos);
    }

    private void again() {
        try {
            // It may still be starting.
            RegistryNode former = node.get(CLOSE_SECONDS, TimeUnit.SECONDS);
            synchronized (this) {
                if (closed) {
                    return;
                }
                node = new CompletableFuture<>();
            }
            CompletableFuture.runAsync(former::close, Thread::startVirtualThread)
                    .get(CLOSE_SECONDS, TimeUnit.SECONDS);
            begin(new StartSequence(System::nanoTime, hook));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ConfigException | StartupException | ExecutionException | TimeoutException | RuntimeException e) {
            halt.fatal("the node cannot start again in this process", e);
        } finally {
            synchronized (this) {
                isRestarting = false;
            }
        }
    }

    private synchronized CompletableFuture<RegistryNode> current() {
        return node;
    }

    @Override
    public boolean isReady() {
        CompletableFuture<RegistryNode> now = current();
        return now.isDone() && now.join().isReady();
    }

    /** A node that is restarting itself lives: that takes a bounded time. */
    @Override
    public void requireAlive() {
        CompletableFuture<RegistryNode> now = current();
        if (now.isDone()) {
            now.join().requireAlive();
        }
    }

    @Override
    public void close() {
        livenessReporter.close();
        CompletableFuture<RegistryNode> last;
        synchronized (this) {
            closed = true;
            last = node;
        }
        if (last.isDone()) {
            last.join().close();
        }
    }
}
