package io.meshkit.raft.election;

import io.meshkit.raft.LeaderLossVote;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's process has died, instead of waiting for the election timeout
 * (docs/adr/consistency.md). It runs on every follower.
 *
 * <p>Three conditions must hold: the leader's streams to this member have broken, its Raft port refuses connections,
 * and a majority of the voters confirm both for that leader and term. Otherwise the election timeout applies. The
 * election skips the pre-vote, which would fail because the other members have recently heard from the leader.
 *
 * <p>To avoid split votes, the agreeing members start their elections {@link #STAGGER_MS} apart, longest log first,
 * unless a newer term or a leader has appeared by then. Thread-safe; {@link #sweep} and {@link #onStreamsBroken} are
 * quick.
 */
public final class LeaderWatch {
    static final long RETRY_MS = 50;
    static final long STAGGER_MS = 300;
    static final long POLL_TIMEOUT_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);

    /** The longer log first, in Raft's sense: a member with a shorter one could not win the election. */
    private static final Comparator<LeaderLossVote> LONGER_LOG_FIRST = Comparator.comparingLong(LeaderLossVote::logTerm)
            .thenComparingLong(LeaderLossVote::logIndex)
            .reversed();

    /** This member's own Raft state. */
    public interface LocalMember {
        View view();

        Optional<Member> find(NodeId member);

        /**
         * Starts an election if this member still follows the leader and its last log entry is of the current term.
         * Blocks.
         *
         * @return whether an election was started
         */
        boolean startElection(NodeId leader) throws IOException;
    }

    /**
     * This member's Raft state at one moment.
     *
     * @param isVotingFollower whether it is a follower and a voter
     * @param voters one set per active configuration; there are two during a membership change
     * @param logTerm term of its last log entry, −1 without one
     * @param logIndex index of that entry
     */
    public record View(
            long term,
            Optional<NodeId> leader,
            boolean isVotingFollower,
            List<Set<NodeId>> voters,
            long logTerm,
            long logIndex) {
        boolean follows(NodeId other, long inTerm) {
            return isVotingFollower && term == inTerm && leader.equals(Optional.of(other));
        }

        LeaderLossVote vote(boolean leaderIsDead) {
            return new LeaderLossVote(leaderIsDead, logTerm, logIndex);
        }
    }

    /** The state of the checks on a leader whose streams broke. Guarded by the enclosing LeaderWatch. */
    private static final class Suspicion {
        final NodeId leader;
        final long term;
        final long expiryNanos;
        long nextCheckNanos;
        boolean checkInProgress;
        boolean staggerDelayApplied;

        Suspicion(NodeId leader, long term, long expiryNanos) {
            this.leader = leader;
            this.term = term;
            this.expiryNanos = expiryNanos;
        }
    }

    private final NodeId id;
    private final LocalMember localMember;
    private final LeaderStreams streams;
    private final PortProbe probe;
    private final PeerRpc peers;
    private final long windowNanos;
    private final LongSupplier nanoTime;
    private final Executor executor;
    private final AtomicLong elections = new AtomicLong();

    // Guarded by this.
    private @Nullable Suspicion currentSuspicion;

    /**
     * Creates the watch.
     *
     * @param windowMs how long a suspected leader is checked; after that the election timeout takes over
     */
    public LeaderWatch(
            NodeId id,
            LocalMember localMember,
            LeaderStreams streams,
            PortProbe probe,
            PeerRpc peers,
            long windowMs,
            LongSupplier nanoTime,
            Executor executor) {
        this.id = id;
        this.localMember = localMember;
        this.streams = streams;
        this.probe = probe;
        this.peers = peers;
        this.windowNanos = TimeUnit.MILLISECONDS.toNanos(windowMs);
        this.nanoTime = nanoTime;
        this.executor = executor;
    }

    /** The number of elections that this watch has started. */
    public long elections() {
        return elections.get();
    }

    /** Called when a member's last stream to this one has ended. If it is the leader, starts checking it. */
    public void onStreamsBroken(NodeId member) {
        View view = localMember.view();
        if (!view.follows(member, view.term())) {
            return;
        }
        long now = nanoTime.getAsLong();
        Suspicion suspicion = new Suspicion(member, view.term(), now + windowNanos);
        synchronized (this) {
            Suspicion existingSuspicion = currentSuspicion;
            if (existingSuspicion != null
                    && existingSuspicion.leader.equals(member)
                    && existingSuspicion.term == view.term()) {
                return;
            }
            suspicion.checkInProgress = true;
            currentSuspicion = suspicion;
        }
        executor.execute(() -> check(suspicion));
    }

    /** Checks the suspected leader again when the next check is due. */
    public void sweep(long nowNanos) {
        Suspicion dueSuspicion;
        synchronized (this) {
            dueSuspicion = currentSuspicion;
            if (dueSuspicion == null || dueSuspicion.checkInProgress || dueSuspicion.nextCheckNanos - nowNanos > 0) {
                return;
            }
            if (dueSuspicion.expiryNanos - nowNanos <= 0) {
                currentSuspicion = null;
                return;
            }
            dueSuspicion.checkInProgress = true;
        }
        Suspicion suspicion = dueSuspicion;
        executor.execute(() -> check(suspicion));
    }

    /** Handles another member's query whether the leader has died. Blocks. */
    public LeaderLossVote voteOnLeaderLoss(NodeId leader, long term) {
        View view = localMember.view();
        // Confirm only within the same term, and only if this member follows that leader or knows of no leader.
        boolean mayBeOwnLeader = view.term() == term
                && !leader.equals(id)
                && view.leader().map(leader::equals).orElse(true);
        return view.vote(mayBeOwnLeader && appearsDead(leader));
    }

    private boolean appearsDead(NodeId leader) {
        // The stream is checked again last: a restarting leader may have come back meanwhile.
        return !streams.isOpen(leader)
                && localMember.find(leader).map(probe::refuses).orElse(false)
                && !streams.isOpen(leader);
    }

    private void check(Suspicion suspicion) {
        View view = localMember.view();
        if (!view.follows(suspicion.leader, suspicion.term) || streams.isOpen(suspicion.leader)) {
            clearSuspicion(suspicion);
        } else if (!appearsDead(suspicion.leader)) {
            scheduleCheck(suspicion, RETRY_MS);
        } else {
            // Ask the other voters. The result holds those that confirm the death, or is empty if they do not make a
            // majority.
            var unused = LeaderPoll.start(id, suspicion.leader, suspicion.term, view.voters(), peers, POLL_TIMEOUT_MS)
                    .thenAcceptAsync(agreeingVoters -> onPollResult(suspicion, view, agreeingVoters), executor);
        }
    }

    private void onPollResult(Suspicion suspicion, View view, Optional<Map<NodeId, LeaderLossVote>> agreeingVoters) {
        if (agreeingVoters.isEmpty()) {
            scheduleCheck(suspicion, RETRY_MS);
            return;
        }
        int rank = electionRank(view, agreeingVoters.get());
        if (rank > 0 && !suspicion.staggerDelayApplied) {
            suspicion.staggerDelayApplied = true;
            scheduleCheck(suspicion, rank * STAGGER_MS);
            return;
        }
        clearSuspicion(suspicion);
        startElection(suspicion, agreeingVoters.get().keySet());
    }

    /** Returns this member's position among the agreeing members, by log length and then by id. Rank 0 starts first. */
    private int electionRank(View view, Map<NodeId, LeaderLossVote> agreeingVoters) {
        Map<NodeId, LeaderLossVote> allVotes = new HashMap<>(agreeingVoters);
        allVotes.put(id, view.vote(true));
        List<Map.Entry<NodeId, LeaderLossVote>> order = new ArrayList<>(allVotes.entrySet());
        order.sort(Map.Entry.<NodeId, LeaderLossVote>comparingByValue(LONGER_LOG_FIRST)
                .thenComparing(Map.Entry::getKey, Comparator.comparing(NodeId::value)));
        return order.stream().map(Map.Entry::getKey).toList().indexOf(id);
    }

    private void startElection(Suspicion suspicion, Set<NodeId> agreeingVoters) {
        List<String> names = agreeingVoters.stream().map(NodeId::value).sorted().toList();
        LOG.info(
                "Leader {} is gone (its port refuses connections, confirmed by {}): starting an"
                        + " election in term {}",
                suspicion.leader,
                String.join(", ", names),
                suspicion.term + 1);
        try {
            if (localMember.startElection(suspicion.leader)) {
                elections.incrementAndGet();
            } else {
                LOG.info("Skipped the early election: the leader, the term or the log has changed, or this member's"
                        + " disk or network has a problem");
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "Failed to start an early election; waiting for the election timeout. Replacing the"
                            + " unresponsive leader takes slightly longer; no action is needed",
                    e);
        }
    }

    private synchronized void scheduleCheck(Suspicion suspicion, long inMs) {
        suspicion.nextCheckNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(inMs);
        suspicion.checkInProgress = false;
    }

    private synchronized void clearSuspicion(Suspicion suspicion) {
        if (currentSuspicion == suspicion) {
            currentSuspicion = null;
        }
    }
}
