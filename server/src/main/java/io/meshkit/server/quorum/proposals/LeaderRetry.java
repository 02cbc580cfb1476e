package io.meshkit.server.quorum.proposals;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.ErrorDetail.Applied;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Runs a call against the Raft leader, and retries it across elections: it waits for a leader to be known, and tries
 * again if that leader is lost.
 *
 * <p>Retrying is safe because reads change nothing, and a mutation keeps its request id, so it is applied at most once.
 * Once an attempt may have been appended, a later failure is never reported as "not applied". Thread-safe.
 */
public final class LeaderRetry {
    /** The pause before the same leader is tried again after the connection was lost. */
    private static final long PAUSE_MS = 50;

    private final Replica replica;
    private final LeaderEvents events;
    private final LongSupplier leaderWaitMs;
    private volatile Runnable precondition = () -> {};

    /** @param leaderWaitMs how long to keep trying while there is no leader or it cannot be reached */
    public LeaderRetry(Replica replica, LeaderEvents events, LongSupplier leaderWaitMs) {
        this.replica = replica;
        this.events = events;
        this.leaderWaitMs = leaderWaitMs;
    }

    /** Sets a check that runs before each call, and throws to reject it. */
    public void setPrecondition(Runnable check) {
        precondition = check;
    }

    /** The call to try at the leader. */
    @FunctionalInterface
    public interface Call<T> {
        T execute(Attempt attempt);
    }

    /**
     * One attempt at the call.
     *
     * @param term the term in which {@code leader} is believed to lead
     */
    public record Attempt(NodeId leader, long term, LeaderEvents events, Deadline deadline) {
        /**
         * Waits for the leader's response, but gives up when the leader changes.
         *
         * @throws RegistryException if the call fails; LEADERSHIP_LOST if the leader changed first
         */
        public <T> T await(CompletableFuture<T> response) {
            CompletableFuture<T> result = response.copy();
            Runnable giveUp = () -> result.completeExceptionally(RegistryException.of(
                    ErrorCode.LEADERSHIP_LOST,
                    "the leader changed while the request was in progress",
                    Waits.RETRY_HINT));
            try (LeaderEvents.Registration registration = events.onChange(giveUp)) {
                if (!events.leader().equals(Optional.of(leader))) {
                    giveUp.run();
                }
                return Waits.await(result, deadline);
            }
        }
    }

    /**
     * Runs the call with retries.
     *
     * @throws RegistryException the error of the latest attempt whose outcome is unknown, if any; otherwise the last
     *     attempt's error, or NO_LEADER
     */
    public <T> T run(Deadline deadline, Call<T> call) {
        precondition.run();
        Deadline leaderDeadline = null;
        RegistryException ambiguousFailure = null;
        while (true) {
            long term = replica.currentTerm();
            Optional<NodeId> leader = replica.leader();
            RegistryException failure;
            if (leader.isPresent()) {
                try {
                    return call.execute(new Attempt(leader.get(), term, events, deadline));
                } catch (RegistryException e) {
                    if (!mayRetry(e)) {
                        // Even if this attempt was not applied, an earlier one may have been.
                        throw ambiguousFailure == null ? e : ambiguousFailure;
                    }
                    failure = e;
                }
            } else {
                failure = new RegistryException(RegistryException.detail(
                                ErrorCode.NO_LEADER,
                                "no leader is known",
                                "Check that a majority of the members are running and can reach each other: omnirelay"
                                        + " quorum status")
                        .setRetryDelay(RegistryException.millis(500))
                        .build());
            }
            if (failure.detail().getApplied() == Applied.APPLIED_UNKNOWN) {
                ambiguousFailure = failure;
            }
            // The wait for a leader starts at the first failure, and ends at the call's deadline at the latest.
            leaderDeadline = leaderDeadline == null ? deadline.cappedAtMs(leaderWaitMs.getAsLong()) : leaderDeadline;
            if (leaderDeadline.passed()) {
                throw ambiguousFailure == null ? failure : ambiguousFailure;
            }
            awaitChange(leader, leaderDeadline);
        }
    }

    /**
     * Waits for the leader to change. If a leader was tried, waits at most {@code PAUSE_MS}, so that it is tried again.
     */
    private void awaitChange(Optional<NodeId> triedLeader, Deadline leaderDeadline) {
        CompletableFuture<Void> leaderChange = new CompletableFuture<>();
        try (LeaderEvents.Registration registration = events.onChange(() -> leaderChange.complete(null))) {
            if (events.leader().equals(triedLeader)) {
                long ms = leaderDeadline.remainingMs();
                awaitEvent(leaderChange, triedLeader.isPresent() ? Math.min(PAUSE_MS, ms) : ms);
            }
        }
    }

    private static boolean mayRetry(RegistryException e) {
        ErrorCode code = e.code();
        return code == ErrorCode.NO_LEADER || code == ErrorCode.NO_QUORUM || code == ErrorCode.LEADERSHIP_LOST;
    }

    /** Waits for the event, and returns false on a timeout or an interrupt. */
    private static boolean awaitEvent(CompletableFuture<?> event, long ms) {
        try {
            event.get(Math.max(1, ms), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | CancellationException e) {
            return true; // The caller checks the current leader in any case.
        }
    }
}
