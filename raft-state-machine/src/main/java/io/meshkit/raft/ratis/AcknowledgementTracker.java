package io.meshkit.raft.ratis;

import io.meshkit.domain.LogPosition;
import io.meshkit.raft.Acknowledgement;
import io.meshkit.raft.ApplyProgress;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.identity.StaleDirectoryCheck;
import io.meshkit.raft.link.AcknowledgedIndex;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the last committed entry that each other member is known to have stored, and checks this member's log against
 * what the others report about it. A log that ends earlier reveals a data directory that was restored from a copy taken
 * while the member was running (docs/adr/failures.md). Thread-safe.
 */
final class AcknowledgementTracker {
    private final StaleDirectoryCheck staleDirectoryCheck;
    private final ApplyProgress progress;
    private final CommitBroadcaster broadcaster;

    /** The commit index that each leader has sent. Ratis commits an entry only once it is on the leader's disk. */
    private final Map<ByteString, Acknowledgement> committedByLeaders = new ConcurrentHashMap<>();

    AcknowledgementTracker(
            StaleDirectoryCheck staleDirectoryCheck, ApplyProgress progress, CommitBroadcaster broadcaster) {
        this.staleDirectoryCheck = staleDirectoryCheck;
        this.progress = progress;
        this.broadcaster = broadcaster;
    }

    /** Returns the last committed entry that the member is known to have stored, as a follower or as a leader. */
    Acknowledgement lastEntryStoredBy(NodeId member) {
        return broadcaster
                .acknowledgedBy(member)
                .max(committedByLeaders.getOrDefault(ByteString.copyFromUtf8(member.value()), Acknowledgement.NONE));
    }

    /**
     * Records the leader's commit index. The leader also puts into each append the last index that this member has
     * acknowledged, and this member's log is checked against it. Must be called before Ratis processes the append.
     */
    void onAppendReceived(AppendEntriesRequestProto append, RaftLog log) {
        ByteString leader = append.getServerRequest().getRequestorId();
        committedByLeaders.merge(
                leader, new Acknowledgement(append.getLeaderTerm(), append.getLeaderCommit()), Acknowledgement::max);
        long acknowledgedIndex = AcknowledgedIndex.readFrom(append);
        if (acknowledgedIndex > 0) {
            checkOwnLog(
                    new NodeId(leader.toStringUtf8()),
                    new Acknowledgement(append.getLeaderTerm(), acknowledgedIndex),
                    log);
        }
    }

    /** Marks this member's directory as stale if its log ends below an entry that it has acknowledged. */
    void checkOwnLog(NodeId reporter, Acknowledgement acknowledged, RaftLog log) {
        staleDirectoryCheck.checkLogCoversAcknowledgement(reporter, acknowledged, () -> lastStoredPosition(log));
    }

    /** The last entry that this member holds, in its log or in a snapshot that has replaced the log. */
    private LogPosition lastStoredPosition(RaftLog log) {
        // Read the log before the snapshot index, because installing a snapshot raises that index before it empties the
        // log.
        @Nullable TermIndex lastEntry = log.getLastEntryTermIndex();
        long snapshotIndex = log.getSnapshotIndex();
        LogPosition applied = progress.applied();
        return new LogPosition(
                Math.max(applied.term(), lastEntry == null ? 0 : lastEntry.getTerm()),
                Math.max(Math.max(applied.index(), snapshotIndex), lastEntry == null ? -1 : lastEntry.getIndex()));
    }
}
