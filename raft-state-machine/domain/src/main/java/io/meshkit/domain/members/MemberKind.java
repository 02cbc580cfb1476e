package io.meshkit.domain.members;

import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.RegistryRecord;

/**
 * Defines how the state machine stores the records of servers that joined or left the quorum (the registry cluster),
 * keyed by node id. The Raft configuration says who votes; the records also cover members that are outside it.
 * Restoring a backup leaves them unchanged.
 */
public final class MemberKind extends AbstractRecordKind<QuorumMemberRecord> {
    public static final MemberKind MEMBER = new MemberKind();

    private MemberKind() {
        super(
                RegistryRecord.RecordCase.MEMBER,
                QuorumMemberRecord.getDefaultInstance(),
                QuorumMemberRecord::getNode,
                QuorumMemberRecord::getMeta,
                (member, meta) -> member.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setMember,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        // The NoteMember command creates a member's record or updates its state.
        handlers.addMutation(MemberHandlers.noteMemberHandler());
    }

    @Override
    public long countMax(DomainLimits limits) {
        return DomainLimits.MEMBERS_EVER_MAX;
    }
}
