package io.meshkit.server;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.identity.LostData;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.quorum.damage.MemberData;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.lifecycle.LivenessReporter;
import io.meshkit.server.runtime.lifecycle.ServerHook;
import io.meshkit.server.runtime.lifecycle.StartSequence;
import io.meshkit.storage.CorruptionException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link RegistryNode} of this process, and restarts it within the process after a recoverable failure. The
 * data on disk is intact in that case, so a restart repairs the in-memory state. Restarts are limited to a few per
 * hour, after which an operator must intervene.
 *
 * <p>If the data is corrupted, the node is first quarantined: it stops serving but keeps voting until the other members
 * have a majority without it. It then discards its data, restarts, and copies the data from the other members.
 * Thread-safe.
 */
final class NodeSupervisor implements AutoCloseable, LivenessReporter.MonitoredNode {
    /** After this many restarts within an hour, the supervisor only logs an error. */
    static final int RESTARTS_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(NodeSupervisor.class);
    private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1);

    /** The timeout for closing a node, so that a stuck component cannot block the restart forever. */
    private static final long CLOSE_SECONDS = 60;

    /** How long a corrupted node may take to finish its start, so that it can keep voting. */
    private static final long START_SECONDS = 20;

    private final ReloadableConfig liveConfig;
    private final Reloader reloader;
    private final String version;
    private final NodeClock clock;
    private final ServerHook hook;
    private final FatalHandler processFatalHandler;
    private final LivenessReporter livenessReporter;
    private final Deque<Long> restarts = new ArrayDeque<>();
    private CompletableFuture<RegistryNode> node = new CompletableFuture<>();
    /** The thread that is replacing the node, if any. */
    private @Nullable Thread restarter;

    private boolean closed;

    private NodeSupervisor(
            ReloadableConfig liveConfig,
            Reloader reloader,
            String version,
            NodeClock clock,
            ServerHook hook,
            FatalHandler processFatalHandler) {
        this.liveConfig = liveConfig;
        this.reloader = reloader;
        this.version = version;
        // Shared by all restarts, so that the results of checking the system clock survive them.
        this.clock = CheckedClock.of(clock);
        this.hook = hook;
        this.processFatalHandler = processFatalHandler;
        this.livenessReporter = new LivenessReporter(this, hook);
    }

    /**
     * Starts a supervised node; see {@link RegistryNode#start}.
     *
     * @param processFatalHandler terminates the process when a restart cannot help
     */
    static NodeSupervisor start(
            ReloadableConfig liveConfig,
            Reloader reloader,
            String version,
            NodeClock clock,
            StartSequence startSequence,
            ServerHook hook,
            FatalHandler processFatalHandler)
            throws ConfigException, StartupException {
        NodeSupervisor supervisor = new NodeSupervisor(liveConfig, reloader, version, clock, hook, processFatalHandler);
        supervisor.startNode(startSequence, Optional.empty());
        return supervisor;
    }

    /**
     * Starts a node. Must not be called with the lock held, because a rejoining member waits for the others.
     *
     * @param damage if present, the node discards its data
     */
    private void startNode(StartSequence startSequence, Optional<CorruptionException> damage)
            throws ConfigException, StartupException {
        NodeFailureHandler failureHandler = new NodeFailureHandler();
        RegistryNode startedNode;
        try {
            startedNode =
                    RegistryNode.start(liveConfig, reloader, version, clock, startSequence, failureHandler, damage);
        } catch (StartupException | RuntimeException e) {
            Optional<CorruptionException> corruption =
                    CorruptionException.findIn(e).or(failureHandler::damage);
            if (corruption.isEmpty() || damage.isPresent()) {
                throw e;
            }
            // The start failed on corrupted data. Logs this, and starts once more without the data.
            failureHandler.corrupted(corruption.get());
            startNode(new StartSequence(System::nanoTime, hook), corruption);
            return;
        }
        synchronized (this) {
            if (!closed) {
                node.complete(startedNode);
                livenessReporter.onNodeStarted(startSequence);
                if (Thread.currentThread().equals(restarter)) {
                    restarter = null;
                }
                failureHandler.started(startedNode);
                return;
            }
        }
        startedNode.close();
    }

    /** Runs the task on a thread of its own, unless the node is being replaced or closed already. */
    private synchronized void startRestartThread(Runnable task) {
        if (restarter == null && !closed) {
            restarter = Thread.ofPlatform().name("restart").daemon(false).start(task);
        }
    }

    /** Receives the failures of one node, from its start until it is closed. */
    private final class NodeFailureHandler implements FatalHandler {
        /** Completes when the quarantine of a corrupted node is over. */
        private final CompletableFuture<Void> quarantineEnded = new CompletableFuture<>();

        /** Completes with true if the node is being quarantined. */
        private final CompletableFuture<Boolean> quarantineStarted = new CompletableFuture<>();

        // Guarded by the supervisor.
        private @Nullable RegistryNode runningNode;
        private @Nullable CorruptionException damage;
        private boolean isRestartPending;

        Optional<CorruptionException> damage() {
            synchronized (NodeSupervisor.this) {
                return Optional.ofNullable(damage);
            }
        }

        void started(RegistryNode startedNode) {
            runningNode = startedNode;
            repairIfDamaged();
            if (isRestartPending) {
                restartOnPurpose();
            }
        }

        @Override
        public void corrupted(CorruptionException corruption) {
            synchronized (NodeSupervisor.this) {
                if (damage != null) {
                    return;
                }
                if (!LostData.mayBeRepairedByRestart(corruption) || runningNode == null) {
                    damage = corruption;
                    LOG.error(
                            "CORRUPTION: {}. This node stops serving clients, and will try to repair"
                                    + " itself from the other members. Check its disk",
                            corruption.getMessage());
                    repairIfDamaged();
                    return;
                }
            }
            // Closing flushes the store. The next start repairs what it can, and detects any other damage again.
            restart("CORRUPTION: " + corruption.getMessage());
        }

        private void repairIfDamaged() {
            RegistryNode damagedNode = runningNode;
            CorruptionException corruption = damage;
            // If a restart is already in progress, the new node will detect the damage again.
            if (damagedNode != null && corruption != null && restarter == null && !closed && isCurrent(damagedNode)) {
                quarantineStarted.complete(true);
                startRestartThread(() -> repair(damagedNode, corruption));
            }
        }

        private void repair(RegistryNode damagedNode, CorruptionException corruption) {
            try {
                // Makes the node verify its checksums soon after its next start, so that a restart cannot hide the
                // damage.
                MemberData.forgetLastScrub(liveConfig.get().dataDirectory());
                if (!quarantineEnded.isDone()) {
                    damagedNode.quarantine(corruption);
                }
            } catch (InterruptedException e) {
                // The supervisor is closing the node.
                return;
            } catch (RuntimeException e) {
                LOG.warn(
                        "This corrupted node is restarting for repair now, because an error ended its wait for"
                                + " the other members to form a majority without it. If they have none, the quorum"
                                + " is unavailable. To check, run:"
                                + " omnirelay quorum status",
                        e);
            } finally {
                quarantineEnded.complete(null);
            }
            restartNode(Optional.of(corruption));
        }

        @Override
        public void fatal(String message, Throwable cause) {
            Optional<CorruptionException> corruption = CorruptionException.findIn(cause);
            if (corruption.isPresent()) {
                corrupted(corruption.get());
                // A node that is still starting is quarantined only once it has started. The wait has a timeout,
                // because a start that fails waits for this thread, which would deadlock.
                if (!quarantineStarted
                        .completeOnTimeout(false, START_SECONDS, TimeUnit.SECONDS)
                        .join()) {
                    quarantineEnded.complete(null);
                }
                // Blocks the caller, the Raft apply thread, until the quarantine ends. If that thread threw, Ratis
                // would stop; while it is only blocked, the node keeps voting.
                quarantineEnded.join();
            } else if (quarantineEnded.isDone()) {
                LOG.warn("Ignoring a failure while the corrupted node shuts down: {}: {}", message, cause.toString());
            } else {
                processFatalHandler.fatal(message, cause);
            }
        }

        @Override
        public void removed(NodeId self) {
            processFatalHandler.removed(self);
        }

        /** Restarts the node without counting against the hourly limit. A node that is starting finishes that first. */
        @Override
        public void restartOnPurpose() {
            synchronized (NodeSupervisor.this) {
                isRestartPending = runningNode == null;
                if (!isRestartPending) {
                    startRestartThread(() -> restartNode(Optional.empty()));
                }
            }
        }

        @Override
        public void restart(String reason) {
            synchronized (NodeSupervisor.this) {
                if (isRestartPending || (restarter != null && runningNode != null) || closed) {
                    return;
                }
                if (tryRecordRestart(System.nanoTime())) {
                    LOG.warn(
                            "This node is restarting itself: {}. It serves no clients until it is ready"
                                    + " again; no action is needed unless this repeats",
                            reason);
                    restartOnPurpose();
                    return;
                }
            }
            LOG.error(
                    "This node has stopped trying to repair itself: {}. Restarting it {} times within an hour has not"
                            + " helped. If omnirelay quorum status shows a majority that is ready without it, stop it,"
                            + " move"
                            + " its data directory {} aside and start it: it then copies their data. Otherwise keep the"
                            + " directory,"
                            + " and check the disk and the network",
                    reason,
                    RESTARTS_MAX,
                    liveConfig.get().dataDirectory());
        }
    }

    /** Records a restart and returns true, unless the hourly limit has been reached. */
    private boolean tryRecordRestart(long nowNanos) {
        while (!restarts.isEmpty() && nowNanos - restarts.peekFirst() > PERIOD_NANOS) {
            restarts.removeFirst();
        }
        return restarts.size() < RESTARTS_MAX && restarts.add(nowNanos);
    }

    private void restartNode(Optional<CorruptionException> damage) {
        try {
            RegistryNode oldNode = current().join();
            synchronized (this) {
                if (closed) {
                    return;
                }
                node = new CompletableFuture<>();
            }
            CompletableFuture.runAsync(oldNode::close, Thread::startVirtualThread)
                    .get(CLOSE_SECONDS, TimeUnit.SECONDS);
            startNode(new StartSequence(System::nanoTime, hook), damage);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException e) {
            if (!isClosed()) {
                processFatalHandler.fatal(
                        "the node failed to restart itself, because its shutdown did not finish within " + CLOSE_SECONDS
                                + " s; start the process again",
                        e);
            }
        } catch (ConfigException | StartupException | ExecutionException | RuntimeException e) {
            if (e instanceof StartupException refusal && refusal.exitStatus() == FatalHandler.REMOVED_STATUS) {
                processFatalHandler.removed(new NodeId(liveConfig.get().node()));
            } else if (!isClosed()) {
                processFatalHandler.fatal("the node failed to restart itself", e);
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized boolean isCurrent(RegistryNode candidate) {
        return node.isDone() && candidate.equals(node.join());
    }

    private synchronized CompletableFuture<RegistryNode> current() {
        return node;
    }

    /** Returns the node's metrics, or empty while it restarts. */
    Optional<MetricRegistry> metrics() {
        return Optional.ofNullable(current().getNow(null)).map(RegistryNode::metrics);
    }

    @Override
    public boolean isReady() {
        CompletableFuture<RegistryNode> nodeFuture = current();
        return nodeFuture.isDone() && nodeFuture.join().isReady();
    }

    /** Throws if the node fails its liveness check. A restarting node passes, because a restart has a timeout. */
    @Override
    public void requireAlive() {
        CompletableFuture<RegistryNode> nodeFuture = current();
        if (nodeFuture.isDone()) {
            nodeFuture.join().requireAlive();
        }
    }

    @Override
    public void close() {
        livenessReporter.close();
        CompletableFuture<RegistryNode> lastNode;
        synchronized (this) {
            closed = true;
            lastNode = node;
            if (restarter != null) {
                restarter.interrupt();
            }
        }
        if (lastNode.isDone()) {
            lastNode.join().close();
        }
    }
}
