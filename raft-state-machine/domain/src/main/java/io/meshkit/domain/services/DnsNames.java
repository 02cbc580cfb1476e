package io.meshkit.domain.services;

import static io.meshkit.domain.services.ServiceKind.SERVICE;

import com.google.protobuf.StringValue;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.peers.PeerIndexes;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegionRole;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Resolves conflicts between service names that differ only in case, which DNS cannot distinguish. A service is defined
 * either by a service record or implicitly by a peer role. A record takes precedence; among roles, the first to have a
 * peer keeps the name until its last peer is removed.
 *
 * <p>The winning spelling is stored in a row of the meta table, but only if it has capitals: without a row, the
 * lower-case name wins. A row is ignored unless its record or role exists, because restoring a backup can remove them
 * and leave the row.
 */
public final class DnsNames {
    /**
     * The feature level (quorum-wide version) from which these rows exist, and from which a service record's name need
     * only be a valid record id.
     */
    public static final int LEVEL = 4;

    private static final String RECORD_PREFIX = "dns-record/";
    private static final String ROLE_PREFIX = "dns-role/";

    private DnsNames() {}

    /** Returns the exact name of the service that DNS resolves this name to, or null if there is none. */
    public static @Nullable String resolve(StoreView view, String name) {
        if (!ServiceRules.fitsDns(name)) {
            return null;
        }
        String record = resolveRecord(view, name);
        return record == null ? resolveRole(view, name) : record;
    }

    /** Returns the exact name of the service record that matches the name, ignoring case; null if there is none. */
    public static @Nullable String resolveRecord(StoreView view, String name) {
        return findSpelling(view, RECORD_PREFIX, name, spelling -> SERVICE.exists(view, SERVICE.ref(spelling)));
    }

    private static @Nullable String resolveRole(StoreView view, String name) {
        return findSpelling(view, ROLE_PREFIX, name, spelling -> PeerIndexes.hasRole(view, spelling));
    }

    private static @Nullable String findSpelling(StoreView view, String prefix, String name, Predicate<String> exists) {
        String storedName = storedSpelling(view, prefix, name);
        if (storedName != null && exists.test(storedName)) {
            return storedName;
        }
        String lowerCase = ServiceRules.dnsName(name);
        return exists.test(lowerCase) ? lowerCase : null;
    }

    static void recordChanged(CommandContext context, String name, boolean exists) {
        if (needsRow(context, name)) {
            context.putMeta(key(RECORD_PREFIX, name), exists ? StringValue.of(name) : null);
        }
    }

    /** Releases or claims the DNS name of the peer's role. Must be called after its index rows are staged. */
    public static void peerChanged(CommandContext context, @Nullable Peer before, @Nullable Peer after) {
        StoreView view = context.view();
        String oldRole = before == null ? "" : before.getRole();
        String role = after == null ? "" : after.getRole();
        if (!oldRole.equals(role)
                && needsRow(context, oldRole)
                && oldRole.equals(storedSpelling(view, ROLE_PREFIX, oldRole))
                && !PeerIndexes.hasRole(view, oldRole)) {
            context.putMeta(key(ROLE_PREFIX, oldRole), null);
        }
        if (needsRow(context, role) && !isLoading(context) && resolveRole(view, role) == null) {
            context.putMeta(key(ROLE_PREFIX, role), StringValue.of(role));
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

    private static boolean needsRow(CommandContext context, String name) {
        return context.featureLevel() >= LEVEL
                && !name.equals(ServiceRules.dnsName(name))
                && ServiceRules.fitsDns(name);
    }

    private static @Nullable String storedSpelling(StoreView view, String prefix, String name) {
        byte[] row = view.get(Tables.META, key(prefix, name));
        return row == null ? null : Bytes.parse(StringValue.parser(), row).getValue();
    }

    private static byte[] key(String prefix, String name) {
        return (prefix + ServiceRules.dnsName(name)).getBytes(StandardCharsets.UTF_8);
    }
}
