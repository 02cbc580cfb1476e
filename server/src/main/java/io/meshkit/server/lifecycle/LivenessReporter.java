package io.meshkit.server.lifecycle;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the hook, once startup has finished, that the node is alive, and when it has become ready. It asks the node
 * each time: a node that is stuck is not reported as alive. Thread: its own.
 */
public final class LivenessReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LivenessReporter.class);
    private static final long BEAT_MS = 1_000;

    /** How often an unready node is asked whether it is ready now. */
    private static final long LOOK_MS = 20;

    private final Patient patient;
    private final ServerHook hook;
    private final AtomicReference<@Nullable StartSequence> awaited = new AtomicReference<>();
    private final Thread thread = Thread.ofPlatform().name("pulse").daemon().unstarted(this::run);
    private volatile boolean closed;

    /** Who is asked. Both methods may block. */
    public interface Patient {
        /** Whether linearizable reads can be served. */
        boolean isReady();

        /** @throws RuntimeException if the node cannot read its own state, or makes no progress */
        void requireAlive();
    }

    public LivenessReporter(Patient patient, ServerHook hook) {
        this.patient = patient;
        this.hook = hook;
    }

    /** The node has started, for the first time or again: notifies the sequence when it is ready. */
    public void started(StartSequence start) {
        awaited.set(start);
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    private void run() {
        long beatNanos = TimeUnit.MILLISECONDS.toNanos(BEAT_MS);
        long beatenAt = System.nanoTime() - beatNanos;
        boolean alive = true;
        while (!closed) {
            try {
                if (awaited.get() != null && patient.isReady()) {
                    StartSequence start = awaited.getAndSet(null);
                    if (start != null) {
                        start.ready();
                    }
                }
                if (System.nanoTime() - beatenAt >= beatNanos) {
                    beatenAt = System.nanoTime();
                    patient.requireAlive();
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
                    LOG.error("this node is stuck, and does not notify the service manager's watchdog", e);
                }
            }
            try {
                Thread.sleep(awaited.get() == null ? BEAT_MS : LOOK_MS);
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
