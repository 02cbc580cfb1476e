package io.meshkit.raft.reads;

import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.raft.Deadlines;
import io.meshkit.raft.MemberTerms;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.ReplicaErrors;
import io.meshkit.raft.pacing.Pacer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements Raft's ReadIndex on the leader, for linearizable reads without log entries (Raft thesis §6.4).
 *
 * <p>A round captures the term and the commit index, then asks the voters for their current term. If a majority still
 * has that term, no newer leader was elected before they responded, so every mutation acknowledged before the round
 * began is at or below the captured index. Concurrent reads share a round, but only one that began after they arrived
 * ({@link SharedRounds}).
 *
 * <p>Because each request costs as much as several reads, a round first asks just enough voters for a majority. It asks
 * the rest only if one of them fails, disagrees or is silent for {@link #HEDGE_DELAY_MS}; that member is then asked last
 * in later rounds. If the network is slow enough for rounds to overlap, all voters are asked at once, so that the
 * nearest majority decides.
 *
 * <p>Ratis's LINEARIZABLE option is not used: it skips the confirmation for an index that was confirmed once, and lets
 * reads join heartbeats sent before they arrived. Thread-safe.
 */
public final class LeaderReadIndex {
    private static final boolean CONFIRMED = true;
    private static final boolean NOT_CONFIRMED = false;

    /** How long a round waits before {@link #sweep} makes it query the remaining voters too. */
    static final long HEDGE_DELAY_MS = 10;

    private static final long HEDGE_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(HEDGE_DELAY_MS);

    private record Read(CompletableFuture<Long> index, long deadlineNanos) {}

    private final NodeId self;
    private final Leadership.Source source;
    private final MemberTerms peers;
    private final Pacer pacer;
    private final long roundTimeoutMs;
    private final LongSupplier nanoTime;
    private final Executor executor;

    // Guarded by this.
    private final SharedRounds<Read> reads;
    private final List<Round> runningRounds = new ArrayList<>();
    private boolean closed;
    private long roundCount;
    /** The members that failed or were slow in a round, in the order of their last failure. */
    private final Set<NodeId> laggingMembers = new LinkedHashSet<>();

    public LeaderReadIndex(
            NodeId self,
            Leadership.Source source,
            MemberTerms peers,
            Pacer pacer,
            long roundTimeoutMs,
            LongSupplier nanoTime,
            Executor executor) {
        this.self = self;
        this.source = source;
        this.peers = peers;
        this.pacer = pacer;
        this.reads = new SharedRounds<>(pacer, nanoTime);
        this.roundTimeoutMs = roundTimeoutMs;
        this.nanoTime = nanoTime;
        this.executor = executor;
    }

    /** Returns a log index that covers every mutation acknowledged before this call. */
    public CompletableFuture<Long> readIndex(long deadlineMs) {
        Read read = new Read(new CompletableFuture<>(), Deadlines.after(nanoTime, deadlineMs));
        Optional<Round> round;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(source.notLeaderError());
            }
            reads.add(read);
            round = nextRound();
        }
        round.ifPresent(this::start);
        return read.index();
    }

    /**
     * Returns a log index that covers every mutation acknowledged before the follower read its term. No round is needed
     * if the follower and this leader are a majority, because both have then had that term after the read arrived.
     */
    public CompletableFuture<Long> readIndexFor(NodeId follower, long followerTerm, long deadlineMs) {
        Leadership leadership;
        try {
            leadership = source.leadership();
        } catch (RegistryException e) {
            return CompletableFuture.failedFuture(e);
        }
        TermQuorum quorum = new TermQuorum(leadership.term(), leadership.voters());
        quorum.recordTerm(self, leadership.term());
        quorum.recordTerm(follower, followerTerm);
        return quorum.verdict() == TermQuorum.Verdict.CONFIRMED
                ? CompletableFuture.completedFuture(leadership.committedIndex())
                : readIndex(deadlineMs);
    }

    /** Called periodically. Fails expired reads, queries more voters in a slow round, and ends a timed-out round. */
    public void sweep(long nowNanos) {
        List<Read> expiredReads;
        List<Round> rounds;
        synchronized (this) {
            if (runningRounds.isEmpty()) {
                return;
            }
            expiredReads = reads.removeIf(read -> read.deadlineNanos() - nowNanos <= 0);
            rounds = List.copyOf(runningRounds);
        }
        if (!expiredReads.isEmpty()) {
            fail(
                    expiredReads,
                    ReplicaErrors.deadlineNotApplied(
                            "the read timed out while waiting for a majority to confirm the leader"));
        }
        for (Round round : rounds) {
            long elapsedNanos = nowNanos - round.batch.startNanos();
            if (elapsedNanos >= TimeUnit.MILLISECONDS.toNanos(roundTimeoutMs)) {
                round.end(ReplicaErrors.noQuorum("a majority of the members did not respond to the leader within "
                        + Quantities.formatMs(roundTimeoutMs)));
            } else if (elapsedNanos >= HEDGE_DELAY_NANOS) {
                round.hedge();
            }
        }
    }

    public void close() {
        // Fails all reads, both those of the running rounds and those that wait for the next.
        List<Read> pendingReads;
        synchronized (this) {
            closed = true;
            pendingReads = reads.removeIf(read -> true);
        }
        fail(pendingReads, source.notLeaderError());
    }

    public synchronized boolean isIdle() {
        return runningRounds.isEmpty();
    }

    /** The number of rounds begun, for metrics and tests. */
    public synchronized long rounds() {
        return roundCount;
    }

    /** Returns a round for the waiting reads if one is due. The caller must start it. */
    private synchronized Optional<Round> nextRound() {
        Optional<Round> round =
                reads.tryStart(() -> nextRound().ifPresent(this::start)).map(Round::new);
        if (round.isPresent()) {
            runningRounds.add(round.get());
            roundCount++;
        }
        return round;
    }

    private void start(Round round) {
        Leadership leadership;
        try {
            leadership = source.leadership();
        } catch (RegistryException e) {
            round.end(e);
            return;
        }
        round.queryTerm(leadership);
    }

    /** Ends the round and starts the next if one is due; returns the reads to complete. */
    private List<Read> finishRound(Round round, boolean confirmed) {
        List<Read> readsToComplete;
        Optional<Round> followingRound;
        synchronized (this) {
            readsToComplete = reads.end(round.batch, confirmed);
            runningRounds.remove(round);
            followingRound = nextRound();
        }
        followingRound.ifPresent(next -> executor.execute(() -> start(next)));
        return readsToComplete;
    }

    /** Returns the other voters, with those that failed a round at the end and the most recent failure last. */
    private List<NodeId> votersInQueryOrder(List<Set<NodeId>> voters) {
        Set<NodeId> otherVoters = new TreeSet<>(Comparator.comparing(NodeId::value));
        voters.forEach(otherVoters::addAll);
        otherVoters.remove(self);
        synchronized (this) {
            laggingMembers.retainAll(otherVoters);
            otherVoters.removeAll(laggingMembers);
            List<NodeId> orderedVoters = new ArrayList<>(otherVoters);
            orderedVoters.addAll(laggingMembers);
            return orderedVoters;
        }
    }

    private synchronized void markLagging(Collection<NodeId> members) {
        laggingMembers.removeAll(members);
        laggingMembers.addAll(members);
    }

    private static void fail(List<Read> reads, RegistryException failure) {
        reads.forEach(read -> read.index().completeExceptionally(failure));
    }

    /** One confirmation of the term. */
    private final class Round {
        private final SharedRounds.Batch<Read> batch;

        // Guarded by the round.
        private boolean finished;
        /** Members that were asked and have not answered yet. */
        private final Set<NodeId> awaitedMembers = new LinkedHashSet<>();
        /** Members that are asked only if necessary. */
        private List<NodeId> reserveMembers = List.of();
        /** Asks a member for its term; set once the round's own term is known. */
        private Consumer<NodeId> termQuery = member -> {};

        Round(SharedRounds.Batch<Read> batch) {
            this.batch = batch;
        }

        void queryTerm(Leadership leadership) {
            TermQuorum quorum = new TermQuorum(leadership.term(), leadership.voters());
            List<NodeId> orderedVoters = votersInQueryOrder(leadership.voters());
            int neededCount = pacer.limit() > 1 ? orderedVoters.size() : countNeeded(leadership, orderedVoters);
            List<NodeId> initialMembers = orderedVoters.subList(0, neededCount);
            synchronized (this) {
                termQuery = member -> queryTerm(leadership, quorum, member);
                awaitedMembers.addAll(initialMembers);
                reserveMembers = orderedVoters.subList(neededCount, orderedVoters.size());
            }
            recordResponse(leadership, quorum, self, leadership.term());
            initialMembers.forEach(termQuery);
        }

        /** Returns how many members of the list, plus this one, make a majority of every configuration. */
        private int countNeeded(Leadership leadership, List<NodeId> orderedVoters) {
            // A simulation: assume that each member confirms, until they are a majority.
            TermQuorum simulatedQuorum = new TermQuorum(leadership.term(), leadership.voters());
            simulatedQuorum.recordTerm(self, leadership.term());
            int neededCount = 0;
            while (neededCount < orderedVoters.size() && simulatedQuorum.verdict() != TermQuorum.Verdict.CONFIRMED) {
                simulatedQuorum.recordTerm(orderedVoters.get(neededCount++), leadership.term());
            }
            return neededCount;
        }

        private void queryTerm(Leadership leadership, TermQuorum quorum, NodeId member) {
            peers.currentTerm(member, roundTimeoutMs)
                    .whenComplete((term, failure) ->
                            recordResponse(leadership, quorum, member, failure == null ? term : null));
        }

        /** Asks the remaining voters, because those asked so far are too slow. */
        void hedge() {
            List<NodeId> silentMembers;
            synchronized (this) {
                if (finished || reserveMembers.isEmpty()) {
                    return;
                }
                silentMembers = List.copyOf(awaitedMembers);
            }
            markLagging(silentMembers);
            queryReserveMembers();
        }

        private void queryReserveMembers() {
            List<NodeId> membersToQuery;
            Consumer<NodeId> query;
            synchronized (this) {
                if (finished) {
                    return;
                }
                membersToQuery = reserveMembers;
                reserveMembers = List.of();
                awaitedMembers.addAll(membersToQuery);
                query = termQuery;
            }
            membersToQuery.forEach(query);
        }

        /**
         * Records a response, and ends the round if that decides it.
         *
         * @param term null if the member did not respond
         */
        private void recordResponse(Leadership leadership, TermQuorum quorum, NodeId member, @Nullable Long term) {
            TermQuorum.Verdict verdict;
            synchronized (this) {
                if (finished) {
                    return;
                }
                awaitedMembers.remove(member);
                if (term == null) {
                    quorum.recordFailure(member);
                } else {
                    quorum.recordTerm(member, term);
                }
                verdict = quorum.verdict();
            }
            if (term == null || term != leadership.term()) {
                markLagging(List.of(member));
                queryReserveMembers();
            }
            switch (verdict) {
                case PENDING -> {}
                case CONFIRMED -> {
                    // This member counts towards the majority only if it is still the leader in that term.
                    if (source.leadsIn(leadership.term())) {
                        end(leadership.committedIndex());
                    } else {
                        end(source.notLeaderError());
                    }
                }
                case NEWER_TERM ->
                    end(ReplicaErrors.noLeader(
                            "cannot serve the read: a newer leader may have been elected", Optional.empty()));
                case UNREACHABLE -> end(ReplicaErrors.majorityUnreachable());
            }
        }

        private void end(long index) {
            List<Read> readsToComplete = close(CONFIRMED);
            if (!readsToComplete.isEmpty()) {
                executor.execute(
                        () -> readsToComplete.forEach(read -> read.index().complete(index)));
            }
        }

        private void end(RegistryException failure) {
            List<Read> readsToComplete = close(NOT_CONFIRMED);
            if (!readsToComplete.isEmpty()) {
                executor.execute(() -> fail(readsToComplete, failure));
            }
        }

        /** Ends the round once; returns the reads to complete. */
        private List<Read> close(boolean confirmed) {
            List<NodeId> slowerMembers;
            synchronized (this) {
                if (finished) {
                    return List.of();
                }
                finished = true;
                slowerMembers = confirmed ? List.copyOf(awaitedMembers) : List.of();
            }
            markLagging(slowerMembers);
            return finishRound(this, confirmed);
        }
    }
}
