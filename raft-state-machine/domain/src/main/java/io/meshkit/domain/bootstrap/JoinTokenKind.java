package io.meshkit.domain.bootstrap;

import com.google.protobuf.ByteString;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.records.SecretRows;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.RegistryRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines how join tokens are stored: keyed by id, and indexed by batch id and by expiry. A join token is a secret that
 * a new workload or quorum member exchanges for a certificate. The hash of the secret is in a separate row, so that it
 * appears in no record or audit entry. A restore keeps the existing tokens.
 */
public final class JoinTokenKind extends AbstractRecordKind<JoinToken> {
    public static final JoinTokenKind JOIN_TOKEN = new JoinTokenKind();

    public static final SecretRows SECRETS = new SecretRows("join-secret/");

    private JoinTokenKind() {
        super(
                RegistryRecord.RecordCase.JOIN_TOKEN,
                JoinToken.getDefaultInstance(),
                JoinToken::getId,
                JoinToken::getMeta,
                (token, meta) -> token.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setJoinToken,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(JoinTokenHandlers.all());
        handlers.addMutation(new JoinHandler());
        handlers.addQueries(BootstrapQueries.joinTokenQueries());
    }

    /** Returns the key prefix of the index rows of a batch; the token's id follows. */
    public static byte[] byBatchPrefix(String batch) {
        return new KeyWriter().tag(RowKeys.JOIN_TOKENS_BY_BATCH).text(batch).toBytes();
    }

    /** Stores the 32-byte SHA-256 hash of the token's secret. */
    public static void putSecretHash(CommandContext context, String id, ByteString sha256) {
        SECRETS.put(context, id, sha256);
    }

    /** Returns the SHA-256 hash of the token's secret, or null if there is no such token. */
    public static @Nullable ByteString secretHash(StoreView view, String id) {
        return SECRETS.get(view, id);
    }

    @Override
    public void onChange(
            CommandContext context, RecordRef<JoinToken> ref, @Nullable JoinToken before, @Nullable JoinToken after) {
        if (after == null) {
            SECRETS.remove(context, ref.name());
        }
    }

    @Override
    public List<byte[]> indexKeys(JoinToken token) {
        List<byte[]> keys = new ArrayList<>();
        if (!token.getBatchId().isEmpty()) {
            keys.add(new KeyWriter()
                    .tag(RowKeys.JOIN_TOKENS_BY_BATCH)
                    .text(token.getBatchId())
                    .text(token.getId())
                    .toBytes());
        }
        keys.add(new KeyWriter()
                .tag(RowKeys.JOIN_TOKENS_BY_EXPIRY)
                .number(Times.unixMs(token.getExpiresAt()))
                .text(token.getId())
                .toBytes());
        return keys;
    }

    /** A token for a pattern stays, because other workloads use it too. */
    @Override
    public void onAccessEnded(CommandContext context, AccessEnd end) {
        for (JoinToken token : all(context.view())) {
            if (token.getSpiffeId().equals(end.getPrincipal()) && !token.hasRevokedAt()) {
                context.change(refOf(token), token, JoinTokenHandlers.markRevoked(context, token));
            }
        }
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.accessRecordsMax();
    }

    @Override
    public boolean hasCluster() {
        return true;
    }

    @Override
    public String cluster(JoinToken token) {
        return token.getClusterId();
    }
}
