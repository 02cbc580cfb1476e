package io.meshkit.server.leader.replication;

import io.meshkit.api.RegistryException;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.Command;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Pipelines the commands that replicate another region's changes into the local Raft log: they are proposed in order
 * without waiting for each, up to a limit on the bytes in flight. At the limit the caller blocks, which applies
 * backpressure to the other region's stream and bounds memory. Only one thread may propose.
 */
final class ProposalWindow {
    private static final int WINDOW_BYTES = 2 << 20;
    /** Each command counts as at least this size, so that the leader's queue keeps room for other clients. */
    private static final int COMMAND_BYTES_MIN = 2 << 10;

    /** Each record counts as at least this size, so that no log entry takes long to apply. */
    private static final int RECORD_BYTES_MIN = 1 << 10;

    private final LeaderLog log;
    private final Semaphore availableBytes = new Semaphore(WINDOW_BYTES);
    private final AtomicReference<@Nullable RegistryException> failure = new AtomicReference<>();

    ProposalWindow(LeaderLog log) {
        this.log = log;
    }

    /**
     * Proposes the command, and runs {@code onApplied} if it succeeds.
     *
     * @throws RegistryException if the command cannot be proposed, or an earlier one has failed
     */
    void propose(Command command, Runnable onApplied) throws InterruptedException {
        long records = (long) command.getReplicate().getRecordsCount()
                + command.getBackfill().getRecordsCount();
        int bytes = Math.clamp(
                Math.max(command.getSerializedSize(), records * RECORD_BYTES_MIN), COMMAND_BYTES_MIN, WINDOW_BYTES);
        throwIfFailed();
        // Rejects the command if the disk is nearly full.
        log.disk().check(command);
        availableBytes.acquire(bytes);
        var unused = log.replica()
                .propose(command, Replicator.PROPOSAL_TIMEOUT_MS)
                .whenComplete((outcome, thrown) -> {
                    if (thrown != null) {
                        failure.compareAndSet(null, Waits.asRegistryException(thrown));
                    } else if (outcome.hasRejection()) {
                        failure.compareAndSet(null, new RegistryException(outcome.getRejection()));
                    } else {
                        onApplied.run();
                    }
                    availableBytes.release(bytes);
                });
    }

    /** Waits for the outcome of every command. */
    void drain() throws InterruptedException {
        availableBytes.acquire(WINDOW_BYTES);
        availableBytes.release(WINDOW_BYTES);
    }

    /** Throws the first failure of any proposed command, if there was one. */
    void throwIfFailed() {
        RegistryException firstFailure = failure.get();
        if (firstFailure != null) {
            throw firstFailure;
        }
    }
}
