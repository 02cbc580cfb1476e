package io.meshkit.server.verbs.leader;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.tracing.CallTrace;
import io.meshkit.server.verbs.waiting.Deadline;
import io.meshkit.server.verbs.waiting.Waits;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The read barrier, on any node: after it, the node's state shows every mutation that was acknowledged anywhere before
 * the barrier began.
 *
 * <p>The leader confirms its term with a majority. A follower asks the leader for the index, in rounds that its reads
 * share. Source: Raft thesis §6.4.
 *
 * <p>Thread: any number.
 */
public final class Barrier {
    private final Replica replica;
    private final LeaderCalls leaderCalls;
    private final LeaderRetry retry;
    private final AtomicReference<@Nullable Confirmed> newest = new AtomicReference<>();
    private final AtomicReference<@Nullable ReadRounds> rounds = new AtomicReference<>();
    private final AtomicLong roundsStarted = new AtomicLong();

    /**
     * A barrier that this node has passed.
     *
     * @param logIndex     applied by this node
     * @param startedNanos by {@link System#nanoTime}; mutations acknowledged before that are visible
     */
    public record Confirmed(long logIndex, long startedNanos) {}

    public Barrier(Replica replica, LeaderCalls leaderCalls, LeaderRetry retry) {
        this.replica = replica;
        this.leaderCalls = leaderCalls;
        this.retry = retry;
    }

    /**
     * Passes a barrier that begins now.
     *
     * @throws io.meshkit.api.RegistryException NO_LEADER, NO_QUORUM, LEADERSHIP_LOST, DEADLINE_EXCEEDED
     */
    public Confirmed confirm(Deadline deadline) {
        return CallTrace.current().step("read barrier", () -> pass(deadline));
    }

    private Confirmed pass(Deadline deadline) {
        return retry.run(deadline, attempt -> {
            long startedNanos = System.nanoTime();
            long index = attempt.await(indexFrom(attempt.leader(), deadline));
            Waits.await(replica.awaitApplied(index, deadline.remainingMs()), deadline);
            return newest.accumulateAndGet(new Confirmed(index, startedNanos), Barrier::later);
        });
    }

    public boolean knowsLeader() {
        return replica.leader().isPresent();
    }

    /** Of the barriers passed so far, the one that began last. */
    public Optional<Confirmed> newest() {
        return Optional.ofNullable(newest.get());
    }

    /** The number of rounds that this node, as a follower, has asked leaders for. */
    public long followerRounds() {
        return roundsStarted.get();
    }

    private static Confirmed later(@Nullable Confirmed old, @Nullable Confirmed given) {
        if (old == null || given == null) {
            return Objects.requireNonNull(old == null ? given : old);
        }
        return given.startedNanos() - old.startedNanos() > 0 ? given : old;
    }

    private CompletableFuture<Long> indexFrom(NodeId leader, Deadline deadline) {
        if (leader.equals(replica.self())) {
            return replica.readIndex(deadline.remainingMs());
        }
        // A round with a former leader may hang until it times out, so reads from a new leader start new rounds.
        ReadRounds current =
                rounds.updateAndGet(known -> known != null && known.leader().equals(leader)
                        ? known
                        : new ReadRounds(leader, leaderCalls, roundsStarted));
        return Objects.requireNonNull(current).join();
    }
}
