package io.meshkit.domain.access;

import static io.meshkit.domain.access.AccessEndKind.ACCESS_END;

import com.google.protobuf.ByteString;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.records.SecretRows;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.KeyReader;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.TokenUseRow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines how bearer tokens are stored: keyed by id, and indexed by the id of the batch in which they were issued. Two
 * values have separate rows, which are removed with the token: the hash of the secret, so that it appears in no record
 * or audit entry, and the time of the last use, because it changes without a revision. Restoring a backup leaves the
 * existing tokens in place.
 */
public final class TokenKind extends AbstractRecordKind<AccessToken> {
    public static final TokenKind TOKEN = new TokenKind();

    public static final SecretRows SECRETS = new SecretRows("token-secret/");
    private static final String LAST_USE_PREFIX = "token-use/";

    private TokenKind() {
        super(
                RegistryRecord.RecordCase.TOKEN,
                AccessToken.getDefaultInstance(),
                AccessToken::getId,
                AccessToken::getMeta,
                (token, meta) -> token.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setToken,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(TokenHandlers.all());
        handlers.addQueries(AccessQueries.tokenQueries());
    }

    /** Returns the key prefix of the index rows of a batch; the token's id follows. */
    public static byte[] byBatchPrefix(String batch) {
        return new KeyWriter().tag(RowKeys.TOKENS_BY_BATCH).text(batch).toBytes();
    }

    /** Stores the 32-byte SHA-256 hash of the token's secret. */
    public static void putSecretHash(CommandContext context, String id, ByteString sha256) {
        SECRETS.put(context, id, sha256);
    }

    /** Returns the SHA-256 hash of the token's secret, or null if there is no such token. */
    public static @Nullable ByteString secretHash(StoreView view, String id) {
        return SECRETS.get(view, id);
    }

    /** Stores the time of a use, unless a later one is stored or the token is gone. Creates no revision. */
    public static void recordUse(CommandContext context, String id, long atMs) {
        if (atMs > lastUsedMs(context.view(), id) && TOKEN.exists(context.view(), TOKEN.ref(id))) {
            context.putMeta(
                    useKey(id), TokenUseRow.newBuilder().setLastUsedAtMs(atMs).build());
        }
    }

    /** Returns the time of the token's last recorded use in Unix ms, or 0 if there is none. */
    public static long lastUsedMs(StoreView view, String id) {
        byte[] row = view.get(Tables.META, useKey(id));
        return row == null ? 0 : Bytes.parse(TokenUseRow.parser(), row).getLastUsedAtMs();
    }

    /** Returns the time in Unix ms, or {@link Long#MAX_VALUE} for a token that does not expire. */
    static long expiresAtMs(AccessToken token) {
        return token.hasExpiresAt() ? Times.unixMs(token.getExpiresAt()) : Long.MAX_VALUE;
    }

    static List<AccessToken> ofPrincipal(StoreView view, String principal) {
        return TOKEN.all(view).stream()
                .filter(token -> token.getPrincipal().equals(principal))
                .toList();
    }

    /** Returns true if the region that issued the token did not yet know of the last end of its principal's access. */
    public static boolean precedesEndOfAccess(StoreView view, AccessToken token) {
        return token.getIssuedAfterEnd() < ACCESS_END.revisionOf(view, token.getPrincipal());
    }

    /** Returns how long an expiring token is valid after it was issued or renewed. */
    public static long lifetimeMs(AccessToken token) {
        if (token.hasRenewalPeriod()) {
            return Times.ms(token.getRenewalPeriod());
        }
        long lifetimeMs = Times.unixMs(token.getExpiresAt())
                - Times.unixMs(token.getMeta().getUpdatedAt());
        return Math.clamp(lifetimeMs, DomainLimits.TOKEN_TTL_MS_MIN, DomainLimits.TOKEN_TTL_MS_MAX);
    }

    /** Returns the key range of the rows that hold the time of each token's last use. */
    public static KeyRange useRows() {
        return KeyRange.prefix(Tables.META, useKey(""));
    }

    private static byte[] useKey(String id) {
        return (LAST_USE_PREFIX + id).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the encoded {@code lastUsedAt} field, which reads append to the stored record. */
    @Override
    public byte[] extraFields(StoreView view, byte[] key) {
        KeyReader keyReader = new KeyReader(key);
        // Skips the key's type byte; the token's id follows.
        keyReader.tag();
        long usedMs = lastUsedMs(view, keyReader.text());
        return usedMs == 0
                ? Bytes.NONE
                : Bytes.of(AccessToken.newBuilder()
                        .setLastUsedAt(Times.timestamp(usedMs))
                        .build());
    }

    @Override
    public void onChange(
            CommandContext context,
            RecordRef<AccessToken> ref,
            @Nullable AccessToken before,
            @Nullable AccessToken after) {
        if (after == null) {
            SECRETS.remove(context, ref.name());
            context.deleteMeta(useKey(ref.name()));
            // If tokens are shared between regions, leave a tombstone so that replication cannot bring this one back.
            // If the caller is the system, the removal came from another region and the replication code writes the
            // tombstone.
            if (before != null
                    && before.hasExpiresAt()
                    && context.mayShareCredentials()
                    && !context.caller().isSystem()) {
                RevokedTokens.put(context, before, Times.unixMs(before.getExpiresAt()));
            }
        }
    }

    @Override
    public List<byte[]> indexKeys(AccessToken token) {
        return token.getBatchId().isEmpty()
                ? List.of()
                : List.of(new KeyWriter()
                        .tag(RowKeys.TOKENS_BY_BATCH)
                        .text(token.getBatchId())
                        .text(token.getId())
                        .toBytes());
    }

    @Override
    public boolean affectsAccess() {
        return true;
    }

    @Override
    public void onAccessEnded(CommandContext context, AccessEnd end) {
        for (AccessToken token : ofPrincipal(context.view(), end.getPrincipal())) {
            // The tokens of an access file do not expire, and do not say which end they follow.
            if (token.hasExpiresAt()
                    ? precedesEndOfAccess(context.view(), token)
                    : AccessEndKind.precedes(context, token.getMeta(), end)) {
                context.remove(refOf(token), token);
            }
        }
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.accessRecordsMax();
    }
}
