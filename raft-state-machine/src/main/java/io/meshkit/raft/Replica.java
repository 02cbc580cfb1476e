package io.meshkit.raft;

import io.meshkit.raft.health.DiskReport;
import io.meshkit.raft.health.DiskStatus;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One member of the quorum: proposes, confirms reads and shows the applied state.
 *
 * <p>Every future completes exceptionally only with {@link io.meshkit.api.RegistryException}; a rejection
 * by the domain is a normal {@link CommandOutcome}. Thread: any number.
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

    /** This member's current Raft term. Never goes back. */
    long currentTerm();

    /** This member's answer when another asks whether the leader of the term is gone. */
    CompletableFuture<LeaderLossVote> leaderLoss(NodeId leader, long term);

    /**
     * Another member announces which data directory it runs on.
     *
     * @return what this member knows about the directory; unless it objects, it has recorded the start durably
     */
    default GreetingReply greeted(NodeId member, Incarnations starts) {
        return GreetingReply.NO_OBJECTION;
    }

    /** The other members that are running, have lost their data, and wait to be removed and added again. */
    default List<NodeId> membersWithoutData() {
        return List.of();
    }

    /**
     * The log index from which this member, which has lost its data, is out of the quorum; it has no vote until it is
     * taken back. Empty if it is not returning.
     */
    default Optional<Long> absentSince() {
        return Optional.empty();
    }

    /** For operators: what keeps this member behind or without a vote, and the remedy; empty if nothing known. */
    default Optional<String> trouble() {
        return Optional.empty();
    }

    /** The state of this member's disk, and what it has heard about the others. Never blocks. */
    default DiskStatus disks() {
        return DiskStatus.UNMEASURED;
    }

    /** Records what another member reports about its disk. */
    default void diskReported(NodeId member, DiskReport report) {}

    /** Sets the listener that gets {@link #disks} twice a second while a disk has a problem, and shortly afterwards. */
    default void onDiskStatus(Consumer<DiskStatus> listener) {}

    /** The feature level that all members support, according to the state applied here; ≥ 1. */
    int featureLevel();

    /**
     * Why the command may not enter the log yet: according to the state applied here, not every member would
     * understand it. Empty if it may. {@link #propose} checks every command this way.
     */
    default Optional<ErrorDetail> tooEarly(Command command) {
        return Optional.empty();
    }

    /**
     * Packs the command with concurrent ones into one log entry and completes when it is applied here. Only on the
     * leader: another member answers NO_LEADER with a hint at the leader, and appends nothing.
     *
     * @param deadlineMs time left for the caller; after it DEADLINE_EXCEEDED
     */
    CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs);

    /** @param lingerMs how long the command may wait for others, with which it can share a log entry */
    default CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs, long lingerMs) {
        return propose(command, deadlineMs);
    }

    /**
     * The read barrier, only on the leader. Returns a log index: a member that has applied it sees every mutation that
     * was acknowledged anywhere before this call.
     */
    CompletableFuture<Long> readIndex(long deadlineMs);

    /** Completes when this member has applied the log index. */
    CompletableFuture<Void> awaitApplied(long index, long deadlineMs);

    /** Completes when this member has applied the revision. */
    CompletableFuture<Void> awaitRevision(long revision, long deadlineMs);

    /** The currently applied state. The caller closes it. */
    StoreSnapshot snapshot();

    ReplicaStatus status();

    /** Takes a snapshot now; returns the log index that it covers. */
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
     * Changes the members from those of {@code from} to these, and completes when the change is committed. Only on the
     * leader. New members first catch up; the change begins only then.
     *
     * @param from as {@link #membership()} returned it; PRECONDITION_FAILED if the membership has changed since
     * @throws io.meshkit.api.RegistryException in the future: PRECONDITION_FAILED if a change is in progress, or a new
     *     member does not answer; LEADERSHIP_LOST if the outcome is unknown
     */
    CompletableFuture<Void> changeMembers(Membership from, List<Member> to);

    /** Writes a checkpoint of the applied state for another member to fetch; the caller deletes it. */
    void checkpoint(Path directory) throws IOException;

    @Override
    void close();
}
