package io.meshkit.domain.restore;

import io.meshkit.domain.bootstrap.RevocationKind;
import io.meshkit.domain.bootstrap.SpiffeIds;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.members.MemberKind;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.Revocation;
import io.meshkit.v1.TimeRow;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Locks out the members of a lost quorum after a disaster recovery. The new members have the same names and CAs as the
 * old ones, so only time distinguishes them: member certificates issued before the recovery are rejected.
 */
public final class FormerMembers {
    private static final byte[] KEY = "member-certificates-from".getBytes(StandardCharsets.US_ASCII);

    private FormerMembers() {}

    /**
     * Returns the time (Unix ms) before which a member certificate's validity must not begin, or 0 if the quorum was
     * never recovered.
     */
    public static long certificatesFromMs(StoreView view) {
        byte[] row = view.get(Tables.META, KEY);
        return row == null ? 0 : Bytes.parse(TimeRow.parser(), row).getUnixMs();
    }

    /**
     * Stores the earliest valid certificate start, and removes the member records and revocations that would prevent
     * the new members from reusing the names.
     */
    static void replace(CommandContext context, List<String> members, long certificatesFromMs) {
        context.putMeta(KEY, TimeRow.newBuilder().setUnixMs(certificatesFromMs).build());
        for (QuorumMemberRecord member : MemberKind.MEMBER.all(context.view())) {
            if (members.contains(member.getNode()) || member.getState() != QuorumMemberRecord.State.REMOVED) {
                context.remove(MemberKind.MEMBER.refOf(member), member);
            }
        }
        for (Revocation revocation : RevocationKind.REVOCATION.all(context.view())) {
            String node = SpiffeIds.memberNodeId(revocation.getSpiffeId());
            if (node != null && members.contains(node)) {
                context.remove(RevocationKind.REVOCATION.refOf(revocation), revocation);
            }
        }
    }
}
