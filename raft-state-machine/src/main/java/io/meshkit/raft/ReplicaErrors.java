package io.meshkit.raft;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import java.util.Optional;

/**
 * Creates the errors with which a Raft member fails proposals and reads. Each error tells the client whether its
 * mutation may have been applied.
 */
public final class ReplicaErrors {
    public static final String RETRY_WITH_SAME_ID =
            "It may have been applied. Retry with the same request id, so that it is applied at most once.";

    /** A new leader is usually elected within one election timeout. */
    private static final long LEADER_RETRY_DELAY_MS = 100;

    private ReplicaErrors() {}

    public static RegistryException notLeader(Optional<NodeId> leader) {
        return noLeader("this node is not the leader", leader);
    }

    public static RegistryException shuttingDown(Optional<NodeId> leader) {
        return noLeader("this node is shutting down", leader);
    }

    public static RegistryException majorityUnreachable() {
        return noQuorum("the leader cannot reach a majority of the members to confirm its leadership");
    }

    public static RegistryException indexNotApplied(long index) {
        return deadlineNotApplied("timed out waiting for this node to catch up to Raft log index " + index);
    }

    /** Reports that nothing was appended because this member is not the leader. */
    public static RegistryException noLeader(String message, Optional<NodeId> leader) {
        String hint = leader.isPresent()
                ? "Retry on the leader, " + leader.get() + "."
                : "Retry when a leader has been elected.";
        ErrorDetail.Builder detail = RegistryException.detail(ErrorCode.NO_LEADER, message, hint)
                .setRetryDelay(RegistryException.millis(LEADER_RETRY_DELAY_MS));
        leader.ifPresent(id -> detail.setLeaderHint(id.value()));
        return new RegistryException(detail.build());
    }

    /** Reports that nothing was appended because a majority did not confirm the leader's term. */
    public static RegistryException noQuorum(String message) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.NO_QUORUM, message, "Check that a majority of the members is running and reachable.")
                .setRetryDelay(RegistryException.millis(LEADER_RETRY_DELAY_MS))
                .build());
    }

    /** Reports that the entry was appended, but this member lost leadership before learning the outcome. */
    public static RegistryException leadershipLost(Optional<NodeId> leader, Throwable cause) {
        ErrorDetail.Builder detail = RegistryException.detail(
                        ErrorCode.LEADERSHIP_LOST,
                        "leadership was lost while the mutation was being replicated",
                        RETRY_WITH_SAME_ID)
                .setRetryDelay(RegistryException.millis(LEADER_RETRY_DELAY_MS));
        leader.ifPresent(id -> detail.setLeaderHint(id.value()));
        return new RegistryException(detail.build(), cause);
    }

    /** Reports that the deadline passed before anything was appended, or during a read. */
    public static RegistryException deadlineNotApplied(String message) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.DEADLINE_EXCEEDED,
                        message,
                        "Retry with a longer deadline (--timeout in the CLI). If it times out again, run:"
                                + " omnirelay quorum status")
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build());
    }

    public static RegistryException internal(String message, Throwable cause, ErrorDetail.Applied applied) {
        return new RegistryException(
                RegistryException.detail(
                                ErrorCode.INTERNAL,
                                message + ": " + cause.getMessage(),
                                "See the node's log for details.")
                        .setApplied(applied)
                        .build(),
                cause);
    }
}
