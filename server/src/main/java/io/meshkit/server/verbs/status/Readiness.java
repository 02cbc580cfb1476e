package io.meshkit.server.verbs.status;

import io.grpc.Context;
import io.meshkit.api.RegistryException;
import io.meshkit.server.verbs.leader.Barrier;
import io.meshkit.server.verbs.waiting.Deadline;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Whether this node can serve linearizable reads. The only honest test is to pass a read barrier; one passed within the
 * last second counts. Thread: any number; may block for up to a second.
 */
public final class Readiness {
    private static final long WAIT_MS = 1_000;

    private final Barrier barrier;
    private final BooleanSupplier begun;
    private volatile boolean draining;

    /** @param begun whether the state has what every new registry is given first */
    public Readiness(Barrier barrier, BooleanSupplier begun) {
        this.begun = begun;
        this.barrier = barrier;
    }

    /** From now on the node is not ready, so that load balancers stop sending calls before it stops. */
    public void drain() {
        draining = true;
    }

    public boolean isReady() {
        return isReady(Deadline.inMs(WAIT_MS));
    }

    /**
     * Like {@link #isReady()}, for a caller with a deadline: takes at most half of the remaining time, so that there is
     * time to say that the node is not ready.
     */
    boolean isReady(Deadline asker) {
        if (draining || !begun.getAsBoolean()) {
            return false;
        }
        if (passedRecently()) {
            return true;
        }
        try {
            long waitMs = Math.min(WAIT_MS, asker.remainingMs() / 2);
            // Not in the caller's context: a cancelled call says nothing about this node.
            Context.ROOT
                    .wrap(() -> {
                        barrier.confirm(Deadline.inMs(waitMs));
                    })
                    .run();
            return !draining;
        } catch (RegistryException e) {
            return false;
        }
    }

    private boolean passedRecently() {
        return barrier.newest()
                .filter(c -> System.nanoTime() - c.startedNanos() < TimeUnit.MILLISECONDS.toNanos(WAIT_MS))
                .isPresent();
    }
}
