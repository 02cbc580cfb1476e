package io.meshkit.server.quorum.members;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.ReturnRequest;
import io.meshkit.internal.v1.ReturnResponse;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.QuorumMemberRecord.State;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The Raft leader's side of rejoining a member that has lost its data. The member is first removed from the Raft
 * configuration, so that nothing relies on its earlier votes and acknowledgements, and then added like a new one.
 *
 * <p>The protocol's field {@code absentSince} is a log index at which that removal is committed. The member sends 0
 * to request the removal and receives the index, which it then sends back to request readmission. It repeats each
 * request until it succeeds. Thread-safe; blocks.
 */
record RejoinHandler(Replica replica, MemberChanges changes, MemberRecords memberRecords) {
    private static final MutationOptions AUDIT_OPTIONS = MutationOptions.newBuilder()
            .setReason("the member has lost its data and is rejoining automatically")
            .build();

    ReturnResponse rejoin(NodeId id, ReturnRequest request, Deadline deadline) {
        if (!replica.isLeader()) {
            throw MemberErrors.notLeader(replica.self());
        }
        requireNotRemoved(id);
        Membership membership = replica.membership();
        Optional<Member> existingMember = membership.find(id);
        MemberChanges.Requester requester = new MemberChanges.Requester(id.value(), AUDIT_OPTIONS);
        // The member was removed at log index absentSince. If this node's configuration still contains the member and
        // is no newer than that index, this node has not seen the removal, so it cannot be the current leader.
        if (existingMember.isPresent()
                && request.getAbsentSince() > 0
                && membership.logIndex() <= request.getAbsentSince()) {
            throw RegistryException.of(
                    ErrorCode.NO_LEADER,
                    id + " cannot rejoin through " + replica.self() + ", which is no longer the leader",
                    "Retry on the current leader.");
        }
        long absentSince = request.getAbsentSince();
        if (absentSince == 0) {
            runStep(id, () -> changes.removeForRejoin(requester, id), deadline);
            absentSince = committedRemovalIndex(id);
        } else if (existingMember.isEmpty()) {
            Member rejoiningMember = QuorumMembers.toMember(request.getSelf());
            runStep(id, () -> changes.addAfterRejoin(requester, rejoiningMember), deadline);
        }
        return ReturnResponse.newBuilder().setAbsentSince(absentSince).build();
    }

    private void requireNotRemoved(NodeId id) {
        Optional<QuorumMemberRecord> storedRecord = memberRecords.find(id);
        if (storedRecord
                .map(QuorumMemberRecord::getState)
                .filter(state -> state == State.REMOVED || state == State.LEAVING)
                .isPresent()) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN, id + " was removed from the quorum", MemberErrors.NEW_ID_HINT);
        }
    }

    /** Returns a committed log index at which the configuration lacks the member. Throws if there is none yet. */
    private long committedRemovalIndex(NodeId id) {
        long committedIndex = replica.status().committedIndex();
        Membership membership = replica.membership();
        if (membership.contains(id) || membership.changing() || membership.logIndex() > committedIndex) {
            throw MemberErrors.changeNotCommitted();
        }
        return committedIndex;
    }

    /** Runs a change and waits until the deadline. After a timeout the change continues, and the member retries. */
    private void runStep(NodeId id, Runnable step, Deadline deadline) {
        CompletableFuture<Void> change = changes.startExclusively("return", id, () -> {
            // An operator may have removed the member since the request arrived.
            requireNotRemoved(id);
            step.run();
        });
        Waits.await(change, MemberChanges.waitDeadline(deadline));
    }
}
