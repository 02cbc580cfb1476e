package io.meshkit.raft.ratis;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.ReplicaErrors;
import io.meshkit.raft.health.DiskMonitor;
import io.meshkit.raft.health.RaftView;
import io.meshkit.v1.ErrorDetail;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Performs administrative operations on the local Ratis server by in-process calls: taking snapshots, transferring or
 * resigning leadership, and changing the membership. It translates Ratis's failures into registry errors, and also
 * gives the disk monitor its view of Raft.
 */
final class RatisAdmin implements DiskMonitor.LocalMember {
    private static final long SNAPSHOT_NEW_ENTRIES_MIN = 1;
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(60);

    private final RaftServer server;
    private final RaftServer.Division division;
    private final RatisLeadership leadership;
    private final CommitBroadcaster broadcaster;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();

    RatisAdmin(
            RaftServer server,
            RaftServer.Division division,
            RatisLeadership leadership,
            CommitBroadcaster broadcaster) {
        this.server = server;
        this.division = division;
        this.leadership = leadership;
        this.broadcaster = broadcaster;
    }

    @Override
    public RaftView view() {
        DivisionInfo info = division.getInfo();
        long term = info.getCurrentTerm();
        return new RaftView(
                term,
                leadership.leadsIn(term),
                info.getLeaderId() != null,
                division.getRaftLog().getFlushIndex(),
                division.getRaftLog().getLastCommittedIndex(),
                leadership.voters(),
                broadcaster.followers());
    }

    @Override
    public List<NodeId> members() {
        return leadership.membership().ids();
    }

    /**
     * Resigns by stopping the log appenders, so that heartbeats cease. Ratis's own step-down needs its server lock, and
     * would let this member stand for election again at once.
     */
    @Override
    public void resign(long term) {
        broadcaster.stopAppenders(term);
    }

    /** Takes a snapshot if there are new entries, and completes when the apply thread has done so. */
    CompletableFuture<Void> createSnapshot() {
        SnapshotManagementRequest request = SnapshotManagementRequest.newCreate(
                clientId,
                self(),
                groupId(),
                callIds.incrementAndGet(),
                SNAPSHOT_TIMEOUT.toMillis(),
                SNAPSHOT_NEW_ENTRIES_MIN);
        long startNanos = System.nanoTime();
        return invokeAsync(() -> server.snapshotManagementAsync(request))
                .handle((reply, failure) -> Optional.ofNullable(failureCause(reply, failure)))
                .thenCompose(cause -> {
                    if (cause.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    // Ratis never cancels the timer of a finished request, and it fails whichever one is pending then.
                    boolean isEarlierTimer = cause.get() instanceof TimeoutIOException
                            && System.nanoTime() - startNanos < SNAPSHOT_TIMEOUT.toNanos() / 2;
                    return isEarlierTimer
                            ? createSnapshot()
                            : CompletableFuture.failedFuture(ReplicaErrors.internal(
                                    "failed to take a snapshot", cause.get(), ErrorDetail.Applied.APPLIED_NO));
                });
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(NodeId target, long deadlineMs) {
        if (!division.getInfo().isLeader()) {
            return CompletableFuture.failedFuture(leadership.notLeaderError());
        }
        @Nullable RaftPeer peer = division.getRaftConf().getPeer(RatisSettings.peerId(target));
        if (peer == null) {
            return CompletableFuture.failedFuture(RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    target + " is not a voting member",
                    "Specify a voter. To list the members, run: omnirelay quorum members list"));
        }
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                clientId, self(), groupId(), callIds.incrementAndGet(), peer.getId(), deadlineMs);
        return invokeAsync(() -> server.transferLeadershipAsync(request)).handle((reply, failure) -> {
            Throwable cause = failureCause(reply, failure);
            if (cause == null) {
                return target;
            }
            if (cause instanceof NotLeaderException || cause instanceof LeaderNotReadyException) {
                throw new CompletionException(leadership.notLeaderError());
            }
            throw new CompletionException(RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "leadership could not be transferred to " + target + ": " + cause.getMessage(),
                    "To check that the member is reachable and up to date, run: omnirelay quorum status",
                    cause));
        });
    }

    CompletableFuture<Void> changeMembers(Membership expectedMembership, List<Member> newMembers) {
        if (!division.getInfo().isLeader()) {
            return CompletableFuture.failedFuture(leadership.notLeaderError());
        }
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(expectedMembership.members(), Member.Role.VOTER))
                .setListenersInCurrentConf(peers(expectedMembership.members(), Member.Role.LISTENER))
                .setServersInNewConf(peers(newMembers, Member.Role.VOTER))
                .setListenersInNewConf(peers(newMembers, Member.Role.LISTENER))
                .build();
        SetConfigurationRequest request =
                new SetConfigurationRequest(clientId, self(), groupId(), callIds.incrementAndGet(), arguments);
        return invokeAsync(() -> server.setConfigurationAsync(request)).handle((reply, failure) -> {
            Throwable cause = failureCause(reply, failure);
            if (cause != null) {
                throw new CompletionException(toMembershipChangeError(cause, expectedMembership, newMembers));
            }
            return null;
        });
    }

    private RegistryException toMembershipChangeError(Throwable cause, Membership current, List<Member> newMembers) {
        if (cause instanceof NotLeaderException || cause instanceof LeaderNotReadyException) {
            return ReplicaErrors.leadershipLost(leadership.otherLeader(), cause);
        }
        if (cause instanceof ReconfigurationInProgressException) {
            return RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "another membership change is in progress",
                    "Retry when it has finished.",
                    cause);
        }
        if (cause instanceof ReconfigurationTimeoutException) {
            List<String> addedIds = newMembers.stream()
                    .filter(member -> !current.contains(member.id()))
                    .map(member -> member.id().value())
                    .toList();
            return RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "the new member" + (addedIds.isEmpty() ? "" : " " + String.join(" or ", addedIds))
                            + " did not respond, or did not catch up with the leader in time",
                    "Check that it is running and that the leader can reach its Raft port, then retry.",
                    cause);
        }
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "Raft rejected the membership change: " + cause.getMessage(),
                "Check with 'omnirelay quorum status' that the members are reachable, then retry.",
                cause);
    }

    private static List<RaftPeer> peers(List<Member> members, Member.Role role) {
        return members.stream()
                .filter(member -> member.role() == role)
                .map(RatisPeers::toPeer)
                .toList();
    }

    private static @Nullable Throwable failureCause(@Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (failure != null) {
            return FutureFailures.unwrap(failure);
        }
        if (reply == null) {
            return new IllegalStateException("the Raft library returned no reply");
        }
        if (!reply.isSuccess() && reply.getException() == null) {
            return new IllegalStateException("the Raft library rejected the request: " + reply);
        }
        return reply.getException();
    }

    private interface Call {
        CompletableFuture<RaftClientReply> run() throws IOException;
    }

    private static CompletableFuture<RaftClientReply> invokeAsync(Call call) {
        try {
            return call.run();
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private RaftPeerId self() {
        return division.getId();
    }

    private RaftGroupId groupId() {
        return division.getMemberId().getGroupId();
    }
}
