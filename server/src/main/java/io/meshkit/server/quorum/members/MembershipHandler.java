package io.meshkit.server.quorum.members;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.internal.v1.ChangeMembersRequest;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.internal.v1.ReturnRequest;
import io.meshkit.internal.v1.ReturnResponse;
import io.meshkit.raft.FollowerProgress;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.ChangeQuorumMembersResponse;
import io.meshkit.v1.ListQuorumMembersResponse;
import io.meshkit.v1.QuorumMember;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves membership requests from this node's own state. It lists the Raft members with their replication progress, and
 * returns a calling node's member record. On the leader, it also starts membership changes and readmits members that
 * have lost their data. It is called for both client and member-to-member RPCs. Thread-safe; {@link #change} blocks.
 */
public final class MembershipHandler {
    private static final long UNKNOWN_MATCH_INDEX = -1;

    /** A member that has not answered the leader for this long counts as unreachable. */
    private static final long UNREACHABLE_AFTER_MS = 3_000;

    private final Replica replica;
    private final MemberDirectory directory;
    private final MemberChanges changes;
    private final MemberRecords memberRecords;
    private final String version;

    /**
     * Creates the handler.
     *
     * @param version this node's software version
     */
    public MembershipHandler(Replica replica, MemberDirectory directory, MemberChanges changes, String version) {
        this.version = version;
        this.replica = replica;
        this.directory = directory;
        this.changes = changes;
        this.memberRecords = new MemberRecords(replica);
    }

    /**
     * Returns the members, the leader, and the calling node's member record (in the field {@code asker}). It also
     * includes the hash of this node's change history up to a revision, which the caller can compare with its own.
     *
     * @param revision the revision for that hash, or 0 for the newest
     */
    public MembersResponse members(NodeId caller, long revision) {
        MembersResponse.Builder response = MembersResponse.newBuilder()
                .setLeader(replica.leader().map(NodeId::value).orElse(""))
                .setFeatureLevelMax(FeatureLevel.NEWEST)
                .setVersion(version);
        replica.membership().members().forEach(member -> response.addMembers(QuorumMembers.toProto(member)));
        memberRecords.find(caller).ifPresent(response::setAsker);
        HistoryPoint.at(replica, revision)
                .ifPresent(point -> response.setRevision(point.revision()).setHistoryHash(point.hash()));
        return response.build();
    }

    /** Lists the members. Replication progress is known only on the leader. */
    public ListQuorumMembersResponse list() {
        return ListQuorumMembersResponse.newBuilder()
                .addAllMembers(membersWithProgress())
                .addAllHistory(memberRecords.all())
                .setChange(changes.latestChange())
                .setNode(replica.self().value())
                .build();
    }

    /**
     * Lists the members, on the leader only.
     *
     * @throws RegistryException NO_LEADER if this node is not the leader
     */
    public ListQuorumMembersResponse listAsLeader() {
        if (!replica.isLeader()) {
            throw MemberErrors.notLeader(replica.self());
        }
        return list();
    }

    /**
     * Makes the change, and waits for it until the deadline.
     *
     * @throws RegistryException if it could not begin, or failed
     */
    public ChangeQuorumMembersResponse change(ChangeMembersRequest request, Deadline deadline) {
        CompletableFuture<Void> completion = changes.begin(request);
        try {
            Waits.await(completion, MemberChanges.waitDeadline(deadline));
        } catch (RegistryException e) {
            if (completion.isDone()) {
                throw e;
            }
            // The change continues, and the response shows its progress.
        }
        return ChangeQuorumMembersResponse.newBuilder()
                .setChange(changes.latestChange())
                .addAllMembers(membersWithProgress())
                .build();
    }

    /**
     * Performs the next step for a member that has lost its data: removing it, or adding it again.
     *
     * @throws RegistryException if that is not possible now; the member retries
     */
    public ReturnResponse rejoin(NodeId member, ReturnRequest request, Deadline deadline) {
        return new RejoinHandler(replica, changes, memberRecords).rejoin(member, request, deadline);
    }

    private List<QuorumMember> membersWithProgress() {
        List<FollowerProgress> followers = replica.followers();
        return directory.members().stream()
                .map(member -> withProgress(member, followers))
                .toList();
    }

    private QuorumMember withProgress(Member member, List<FollowerProgress> followers) {
        QuorumMember.Builder builder = QuorumMembers.toProto(member).toBuilder()
                .setLeader(replica.leader().equals(Optional.of(member.id())))
                .setMatchIndex(UNKNOWN_MATCH_INDEX);
        if (member.id().equals(replica.self())) {
            return builder.setReachable(true)
                    .setMatchIndex(replica.status().logEndIndex())
                    .build();
        }
        followers.stream()
                .filter(progress -> progress.member().equals(member.id()))
                .findFirst()
                .ifPresent(progress -> builder.setMatchIndex(progress.matchIndex())
                        .setReachable(progress.silentMs() < UNREACHABLE_AFTER_MS));
        return builder.build();
    }
}
