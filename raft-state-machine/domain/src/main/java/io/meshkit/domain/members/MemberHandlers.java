package io.meshkit.domain.members;

import static io.meshkit.domain.members.MemberKind.MEMBER;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.NoteMemberRequest;
import io.meshkit.v1.NoteMemberResponse;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.QuorumMemberRecord.State;
import org.jspecify.annotations.Nullable;

/**
 * Handles NoteMember, the internal command with which the Raft leader records that a member is joining, has joined, is
 * leaving or was removed. The records serve the audit history and keep a node id from being reused; the Raft
 * configuration says who votes. A request with an unspecified state deletes the record of a node that failed
 * to join.
 */
public final class MemberHandlers {
    private MemberHandlers() {}

    /** Returns the handler, which creates the member's record or updates its state. */
    public static RecordHandler<NoteMemberRequest, QuorumMemberRecord> noteMemberHandler() {
        return RecordHandler.creating(
                MEMBER,
                NoteMemberRequest.getDefaultInstance(),
                NoteMemberResponse.getDefaultInstance(),
                request -> MEMBER.ref(request.getMember().getNode()),
                MemberHandlers::check,
                MemberHandlers::decide);
    }

    private static void check(NoteMemberRequest request, Check check) {
        check.id("member.node", request.getMember().getNode())
                .knownOrUnset("member.state", request.getMember().getState());
    }

    private static Decision<QuorumMemberRecord> decide(
            CommandContext context, NoteMemberRequest request, @Nullable QuorumMemberRecord current) {
        QuorumMemberRecord requestedMember = request.getMember();
        State previousState = current == null ? State.STATE_UNSPECIFIED : current.getState();
        return switch (requestedMember.getState()) {
            case JOINING ->
                previousState == State.STATE_UNSPECIFIED || previousState == State.JOINING
                        ? Decision.put(requestedMember)
                        : Decision.refuse(
                                Errors.of(
                                        ErrorCode.ALREADY_EXISTS,
                                        requestedMember.getNode() + " was a member of the quorum before",
                                        "Node ids cannot be reused. Move the node's data directory aside, and give the node a new id."));
            case STATE_UNSPECIFIED ->
                previousState == State.JOINING
                        ? Decision.remove()
                        : Decision.refuse(Errors.precondition(
                                "cannot cancel the join of " + requestedMember.getNode()
                                        + ", because it is not joining",
                                "To see the state of the members, run: omnirelay quorum status"));
            case MEMBER, LEAVING, REMOVED -> Decision.put(requestedMember);
            case UNRECOGNIZED -> throw new IllegalStateException("unknown member state: " + requestedMember.getState());
        };
    }
}
