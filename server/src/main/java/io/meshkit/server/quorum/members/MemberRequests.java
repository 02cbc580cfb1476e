package io.meshkit.server.quorum.members;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.services.HostPort;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.v1.AddQuorumMemberRequest;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.ReplaceQuorumMemberRequest;
import java.util.List;

/** Validates requests to add, replace or remove a Raft member, and converts them to Raft's types. */
final class MemberRequests {
    /**
     * The deadline for a membership change, which is unlimited because catching up may take long. Raft itself aborts
     * the change if the new member does not respond.
     */
    static final Deadline NO_DEADLINE = Deadline.inMs(100L * 365 * 24 * 3_600_000);

    /** The part of a call's deadline that is reserved for sending the response. */
    static final long RESPONSE_RESERVE_MS = 500;

    private MemberRequests() {}

    static Member toMember(AddQuorumMemberRequest request) {
        return toNewMember(QuorumMember.newBuilder()
                .setNode(request.getNode())
                .setHttpsAddress(request.getHttpsAddress())
                .setGrpcAddress(request.getGrpcAddress())
                .setRaftAddress(request.getRaftAddress())
                .setNodeAddress(request.getNodeAddress())
                .build());
    }

    static Member toMember(ReplaceQuorumMemberRequest request) {
        return toNewMember(QuorumMember.newBuilder()
                .setNode(request.getNode())
                .setHttpsAddress(request.getHttpsAddress())
                .setGrpcAddress(request.getGrpcAddress())
                .setRaftAddress(request.getRaftAddress())
                .setNodeAddress(request.getNodeAddress())
                .build());
    }

    /** Rejects wildcard addresses only in requests, because existing members may have been stored with one. */
    private static Member toNewMember(QuorumMember requested) {
        Member member = QuorumMembers.toMember(requested);
        rejectWildcard("httpsAddress", requested.getHttpsAddress());
        rejectWildcard("grpcAddress", requested.getGrpcAddress());
        rejectWildcard("raftAddress", requested.getRaftAddress());
        rejectWildcard("nodeAddress", requested.getNodeAddress());
        return member;
    }

    private static void rejectWildcard(String field, String address) {
        if (HostPort.isWildcard(address.substring(0, address.lastIndexOf(':')))) {
            throw RegistryException.invalidField(
                    field,
                    field + " '" + address + "' is a wildcard address",
                    "Specify the host at which others reach the member, such as registry-4.example.");
        }
    }

    static NodeId parseNodeId(String field, String id) {
        try {
            return new NodeId(id);
        } catch (IllegalArgumentException e) {
            throw MemberErrors.invalidNodeId(field, id);
        }
    }

    static void requireFreeAddresses(Member joiningMember, List<Member> members) {
        for (Member member : members) {
            boolean taken = member.address().equals(joiningMember.address())
                    || (!member.addresses().node().isEmpty()
                            && member.addresses()
                                    .node()
                                    .equals(joiningMember.addresses().node()));
            if (taken && !member.id().equals(joiningMember.id())) {
                throw RegistryException.of(
                        ErrorCode.ALREADY_EXISTS,
                        "the address of " + joiningMember.id() + " is already used by " + member.id(),
                        "Give the new node different ports, or remove " + member.id() + " first.");
            }
        }
    }
}
