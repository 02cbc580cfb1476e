package io.meshkit.server.quorum.status;

import io.grpc.Context;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.raft.DiskStatus;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.disk.DiskReports;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.storage.CorruptionException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether this node is ready, that is, can serve linearizable reads. It tests that with a read barrier
 * (Raft's ReadIndex: confirm the leader's commit index and wait until it is applied here), unless one succeeded within
 * the last second. A node is also not ready while it is stopping, its data is corrupted, or its disk is failing.
 * Thread-safe; may block for up to a second.
 */
public final class Readiness {
    private static final long WAIT_MS = 1_000;

    /** How long a call waits for a starting node to catch up, if the node already has a leader. */
    private static final long STARTING_WAIT_MS = 200;

    private final Replica replica;
    private final ReadBarrier barrier;
    private final BooleanSupplier initialized;
    private volatile boolean draining;
    private volatile @Nullable String corruptionMessage;

    /**
     * Creates the check.
     *
     * @param initialized returns true once a new quorum's initial state has been written
     */
    public Readiness(Replica replica, ReadBarrier barrier, BooleanSupplier initialized) {
        this.replica = replica;
        this.initialized = initialized;
        this.barrier = barrier;
    }

    /** Marks the node as stopping: it is not ready, and rejects the calls that need the quorum. */
    public void drain() {
        draining = true;
    }

    /** Like {@link #drain}, but rejected calls report the corruption as the reason. */
    public void markCorrupted(CorruptionException damage) {
        corruptionMessage = replica.self() + " has stopped serving: " + damage.getMessage();
        drain();
    }

    /** Returns a description of the disk's problem, if that is why clients should use another node. */
    public Optional<String> diskProblem() {
        if (corruptionMessage != null) {
            return Optional.of(corruptionMessage);
        }
        DiskStatus disks = replica.diskStatus();
        return disks.unready()
                ? Optional.of(DiskReports.describe(replica.self(), disks.ownReport()))
                : Optional.empty();
    }

    /**
     * Returns true if the node has caught up with the quorum since it started, is not stopping, and does not have a
     * stalled disk while other members can serve.
     */
    public boolean acceptsCalls() {
        if (replica.diskStatus().refusesCalls()) {
            return false;
        }
        // No read barrier has succeeded since the start, so the node is not yet known to have caught up.
        if (!draining && barrier.latestConfirmed().isEmpty() && barrier.knowsLeader()) {
            tryReadBarrier(STARTING_WAIT_MS);
        }
        return !draining && barrier.latestConfirmed().isPresent();
    }

    /**
     * Rejects a call unless {@link #acceptsCalls} is true.
     *
     * @throws RegistryException NO_LEADER or NO_QUORUM
     */
    public void requireAccepting() {
        if (acceptsCalls()) {
            return;
        }
        Optional<String> problem = diskProblem();
        if (problem.isPresent()) {
            throw RegistryException.of(
                    ErrorCode.NO_QUORUM,
                    problem.get(),
                    (replica.membership().voters().size() > 1 ? "Use another node. " : "")
                            + "For details, run: omnirelay quorum status");
        }
        if (draining) {
            throw RegistryException.of(
                    ErrorCode.NO_QUORUM, "this node is stopping", "Use another node, or retry once it has restarted.");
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
                "Retry in a moment, or use another node. If this persists, check that a majority of the members"
                        + " are running and can reach each other: omnirelay quorum status");
    }

    /** Returns false while the node's disk fails, or the quorum is at a feature level that is not served. */
    public boolean isUsable() {
        return !replica.diskStatus().unready() && replica.featureLevel() >= FeatureLevel.OLDEST_SERVED;
    }

    public boolean isReady() {
        return isReady(Deadline.inMs(WAIT_MS));
    }

    /** Like {@link #isReady()}, but uses at most half of the remaining time, so that the caller can still respond. */
    boolean isReady(Deadline deadline) {
        if (draining || !isUsable() || !initialized.getAsBoolean()) {
            return false;
        }
        return passedBarrierRecently() || (tryReadBarrier(Math.min(WAIT_MS, deadline.remainingMs() / 2)) && !draining);
    }

    private boolean tryReadBarrier(long waitMs) {
        try {
            // Run outside the caller's gRPC context, so that a cancelled call does not make the node look unready.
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

    private boolean passedBarrierRecently() {
        return barrier.latestConfirmed()
                .filter(confirmation ->
                        System.nanoTime() - confirmation.startedNanos() < TimeUnit.MILLISECONDS.toNanos(WAIT_MS))
                .isPresent();
    }
}
