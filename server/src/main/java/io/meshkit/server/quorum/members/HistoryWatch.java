package io.meshkit.server.quorum.members;

import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.MembersRequest;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A background thread that detects divergence, by periodically comparing the hash of this member's journal (the
 * hash-chained history of changes) with the leader's.
 *
 * <p>Under Raft they are the same. They differ only if a majority has lost acknowledged entries, because old copies of
 * several data directories were restored or disks ignored syncs. This member would then serve changes that the quorum
 * does not have, so it halts, unless the others have no majority without it.
 */
public final class HistoryWatch {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryWatch.class);
    private static final long RPC_TIMEOUT_MS = 1_000;
    private static final long INTERVAL_MS = 5_000;

    private final Replica replica;
    private final MemberCalls calls;
    private final FatalHandler fatalHandler;

    private final StalledLeaderDetector stalledLeaderDetector = new StalledLeaderDetector();

    public HistoryWatch(Replica replica, MemberCalls calls, FatalHandler fatalHandler) {
        this.replica = replica;
        this.calls = calls;
        this.fatalHandler = fatalHandler;
    }

    public BackgroundLoop start() {
        return new BackgroundLoop("history-watch", this::step).start();
    }

    private void step() throws InterruptedException {
        try {
            compareWithLeader();
        } catch (RegistryException e) {
            LOG.debug("Failed to compare this node's history with the leader's: {}", e.getMessage());
        }
        Thread.sleep(INTERVAL_MS);
    }

    void compareWithLeader() {
        Optional<NodeId> leader = replica.leader().filter(id -> !id.equals(replica.self()));
        Optional<HistoryPoint> localPoint = HistoryPoint.at(replica, HistoryPoint.NEWEST);
        if (leader.isEmpty() || localPoint.isEmpty()) {
            stalledLeaderDetector.reset();
            return;
        }
        long localRevision = localPoint.get().revision();
        MembersResponse response = fetchHistory(leader.get(), localRevision);
        // A leader may briefly lag behind this member. It counts as having lost revisions only if it stays behind, at
        // the same revision, for several checks.
        boolean leaderLostRevisions = stalledLeaderDetector.recordCheck(
                response.getRevision(),
                response.getRevision() < localRevision
                        && !response.getHistoryHash().isEmpty());
        if (!matchesLocalHistory(response)) {
            reportDivergence(leader.get(), firstDivergentRevision(leader.get(), localRevision), localRevision);
        } else if (leaderLostRevisions) {
            reportDivergence(leader.get(), response.getRevision() + 1, localRevision);
        }
    }

    private void reportDivergence(NodeId leader, long firstDivergent, long localRevision) {
        String message = "this node's history has diverged from the leader's: revisions " + firstDivergent + " to "
                + localRevision
                + " are different or missing on the leader, so the quorum has lost acknowledged changes";
        if (isMajorityWithout(leader, localRevision)) {
            fatalHandler.fatal(
                    message
                            + ". Move this node's data directory aside, which preserves those changes, and"
                            + " start the node again: it then rejoins and copies the data from the other members",
                    new IllegalStateException("the histories of this node and the leader have diverged"));
        } else {
            LOG.error(
                    "Data loss detected: {}. This node keeps running, because the other members have no"
                            + " majority without it. Keep a copy of its data directory if you need those changes,"
                            + " and start the members that are down",
                    message);
        }
    }

    /** Fetches the member's journal hash at the revision, or at its newest revision if that is older. */
    private MembersResponse fetchHistory(NodeId member, long revision) {
        return Waits.await(
                calls.call(
                        member,
                        MemberNodeServiceGrpc.getMembersMethod(),
                        MembersRequest.newBuilder().setRevision(revision).build(),
                        RPC_TIMEOUT_MS),
                Deadline.inMs(RPC_TIMEOUT_MS));
    }

    /** Returns true if the hashes match, or if one side has compacted the entry. */
    private boolean matchesLocalHistory(MembersResponse response) {
        return response.getHistoryHash().isEmpty()
                || HistoryPoint.at(replica, response.getRevision())
                        .map(localPoint -> localPoint.revision() != response.getRevision()
                                || localPoint.hash().equals(response.getHistoryHash()))
                        .orElse(true);
    }

    /** Finds the first differing revision by binary search. Histories that differ once never agree again. */
    private long firstDivergentRevision(NodeId leader, long localRevision) {
        long lastMatching = 0;
        long firstDiffering = localRevision;
        while (firstDiffering - lastMatching > 1) {
            long middle = lastMatching + (firstDiffering - lastMatching) / 2;
            if (matchesLocalHistory(fetchHistory(leader, middle))) {
                lastMatching = middle;
            } else {
                firstDiffering = middle;
            }
        }
        return firstDiffering;
    }

    /** Returns true if the voters that agree with the leader form a majority without this node. */
    private boolean isMajorityWithout(NodeId leader, long revision) {
        int agreeingVoters = 0;
        int voters = 0;
        for (Member voter : replica.membership().voters()) {
            voters++;
            agreeingVoters += voter.id().equals(leader) || agreesWithLeader(voter.id(), leader, revision) ? 1 : 0;
        }
        return agreeingVoters > voters / 2;
    }

    private boolean agreesWithLeader(NodeId voter, NodeId leader, long revision) {
        if (voter.equals(replica.self())) {
            return false;
        }
        try {
            MembersResponse leaderResponse = fetchHistory(leader, revision);
            MembersResponse response = fetchHistory(voter, leaderResponse.getRevision());
            return response.getRevision() < leaderResponse.getRevision()
                    || response.getHistoryHash().equals(leaderResponse.getHistoryHash());
        } catch (RegistryException e) {
            return false;
        }
    }
}
