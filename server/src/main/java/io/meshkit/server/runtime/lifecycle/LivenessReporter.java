package io.meshkit.server.runtime.lifecycle;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A background thread that reports the node's health to a {@link ServerHook}, such as systemd's watchdog. After
 * start-up, it polls until the node is ready and reports that. It also checks every second that the node is making
 * progress, and reports it as alive or stuck.
 */
public final class LivenessReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LivenessReporter.class);
    private static final long HEARTBEAT_INTERVAL_MS = 1_000;

    /** How often readiness is polled until the node is ready. */
    private static final long READY_POLL_MS = 20;

    private final MonitoredNode node;
    private final ServerHook hook;
    private final AtomicReference<@Nullable StartSequence> startAwaitingReadiness = new AtomicReference<>();
    private final Thread thread = Thread.ofPlatform().name("pulse").daemon().unstarted(this::run);
    private volatile boolean closed;

    /** The node to check. Both methods may block. */
    public interface MonitoredNode {
        /** Returns true if the node can serve linearizable reads. */
        boolean isReady();

        /**
         * Checks that the node is working.
         *
         * @throws RuntimeException if it cannot read its own state, or makes no progress
         */
        void requireAlive();
    }

    public LivenessReporter(MonitoredNode node, ServerHook hook) {
        this.node = node;
        this.hook = hook;
    }

    /**
     * Must be called after each start or restart of the node. Calls {@code startSequence.ready()} once the node is
     * ready.
     */
    public void onNodeStarted(StartSequence startSequence) {
        startAwaitingReadiness.set(startSequence);
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    private void run() {
        long intervalNanos = TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_INTERVAL_MS);
        long lastHeartbeatNanos = System.nanoTime() - intervalNanos;
        boolean alive = true;
        while (!closed) {
            try {
                if (startAwaitingReadiness.get() != null && node.isReady()) {
                    StartSequence startSequence = startAwaitingReadiness.getAndSet(null);
                    if (startSequence != null) {
                        startSequence.ready();
                    }
                }
                if (System.nanoTime() - lastHeartbeatNanos >= intervalNanos) {
                    lastHeartbeatNanos = System.nanoTime();
                    node.requireAlive();
                    alive = true;
                    hook.alive();
                }
            } catch (RuntimeException e) {
                if (closed) {
                    return;
                }
                hook.stuck(String.valueOf(e.getMessage()));
                if (alive) {
                    alive = false;
                    LOG.error(
                            "This node failed its liveness check and has stopped notifying the service"
                                    + " manager's watchdog, which may restart it. Check its disk, and restart"
                                    + " it yourself if it does not recover",
                            e);
                }
            }
            try {
                Thread.sleep(startAwaitingReadiness.get() == null ? HEARTBEAT_INTERVAL_MS : READY_POLL_MS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
