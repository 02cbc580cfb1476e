package io.meshkit.raft;

import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The server's interface to its local Raft member. It proposes commands, provides the barrier for linearizable reads,
 * exposes the applied state and changes the membership of the quorum (the Raft cluster).
 *
 * <p>Futures fail only with {@link io.meshkit.api.RegistryException}; a command that the state machine rejects
 * completes normally with its {@link CommandOutcome}. Thread-safe.
 */
public interface Replica extends AutoCloseable {
    NodeId self();

    /** The leader, if this member knows one. */
    Optional<NodeId> leader();

    /**
     * Completes when the leader known to this member changes after this call, also from or to none. Never fails, but
     * is cancelled by {@link #close()}. To miss no change, call this before {@link #leader()}; the caller must bound
     * the wait itself.
     */
    CompletableFuture<Void> leaderChange();

    boolean isLeader();

    /** Returns this member's current Raft term, which never decreases. */
    long currentTerm();

    /** Handles another member's query whether the process of the term's leader has died. */
    CompletableFuture<LeaderLossVote> voteOnLeaderLoss(NodeId leader, long term);

    /**
     * Checks the start history that another member has sent (one random id for each of its starts), to detect a data
     * directory restored from an old copy. Unless the reply has an objection, the start has been recorded durably.
     */
    default GreetingReply handleGreeting(NodeId member, Incarnations startHistory) {
        return GreetingReply.NO_OBJECTION;
    }

    /** The other members that are running, have lost their data, and wait to be removed and added again. */
    default List<NodeId> membersWithoutData() {
        return List.of();
    }

    /**
     * If this member is rejoining after data loss, returns the log index at which it was removed from the quorum. It
     * has no vote until it is added again.
     */
    default Optional<Long> removalIndex() {
        return Optional.empty();
    }

    /** Returns, for operators, why this member lags or has no vote and how to fix it; empty if unknown. */
    default Optional<String> problemDescription() {
        return Optional.empty();
    }

    /** Returns the state of this member's disk and the latest reports of the others. Never blocks. */
    default DiskStatus diskStatus() {
        return DiskStatus.UNMEASURED;
    }

    /** Records what another member reports about its disk. */
    default void recordDiskReport(NodeId member, DiskReport report) {}

    /** Sets the listener that gets {@link #diskStatus} twice a second while a disk has a problem, and shortly afterwards. */
    default void onDiskStatus(Consumer<DiskStatus> listener) {}

    /** Returns the feature level (≥ 1): the version of the replicated behaviour that all members support. */
    int featureLevel();

    /**
     * Returns an error if the command needs a higher feature level than the locally applied state has, because some
     * member might not understand it. {@link #propose} checks every command this way.
     */
    default Optional<ErrorDetail> checkFeatureLevel(Command command) {
        return Optional.empty();
    }

    /**
     * Packs the command with concurrent ones into one log entry, and completes when it is applied locally. A member
     * that is not the leader appends nothing and fails with NO_LEADER and a leader hint.
     *
     * @param deadlineMs the time after which the call fails with DEADLINE_EXCEEDED
     */
    CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs);

    /** Proposes the command, letting it wait up to {@code lingerMs} for others that can share its log entry. */
    default CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs, long lingerMs) {
        return propose(command, deadlineMs);
    }

    /**
     * Implements Raft's ReadIndex, on the leader only. A member that has applied the returned log index sees every
     * mutation that was acknowledged anywhere before this call.
     */
    CompletableFuture<Long> readIndex(long deadlineMs);

    /**
     * Implements ReadIndex for a follower, whose request counts as a confirmation of the leader's term. The index
     * covers every mutation that was acknowledged before the follower read its term.
     */
    default CompletableFuture<Long> readIndexFor(NodeId follower, long followerTerm, long deadlineMs) {
        return readIndex(deadlineMs);
    }

    /** Returns how many log entries this member would keep in flight at present. Does not block. */
    default int entriesInFlightLimit() {
        return 1;
    }

    /** Completes when this member has applied the log index. */
    CompletableFuture<Void> awaitApplied(long index, long deadlineMs);

    /** On the leader, completes when it has applied all that was committed before this call, also in earlier terms. */
    default CompletableFuture<Void> awaitCommitted(long deadlineMs) {
        return readIndex(deadlineMs).thenCompose(index -> awaitApplied(index, deadlineMs));
    }

    /** Completes when this member has applied the revision, which is the registry's counter of changes. */
    CompletableFuture<Void> awaitRevision(long revision, long deadlineMs);

    /** Returns a read-only view of the currently applied state. The caller must close it. */
    StoreSnapshot snapshot();

    /** Reads from a {@link #snapshot} and closes it. The result must not refer to the snapshot. */
    default <T> T read(Function<StoreSnapshot, T> reader) {
        try (StoreSnapshot view = snapshot()) {
            return reader.apply(view);
        }
    }

    ReplicaStatus status();

    /** Takes a Raft snapshot now, and returns the log index that it covers. */
    CompletableFuture<Long> createSnapshot();

    /** Asks Raft to transfer leadership to the member; completes when it leads. Only on the leader. */
    CompletableFuture<NodeId> transferLeadership(NodeId target, long deadlineMs);

    /** Stops leading without naming a successor, so that the others hold an election. */
    default void resign() {}

    /** The quorum's members according to this member's log. */
    Membership membership();

    /** The progress of the other members; empty unless this member leads. */
    List<FollowerProgress> followers();

    /**
     * Changes the membership on the leader, and completes when the change is committed. New members catch up before the
     * change begins.
     *
     * @param from the expected current membership, from {@link #membership()}
     * @throws io.meshkit.api.RegistryException in the future: PRECONDITION_FAILED if the membership has changed,
     *     another change is in progress, or a new member does not respond; LEADERSHIP_LOST if the outcome is unknown
     */
    CompletableFuture<Void> changeMembers(Membership from, List<Member> to);

    /** Writes a checkpoint of the applied state for another member to fetch; the caller deletes it. */
    void checkpoint(Path directory) throws IOException;

    /** Returns the value of {@link StateFunction#purges} for which this member has checked its own files. */
    default long purgesCompleted() {
        return Long.MAX_VALUE;
    }

    /**
     * Sets how this member fills its open log file, which it must do before it can delete purged content.
     *
     * @param append has the leader append a large entry without effect, and returns false if that has failed
     */
    default void setLogPadding(BooleanSupplier append) {}

    @Override
    void close();
}
