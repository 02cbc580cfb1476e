package io.meshkit.raft.ratis;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a snapshot install that a leader change has interrupted.
 *
 * <p>After a follower has downloaded a checkpoint (a copy of the leader's store), Ratis installs it at the leader's
 * next snapshot notification and rejects all appends until then. A new leader that still has the missing log entries
 * sends only appends, so both would wait forever. The follower therefore sends the notification to itself.
 *
 * <p>One background thread calls {@link #sweep} periodically; the notification is sent on the executor.
 */
final class InstallFinisher {
    private static final Logger LOG = LoggerFactory.getLogger(InstallFinisher.class);

    /**
     * How long to wait for the leader's own notification. A leader that is installing a snapshot repeats it
     * continuously.
     */
    private static final long NOTIFICATION_WAIT_MS = 500;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final ReplicaStateMachine stateMachine;
    private final Executor executor;
    private final AtomicBoolean notificationInFlight = new AtomicBoolean();
    private @Nullable TermIndex pendingInstall;
    private long waitStartNanos;

    InstallFinisher(
            RaftServer server, RaftServer.Division division, ReplicaStateMachine stateMachine, Executor executor) {
        this.server = server;
        this.division = division;
        this.stateMachine = stateMachine;
        this.executor = executor;
    }

    void sweep(long nowNanos) {
        // The leader's first log entry, as named in the notification that started the pending install; null if none is
        // pending.
        TermIndex leaderFirstEntry = stateMachine.pendingInstallTermIndex();
        if (leaderFirstEntry == null || !leaderFirstEntry.equals(pendingInstall)) {
            pendingInstall = leaderFirstEntry;
            waitStartNanos = nowNanos;
            return;
        }
        @Nullable RaftPeerId leader = division.getInfo().getLeaderId();
        if (nowNanos - waitStartNanos < TimeUnit.MILLISECONDS.toNanos(NOTIFICATION_WAIT_MS)
                || leader == null
                || leader.equals(division.getId())
                || !notificationInFlight.compareAndSet(false, true)) {
            return;
        }
        waitStartNanos = nowNanos;
        long term = division.getInfo().getCurrentTerm();
        executor.execute(() -> {
            try {
                sendNotification(leader, term, leaderFirstEntry);
            } finally {
                notificationInFlight.set(false);
            }
        });
    }

    /**
     * Sends the notification in the leader's name. Ratis checks under its lock that the leader and term are current.
     */
    private void sendNotification(RaftPeerId leader, long term, TermIndex leaderFirstEntry) {
        RaftGroupMemberId leaderMemberId =
                RaftGroupMemberId.valueOf(leader, division.getMemberId().getGroupId());
        try {
            server.installSnapshot(InstallSnapshotRequestProto.newBuilder()
                    .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(leaderMemberId, division.getId()))
                    .setLeaderTerm(term)
                    .setNotification(
                            NotificationProto.newBuilder().setFirstAvailableTermIndex(leaderFirstEntry.toProto()))
                    .build());
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "Failed to finish installing the downloaded snapshot; will retry. This node cannot"
                            + " catch up with the leader until then. If this repeats, restart this node",
                    e);
        }
    }
}
