package io.meshkit.raft.ratis;

import io.meshkit.raft.Acknowledgement;
import io.meshkit.raft.FollowerProgress;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.link.FollowerLink;
import io.meshkit.raft.pacing.MajorityDelays;
import io.meshkit.raft.pacing.NetworkDelays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Holds the leader's log appenders (Ratis's senders, one per follower), reports their progress, and pushes the commit
 * index to followers when no append will carry it soon.
 *
 * <p>A follower normally learns of a commit from the next append or heartbeat. On an idle log that takes up to half an
 * election timeout, and its reads and watches would lag as long. Links send most notices themselves; this class
 * sends those that they have left out. Thread-safe.
 */
final class CommitBroadcaster {
    /** A follower that has not answered for this long gets no extra heartbeat: it may be down. */
    private static final long UNRESPONSIVE_AFTER_MS = 1000;

    private final List<LinkAwareAppender> appenders = new CopyOnWriteArrayList<>();

    /** The last acknowledgement that each follower sent to an appender that has since been removed. */
    private final Map<NodeId, Acknowledgement> earlierAcknowledgements = new ConcurrentHashMap<>();

    /** Adds a log appender of this member; each term of leadership creates new ones. */
    void add(LinkAwareAppender appender) {
        for (LinkAwareAppender oldAppender : appenders) {
            if (!oldAppender.isRunning()) {
                earlierAcknowledgements.merge(oldAppender.member(), oldAppender.acknowledged(), Acknowledgement::max);
                appenders.remove(oldAppender);
            }
        }
        appenders.add(appender);
    }

    /** Returns the last committed entry that the member has acknowledged to this process, in any term. */
    Acknowledgement acknowledgedBy(NodeId member) {
        return appenders.stream()
                .filter(appender -> appender.member().equals(member))
                .map(LinkAwareAppender::acknowledged)
                .reduce(Acknowledgement.NONE, Acknowledgement::max)
                .max(earlierAcknowledgements.getOrDefault(member, Acknowledgement.NONE));
    }

    /** Returns the progress of each follower to which this member replicates; empty unless it is the leader. */
    List<FollowerProgress> followers() {
        return appenders.stream()
                .filter(LogAppender::isRunning)
                .map(LogAppender::getFollower)
                .map(follower -> new FollowerProgress(
                        new NodeId(follower.getId().toString()),
                        follower.getMatchIndex(),
                        follower.getLastRpcResponseTime().elapsedTimeMs()))
                .toList();
    }

    /**
     * Returns the direct link (a connection that bypasses gRPC) to the member; empty unless this member is replicating
     * to it.
     */
    Optional<FollowerLink> link(NodeId member) {
        for (LinkAwareAppender appender : appenders) {
            if (appender.member().equals(member) && appender.isRunning()) {
                return Optional.of(appender.link());
            }
        }
        return Optional.empty();
    }

    /** Stops the appenders of this term. The followers then elect a leader, and Ratis steps down. */
    void stopAppenders(long term) {
        for (LinkAwareAppender appender : appenders) {
            if (appender.term() == term) {
                var unused = appender.stopAsync();
            }
        }
    }

    /** Returns the delays that the links have measured. Takes no lock. */
    NetworkDelays delays(Set<NodeId> voters) {
        MajorityDelays majority = new MajorityDelays(voters.size());
        for (LinkAwareAppender appender : appenders) {
            if (!isResponsive(appender)) {
                continue;
            }
            NetworkDelays delays = appender.link().delays().orElse(null);
            if (delays != null) {
                majority.add(delays, voters.contains(appender.member()));
            } else if (appender.link().isCatchingUp()) {
                // Each entry costs a sync, so the follower catches up sooner if there are fewer of them.
                return NetworkDelays.NONE;
            }
        }
        return majority.result();
    }

    long linksInUse() {
        return appenders.stream().filter(appender -> appender.link().isInUse()).count();
    }

    /** Returns true if all responsive followers have confirmed that the entry is committed. Takes no lock. */
    boolean isKnownToAll(long commitIndex) {
        return appenders.stream().noneMatch(appender -> needsCommitIndex(appender, commitIndex));
    }

    private static boolean needsCommitIndex(LinkAwareAppender appender, long commitIndex) {
        return appender.getFollower().getCommitIndex() < commitIndex && isResponsive(appender);
    }

    private static boolean isResponsive(LinkAwareAppender appender) {
        return appender.isRunning()
                && appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < UNRESPONSIVE_AFTER_MS;
    }

    /**
     * Sends the commit index to followers that lack it, unless uncommitted entries are about to carry it.
     *
     * @return true if this member is the leader and nothing is left to send before its next entry
     */
    boolean broadcast(RaftServer.Division division) {
        if (!division.getInfo().isLeader()) {
            return false;
        }
        RaftLog log = division.getRaftLog();
        long commitIndex = log.getLastCommittedIndex();
        @Nullable TermIndex lastEntry = log.getLastEntryTermIndex();
        if (lastEntry != null && lastEntry.getIndex() > commitIndex) {
            // Wake the appenders again: one that missed a signal just before it slept would wait for the next
            // heartbeat.
            appenders.forEach(LogAppender::notifyLogAppender);
            // A nearby follower may have received the uncommitted entries long before this commit.
            appenders.forEach(appender -> appender.link().sendCommit());
            return false;
        }
        boolean allSent = true;
        for (LinkAwareAppender appender : appenders) {
            if (needsCommitIndex(appender, commitIndex)) {
                allSent &= appender.getFollower().getMatchIndex() >= commitIndex && appender.sendCommit();
            }
        }
        return allSent;
    }
}
