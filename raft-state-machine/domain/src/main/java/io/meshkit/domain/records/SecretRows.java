package io.meshkit.domain.records;

import com.google.protobuf.ByteString;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.TokenSecretRow;
import java.nio.charset.StandardCharsets;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the SHA-256 hashes of the secrets of one kind of token (bearer tokens or join tokens), by token id. They have
 * their own rows in the meta table, so that they appear in no record or audit entry.
 *
 * @param prefix the ASCII prefix of the rows' keys
 */
public record SecretRows(String prefix) {
    /** Stages the 32-byte hash of the token's secret. */
    public void put(CommandContext context, String id, ByteString sha256) {
        context.putMeta(key(id), TokenSecretRow.newBuilder().setSha256(sha256).build());
    }

    public void remove(CommandContext context, String id) {
        context.deleteMeta(key(id));
    }

    @Nullable
    public ByteString get(StoreView view, String id) {
        byte[] row = view.get(Tables.META, key(id));
        return row == null ? null : Bytes.parse(TokenSecretRow.parser(), row).getSha256();
    }

    /** Passes the ids and hashes of the rows after {@code afterKey} to the reader, until it returns false. */
    public void scan(StoreView view, byte[] afterKey, BiPredicate<String, ByteString> reader) {
        byte[] firstKey = key("");
        byte[] end = Keys.prefixEnd(firstKey);
        byte[] from = Keys.compare(afterKey, firstKey) < 0 ? firstKey : Keys.after(afterKey);
        if (end != null && Keys.compare(from, end) >= 0) {
            return;
        }
        try (Cursor rows = view.scan(Tables.META, from, end)) {
            boolean shouldContinue = true;
            while (shouldContinue && rows.next()) {
                String id = new String(rows.key(), StandardCharsets.UTF_8).substring(prefix.length());
                shouldContinue = reader.test(
                        id, Bytes.parse(TokenSecretRow.parser(), rows.value()).getSha256());
            }
        }
    }

    private byte[] key(String id) {
        return (prefix + id).getBytes(StandardCharsets.UTF_8);
    }
}
