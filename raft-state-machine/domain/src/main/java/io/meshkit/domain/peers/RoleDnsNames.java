package io.meshkit.domain.peers;

import com.google.protobuf.StringValue;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.records.DnsSpellings;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegionRole;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the peer roles that differ only in case has their DNS name. The first to have a peer keeps the name
 * until its last peer is removed.
 */
public final class RoleDnsNames {
    private static final DnsSpellings ROLES = new DnsSpellings("dns-role/");

    private RoleDnsNames() {}

    /** Returns the exact name of the role that has this DNS name, or null if there is none. */
    public static @Nullable String resolve(StoreView view, String name) {
        return ROLES.find(view, name, spelling -> PeerIndexes.hasRole(view, spelling));
    }

    /** Releases or claims the DNS name of the peer's role. Must be called after its index rows are staged. */
    static void peerChanged(CommandContext context, @Nullable Peer before, @Nullable Peer after) {
        StoreView view = context.view();
        String oldRole = before == null ? "" : before.getRole();
        String role = after == null ? "" : after.getRole();
        if (!oldRole.equals(role)
                && DnsSpellings.needsRow(context, oldRole)
                && oldRole.equals(ROLES.stored(view, oldRole))
                && !PeerIndexes.hasRole(view, oldRole)) {
            context.deleteMeta(ROLES.key(oldRole));
        }
        if (DnsSpellings.needsRow(context, role) && !isLoading(context) && resolve(view, role) == null) {
            context.putMeta(ROLES.key(role), StringValue.of(role));
        }
    }

    /**
     * Returns true during a restore or a copy from another region. These load peers in order of id, so the first peer
     * loaded says nothing about which role was first.
     */
    private static boolean isLoading(CommandContext context) {
        return context.restoration().restoreProgress() != null
                || context.region().row().getRole() == RegionRole.REGION_ROLE_BACKFILLING;
    }
}
