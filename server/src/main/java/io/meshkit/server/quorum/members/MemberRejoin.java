package io.meshkit.server.quorum.members;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.GreetRequest;
import io.meshkit.internal.v1.GreetResponse;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.MembersRequest;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.internal.v1.ReturnRequest;
import io.meshkit.internal.v1.ReturnResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.identity.DamagedCopies;
import io.meshkit.raft.identity.LostData;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.QuorumMember;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejoins this node to the quorum, without an operator, after it has lost its Raft state: its data directory is empty,
 * is an old copy, or lacks the log. It could otherwise vote twice or deny entries that it has acknowledged.
 *
 * <p>Before the replica starts, {@link #checkData} has the leader remove this member and resets the local state.
 * Afterwards, {@link #start} asks the leader on a background thread to add it again.
 */
public final class MemberRejoin implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRejoin.class);
    private static final long RPC_TIMEOUT_MS = 1_000;
    private static final long REJOIN_TIMEOUT_MS = 10_000;
    private static final long RETRY_DELAY_MS = 1_000;
    private static final long NOT_REMOVED_YET = 0;

    /** How often a waiting member logs that it waits. */
    private static final long LOG_INTERVAL_MS = 30_000;

    /** Failures are normal at first, while connections are made and ports are opened. */
    private static final long QUIET_PERIOD_MS = 5_000;

    private static final String STATUS_HINT = "To check the members, run: omnirelay quorum status";

    private final MemberDirectory memberDirectory;
    private final MemberCalls calls;
    private final QuorumMember self;
    private volatile boolean closed;
    private final Deadline quietPeriod = Deadline.inMs(QUIET_PERIOD_MS);
    private String loggedReason = "";
    private long loggedNanos;

    /** What a member needs before it gives up its place in the Raft configuration. */
    public interface Preconditions {
        /** Fails the start if no other member has the data. */
        void requireOtherMembers(String dataLossReason) throws StartupException;

        /** Returns what this node lacks in order to copy the data, with the remedy. Called before each attempt. */
        Optional<String> findObstacle() throws StartupException, IOException;
    }

    private MemberRejoin(MemberDirectory memberDirectory, MemberCalls calls, ReplicaConfig config) {
        this.memberDirectory = memberDirectory;
        this.calls = calls;
        this.self = QuorumMembers.toProto(config.selfMember());
    }

    /**
     * Called before the replica starts. If data was lost, blocks until the leader has removed this member, and then
     * resets the local state.
     *
     * @param onWaiting receives the reason after each attempt that has failed
     * @throws StartupException if the member cannot rejoin; nothing was changed
     */
    public static void checkData(
            ReplicaConfig config,
            MemberDirectory memberDirectory,
            MemberCalls calls,
            Preconditions preconditions,
            Consumer<String> onWaiting)
            throws StartupException {
        MemberRejoin rejoin = new MemberRejoin(memberDirectory, calls, config);
        try {
            Optional<String> dataLossReason = LostData.detect(config);
            if (dataLossReason.isEmpty()) {
                dataLossReason = rejoin.detectWipedDirectory(config);
            }
            if (dataLossReason.isPresent()) {
                preconditions.requireOtherMembers(dataLossReason.get());
                LOG.warn(
                        "Member {} has lost its Raft state: {}."
                                + " It will rejoin and copy the data from the other members as"
                                + " soon as a majority of them is serving",
                        config.self(),
                        dataLossReason.get());
                long removalIndex =
                        rejoin.awaitRemoval(preconditions, new DamagedCopies(config.directory()), onWaiting);
                LostData.reset(config, removalIndex);
            }
        } catch (IOException e) {
            throw new StartupException(
                    "the data directory cannot be used: " + FileErrors.describe(e),
                    "Check the disk and the directory's owner, and start the node again.",
                    e);
        }
    }

    /** Returns a reason if the data directory is new, but other members remember earlier starts of this member. */
    private Optional<String> detectWipedDirectory(ReplicaConfig config) throws StartupException {
        if (!LostData.isNew(config)) {
            return Optional.empty();
        }
        return announceNoData().stream()
                .map(GreetResponse::getObjection)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .map(objection -> "its data directory " + config.directory()
                        + " is empty, but the other members report that it has run before");
    }

    /**
     * Greets the other members with an empty list of earlier starts (incarnations), which tells them that this member
     * has no data. A member that remembers an earlier start replies with an objection.
     */
    private List<GreetResponse> announceNoData() throws StartupException {
        List<CompletableFuture<GreetResponse>> pendingReplies = memberDirectory.otherNodes().stream()
                .map(node -> calls.call(
                        node,
                        MemberNodeServiceGrpc.getGreetMethod(),
                        GreetRequest.getDefaultInstance(),
                        RPC_TIMEOUT_MS))
                .toList();
        List<GreetResponse> replies = new ArrayList<>();
        for (CompletableFuture<GreetResponse> reply : pendingReplies) {
            try {
                replies.add(reply.join());
            } catch (CompletionException e) {
                requireAllowed(Waits.asRegistryException(e));
            }
        }
        return replies;
    }

    /**
     * Fails the start if the refusal is FORBIDDEN: this member was removed for good or predates a recovery, and would
     * wait forever.
     */
    private static void requireAllowed(RegistryException refusal) throws StartupException {
        if (refusal.code() == ErrorCode.FORBIDDEN) {
            throw new StartupException(
                    String.valueOf(refusal.getMessage()), refusal.detail().getHint());
        }
    }

    private long awaitRemoval(Preconditions preconditions, DamagedCopies copies, Consumer<String> onWaiting)
            throws StartupException, IOException {
        do {
            Optional<String> obstacle = preconditions.findObstacle();
            String reason;
            try {
                NodeId leader = findLeader();
                if (obstacle.isEmpty()) {
                    copies.confirmDamage();
                    return sendRejoinRequest(leader, NOT_REMOVED_YET);
                }
                reason = obstacle.get();
            } catch (RegistryException e) {
                requireAllowed(e);
                reason = String.valueOf(e.getMessage());
            }
            reason = announceNoData().stream()
                    .map(GreetResponse::getLostMajority)
                    .filter(text -> !text.isEmpty())
                    .findFirst()
                    .orElse(reason);
            logWaiting(reason);
            onWaiting.accept(reason);
        } while (pause());
        throw new StartupException("interrupted while waiting for the other members", "Start the node again.");
    }

    /** Logs a new reason at once, and repeats an unchanged one at intervals. */
    private void logWaiting(String reason) {
        if (!quietPeriod.passed()) {
            return;
        }
        long nowNanos = System.nanoTime();
        if (!reason.equals(loggedReason) || nowNanos - loggedNanos > TimeUnit.MILLISECONDS.toNanos(LOG_INTERVAL_MS)) {
            LOG.warn(
                    "Member {} is still waiting to rejoin: {}. It keeps trying, and serves no clients" + " meanwhile",
                    self.getNode(),
                    reason);
            loggedReason = reason;
            loggedNanos = nowNanos;
        }
    }

    /**
     * Asks the leader to remove this member or to add it again, and returns the log index of the removal.
     *
     * @param removalIndex {@link #NOT_REMOVED_YET} to request the removal, or its log index to request readmission
     */
    private long sendRejoinRequest(NodeId leader, long removalIndex) {
        ReturnRequest request = ReturnRequest.newBuilder()
                .setAbsentSince(removalIndex)
                .setSelf(self)
                .build();
        CompletableFuture<ReturnResponse> response =
                calls.call(leader, MemberNodeServiceGrpc.getReturnMethod(), request, REJOIN_TIMEOUT_MS);
        return Waits.await(response, Deadline.inMs(REJOIN_TIMEOUT_MS)).getAbsentSince();
    }

    /**
     * Asks the other members for their leader.
     *
     * @throws StartupException if an operator has removed this member
     */
    private NodeId findLeader() throws StartupException {
        List<String> failures = new ArrayList<>();
        for (NodeId node : memberDirectory.otherNodes()) {
            try {
                MembersResponse response = Waits.await(
                        calls.call(
                                node,
                                MemberNodeServiceGrpc.getMembersMethod(),
                                MembersRequest.getDefaultInstance(),
                                RPC_TIMEOUT_MS),
                        Deadline.inMs(RPC_TIMEOUT_MS));
                MemberWatch.requireNotRemoved(new NodeId(self.getNode()), response);
                memberDirectory.addReportedMembers(response.getMembersList());
                if (!response.getLeader().isEmpty() && !response.getLeader().equals(self.getNode())) {
                    return new NodeId(response.getLeader());
                }
            } catch (RegistryException e) {
                if (memberDirectory.wasMember(node)) {
                    failures.add(node + " does not answer (" + e.getMessage() + ")");
                }
            }
        }
        throw failures.isEmpty()
                ? RegistryException.of(ErrorCode.NO_LEADER, "the other members answer, but have no leader", STATUS_HINT)
                : othersUnreachable(failures);
    }

    /** Called after the replica has started. If this member is rejoining, requests readmission until that succeeds. */
    public static MemberRejoin start(
            Replica replica, ReplicaConfig config, MemberDirectory memberDirectory, MemberCalls calls) {
        MemberRejoin rejoin = new MemberRejoin(memberDirectory, calls, config);
        if (replica.removalIndex().isPresent()) {
            Thread.ofPlatform().name("member-return").daemon().start(() -> rejoin.awaitReadmission(replica));
        }
        return rejoin;
    }

    private void awaitReadmission(Replica replica) {
        for (Optional<Long> pendingRemovalIndex = replica.removalIndex();
                pendingRemovalIndex.isPresent() && !closed;
                pendingRemovalIndex = replica.removalIndex()) {
            try {
                sendRejoinRequest(findLeader(), pendingRemovalIndex.get());
            } catch (RegistryException e) {
                logWaiting(
                        e.code() == ErrorCode.DEADLINE_EXCEEDED
                                ? "it has not caught up with the leader yet"
                                : String.valueOf(e.getMessage()));
            } catch (StartupException removed) {
                // MemberWatch learns of the removal too, and stops the node.
                return;
            }
            pause();
        }
    }

    private static boolean pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_DELAY_MS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
    }

    /** The advice is part of the message, because only the message is logged. */
    private static RegistryException othersUnreachable(List<String> failures) {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                String.join(", and ", failures)
                        + ". Start the members that are down, or check the network. If omnirelay quorum status shows"
                        + " that they are ready, check this node's certificate. If they have lost their data too, see"
                        + " \"A lost majority\" in docs/operations/recovery.md",
                STATUS_HINT);
    }
}
