package io.meshkit.server.quorum.members;

import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.storage.CorruptionException;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.QuorumMemberRecord.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All members of the quorum: those of the Raft configuration, and those that are outside it because they are joining,
 * being repaired, or not completely removed. Whatever lists the members, needs all of them, or needs a spare one,
 * decides from the roster. Only Raft's own majorities use the configuration alone.
 *
 * @param outside the records of the members that are outside the configuration
 */
public record Roster(Membership configuration, List<QuorumMemberRecord> outside) {

    /** Reads the roster as this node knows it. */
    public static Roster of(Replica replica) {
        Membership configuration = replica.membership();
        try {
            return new Roster(
                    configuration,
                    new MemberRecords(replica)
                            .all().stream()
                                    .filter(record -> record.getState() != State.REMOVED
                                            && !configuration.contains(new NodeId(record.getNode())))
                                    .toList());
        } catch (CorruptionException e) {
            // The store has reported the damage. The node must still show its status and reach the other members.
            return new Roster(configuration, List.of());
        }
    }

    /** Returns all members. Those outside the configuration have no vote, so their role is that of a listener. */
    public List<Member> members() {
        return Stream.concat(configuration.members().stream(), outside.stream().map(QuorumMembers::toMember))
                .toList();
    }

    /** Returns the voters, and the members that will vote again once they are repaired. */
    public List<Member> permanentMembers() {
        return Stream.concat(
                        configuration.voters().stream(),
                        outside.stream()
                                .filter(record -> record.getState() == State.MEMBER)
                                .map(QuorumMembers::toMember))
                .toList();
    }

    public List<NodeId> ids() {
        return members().stream().map(Member::id).toList();
    }

    Optional<Member> find(NodeId id) {
        return members().stream().filter(member -> member.id().equals(id)).findFirst();
    }
}
