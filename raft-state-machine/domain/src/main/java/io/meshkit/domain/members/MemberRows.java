package io.meshkit.domain.members;

import io.meshkit.storage.StoreView;
import io.meshkit.v1.QuorumMemberRecord;
import java.util.Optional;

/**
 * Reads the records of registry servers that have joined or left the quorum. They keep node ids from being reused,
 * and identify the members that are outside the Raft configuration.
 */
public final class MemberRows {
    private MemberRows() {}

    public static Optional<QuorumMemberRecord> find(StoreView view, String node) {
        return Optional.ofNullable(MemberKind.MEMBER.get(view, MemberKind.MEMBER.ref(node)));
    }
}
