package io.meshkit.server.verbs.status;

import io.grpc.Context;
import io.meshkit.api.ErrorCode;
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

    /** How long a call waits for a starting node that knows the leader, and may be about to catch up. */
    private static final long STARTING_WAIT_MS = 200;

    private final Barrier barrier;
    private final BooleanSupplier begun;
    private volatile boolean draining;

    /** @param begun whether the state has what every new registry is given first */
    public Readiness(Barrier barrier, BooleanSupplier begun) {
        this.begun = begun;
        this.barrier = barrier;
    }

    /** From now on the node is not ready, and refuses the calls that need the quorum. */
    public void drain() {
        draining = true;
    }

    /** Whether the node has caught up with the quorum once since it started, and has not begun to stop. */
    public boolean acceptsCalls() {
        if (!draining && barrier.newest().isEmpty() && barrier.knowsLeader()) {
            passes(STARTING_WAIT_MS);
        }
        return !draining && barrier.newest().isPresent();
    }

    /** @throws RegistryException NO_LEADER or NO_QUORUM unless the node {@linkplain #acceptsCalls accepts calls} */
    public void requireAccepting() {
        if (acceptsCalls()) {
            return;
        }
        if (draining) {
            throw refusal(ErrorCode.NO_QUORUM, "this node is stopping");
        }
        if (barrier.knowsLeader()) {
            throw refusal(ErrorCode.NO_QUORUM, "this node is starting, and has not caught up with the quorum yet");
        }
        throw refusal(ErrorCode.NO_LEADER, "no leader is known: this node has not reached one since it started");
    }

    private static RegistryException refusal(ErrorCode code, String message) {
        return RegistryException.of(
                code,
                message,
                "use another node; a majority of the members must run and reach each other; see: omnirelay quorum status");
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
        return passedRecently() || (passes(Math.min(WAIT_MS, asker.remainingMs() / 2)) && !draining);
    }

    private boolean passes(long waitMs) {
        try {
            // Not in the caller's context: a cancelled call says nothing about this node.
            Context.ROOT
                    .wrap(() -> {
                        barrier.confirm(Deadline.inMs(waitMs));
                    })
                    .run();
            return true;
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
