package io.meshkit.server.quorum.proposals;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.telemetry.CallTrace;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The linearizable read barrier (ReadIndex, Raft thesis §6.4). Once {@link #confirm} returns, this node's state
 * reflects every mutation that was acknowledged anywhere before the call.
 *
 * <p>The leader confirms its term with a majority. A follower asks the leader for the read index, in rounds that
 * concurrent reads share, and waits until it has applied that index. Thread-safe.
 */
public final class ReadBarrier {
    private final Replica replica;
    private final MemberCalls calls;
    private final LeaderRetry retry;
    private final AtomicReference<@Nullable Confirmed> latestBarrier = new AtomicReference<>();
    private final AtomicReference<@Nullable ReadRounds> rounds = new AtomicReference<>();
    private final AtomicLong roundsStarted = new AtomicLong();

    /**
     * A completed barrier.
     *
     * @param logIndex the read index, which this node has applied
     * @param startedNanos when it began, by {@link System#nanoTime}; mutations acknowledged earlier are visible
     */
    public record Confirmed(long logIndex, long startedNanos) {}

    public ReadBarrier(Replica replica, MemberCalls calls, LeaderRetry retry) {
        this.replica = replica;
        this.calls = calls;
        this.retry = retry;
    }

    /**
     * Blocks until this node has applied the current read index.
     *
     * @throws io.meshkit.api.RegistryException NO_LEADER, NO_QUORUM, LEADERSHIP_LOST or DEADLINE_EXCEEDED
     */
    public Confirmed confirm(Deadline deadline) {
        return CallTrace.current().step("read barrier", () -> awaitReadIndex(deadline));
    }

    private Confirmed awaitReadIndex(Deadline deadline) {
        return retry.run(deadline, attempt -> {
            long startedNanos = System.nanoTime();
            long index = attempt.await(indexFrom(attempt.leader(), deadline));
            Waits.await(replica.awaitApplied(index, deadline.remainingMs()), deadline);
            return latestBarrier.accumulateAndGet(new Confirmed(index, startedNanos), ReadBarrier::later);
        });
    }

    public boolean knowsLeader() {
        return replica.leader().isPresent();
    }

    /** Returns the completed barrier that began most recently, if any. */
    public Optional<Confirmed> latestConfirmed() {
        return Optional.ofNullable(latestBarrier.get());
    }

    /** Returns the number of read-index requests that this node has sent as a follower. */
    public long followerRounds() {
        return roundsStarted.get();
    }

    private static Confirmed later(@Nullable Confirmed first, @Nullable Confirmed second) {
        if (first == null || second == null) {
            return Objects.requireNonNull(first == null ? second : first);
        }
        return second.startedNanos() - first.startedNanos() > 0 ? second : first;
    }

    private CompletableFuture<Long> indexFrom(NodeId leader, Deadline deadline) {
        if (leader.equals(replica.self())) {
            return replica.readIndex(deadline.remainingMs());
        }
        // A pending round with a former leader may hang until it times out, so each leader gets its own ReadRounds.
        ReadRounds currentRounds = rounds.updateAndGet(existingRounds ->
                existingRounds != null && existingRounds.leader().equals(leader)
                        ? existingRounds
                        : new ReadRounds(leader, calls, replica::currentTerm, roundsStarted));
        // join() does not block. It returns a future of the read index from a round that starts after this call.
        return Objects.requireNonNull(currentRounds).join();
    }
}
