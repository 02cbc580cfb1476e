package io.meshkit.server.quorum.members;

import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.members.MemberKind;
import io.meshkit.domain.members.MemberRows;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NoteMemberRequest;
import io.meshkit.v1.QuorumMemberRecord;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes the replicated member records, which track each Raft member's addresses and state (joining, member,
 * leaving or removed). A record is kept after its member has left the Raft configuration, so that a removed node can be
 * recognized and its id is not reused. Thread-safe.
 */
final class MemberRecords {
    private static final long WRITE_TIMEOUT_MS = 10_000;

    private final Replica replica;

    MemberRecords(Replica replica) {
        this.replica = replica;
    }

    Optional<QuorumMemberRecord> find(NodeId node) {
        return replica.read(view -> MemberRows.find(view, node.value()));
    }

    List<QuorumMemberRecord> all() {
        return replica.read(MemberKind.MEMBER::all);
    }

    /**
     * Writes the record through the Raft log.
     *
     * @param options supplies the reason and change ticket for the audit log
     * @throws RegistryException if the write is rejected, or its outcome is unknown
     */
    void write(String principal, MutationOptions options, QuorumMemberRecord record) {
        NoteMemberRequest request = NoteMemberRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder()
                        .setRequestId(RequestIds.next("member"))
                        .setReason(options.getReason())
                        .setChangeTicket(options.getChangeTicket()))
                .setMember(record)
                .build();
        Waits.awaitAccepted(
                replica.propose(Commands.wrapAsSystem(request, principal), WRITE_TIMEOUT_MS),
                Deadline.inMs(WRITE_TIMEOUT_MS));
    }
}
