package io.meshkit.domain.access;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.SharedCredentials.RevokedToken;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Tombstones for revoked bearer tokens, kept until the tokens would have expired. Regions that share credentials copy
 * tokens from each other, and revoking a token removes its record. Without a tombstone, the token would be copied back
 * from a region that has not received the revocation yet.
 */
public final class RevokedTokens {
    private static final String PREFIX = "token-revoked/";
    /** The number of existing tombstones that each insert checks for expiry, so that they do not accumulate. */
    private static final int SWEEP_MAX = 8;

    private RevokedTokens() {}

    /** Returns the prefix of the rows in the meta table. */
    public static byte[] prefix() {
        return key("");
    }

    public static boolean contains(StoreView view, String id) {
        return view.get(Tables.META, key(id)) != null;
    }

    /**
     * Stores a tombstone. A renewable token's tombstone never expires, as a partitioned region may keep renewing the
     * token.
     */
    public static void put(CommandContext context, AccessToken token, long expiresAtMs) {
        put(context, token.getId(), token.hasRenewalPeriod() ? Long.MAX_VALUE : expiresAtMs);
    }

    public static void put(CommandContext context, String id, long expiresAtMs) {
        List<String> expiredIds = new ArrayList<>();
        // Sweep the tombstones that follow this id. Ids are random, so over time all of them are checked.
        try (Cursor rows = context.view().scan(Tables.META, key(id), Keys.prefixEnd(prefix()))) {
            for (int i = 0; i < SWEEP_MAX && rows.next(); i++) {
                RevokedToken row = Bytes.parse(RevokedToken.parser(), rows.value());
                if (row.getExpiresAtMs() < context.timeMs()) {
                    expiredIds.add(row.getId());
                }
            }
        }
        expiredIds.forEach(expiredId -> context.deleteMeta(key(expiredId)));
        context.putMeta(
                key(id),
                RevokedToken.newBuilder().setId(id).setExpiresAtMs(expiresAtMs).build());
    }

    private static byte[] key(String id) {
        return (PREFIX + id).getBytes(StandardCharsets.UTF_8);
    }
}
