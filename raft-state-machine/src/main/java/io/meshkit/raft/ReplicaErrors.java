package io.meshkit.raft;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.v1.ErrorDetail;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Creates the errors with which a Raft member fails proposals and reads. Each error tells the client whether its
 * mutation may have been applied.
 */
public final class ReplicaErrors {
    private static final String RETRY_WITH_SAME_ID =
            "It may have been applied. Retry with the same request id, so that it is applied at most once.";

    /** A new leader is usually elected within one election timeout. */
    private static final long LEADER_RETRY_DELAY_MS = 100;

    private static final long OVERLOAD_RETRY_DELAY_MS = 50;

    private ReplicaErrors() {}

    /** Returns the failure without the {@link CompletionException} that a future may have put around it. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    // --- Leadership ---

    public static RegistryException notLeader(Optional<NodeId> leader) {
        return noLeader("this node is not the leader", leader);
    }

    public static RegistryException leaderNotReady(Optional<NodeId> leader) {
        return noLeader("this node was just elected leader and is not ready yet", leader);
    }

    public static RegistryException shuttingDown(Optional<NodeId> leader) {
        return noLeader("this node is shutting down", leader);
    }

    // --- Reads ---

    public static RegistryException newerTermSeen() {
        return noLeader("cannot serve the read: a newer leader may have been elected", Optional.empty());
    }

    public static RegistryException majorityUnreachable() {
        return noQuorum("the leader cannot reach a majority of the members to confirm its leadership");
    }

    public static RegistryException majorityTimedOut(long timeoutMs) {
        return noQuorum(
                "a majority of the members did not respond to the leader within " + Quantities.formatMs(timeoutMs));
    }

    public static RegistryException deadlineDuringRead() {
        return deadlineNotApplied("the read timed out while waiting for a majority to confirm the leader");
    }

    public static RegistryException indexNotApplied(long index) {
        return deadlineNotApplied("timed out waiting for this node to catch up to Raft log index " + index);
    }

    public static RegistryException revisionNotApplied(long revision) {
        return deadlineNotApplied("timed out waiting for this node to apply revision " + revision);
    }

    // --- Mutations ---

    public static RegistryException mutationTooLarge(long bytes, long bytesMax) {
        return tooLarge("the mutation has " + Quantities.formatBytes(bytes) + ", which exceeds the limit of "
                + Quantities.formatBytes(bytesMax));
    }

    public static RegistryException entryTooLarge() {
        return tooLarge("the mutation exceeds the size limit of a Raft log entry");
    }

    public static RegistryException queueFull(int queued) {
        return overloaded("the leader's queue is full: " + queued + " mutations are waiting for replication");
    }

    public static RegistryException tooManyPendingEntries() {
        return overloaded("the Raft log has too many pending entries");
    }

    public static RegistryException deadlineBeforeProposal() {
        return deadlineNotApplied("the mutation timed out before it was written to the Raft log, and was not applied");
    }

    public static RegistryException appendFailed(Throwable cause, ErrorDetail.Applied applied) {
        return internal("failed to append the mutation to the Raft log", cause, applied);
    }

    public static RegistryException outcomesMissing(int commands) {
        return internal(
                "applying a Raft log entry returned the wrong number of results",
                new IllegalStateException("expected " + commands),
                ErrorDetail.Applied.APPLIED_UNKNOWN);
    }

    // --- By error code ---

    /** Reports that nothing was appended because this member is not the leader. */
    private static RegistryException noLeader(String message, Optional<NodeId> leader) {
        String hint = leader.isPresent()
                ? "Retry on the leader, " + leader.get() + "."
                : "Retry when a leader has been elected.";
        ErrorDetail.Builder detail = RegistryException.detail(ErrorCode.NO_LEADER, message, hint)
                .setRetryDelay(RegistryException.millis(LEADER_RETRY_DELAY_MS));
        leader.ifPresent(id -> detail.setLeaderHint(id.value()));
        return new RegistryException(detail.build());
    }

    /** Reports that nothing was appended because a majority did not confirm the leader's term. */
    private static RegistryException noQuorum(String message) {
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

    private static RegistryException overloaded(String message) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.OVERLOADED, message, "Retry after a short delay, with fewer concurrent calls.")
                .setRetryDelay(RegistryException.millis(OVERLOAD_RETRY_DELAY_MS))
                .build());
    }

    private static RegistryException tooLarge(String message) {
        return RegistryException.of(ErrorCode.LIMIT_EXCEEDED, message, "Split it into smaller mutations.");
    }

    /** Reports that the deadline passed before anything was appended, or during a read. */
    private static RegistryException deadlineNotApplied(String message) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.DEADLINE_EXCEEDED,
                        message,
                        "Retry with a longer deadline (--timeout in the CLI). If it times out again, run:"
                                + " omnirelay quorum status")
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build());
    }

    /** Reports that the deadline passed during replication, so the mutation may or may not be applied. */
    public static RegistryException deadlineOutcomeUnknown() {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "the mutation timed out while it was being replicated",
                RETRY_WITH_SAME_ID);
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
