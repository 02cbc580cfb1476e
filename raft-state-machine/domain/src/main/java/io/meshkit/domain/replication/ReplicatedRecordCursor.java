package io.meshkit.domain.replication;

import static io.meshkit.domain.access.BindingKind.BINDING;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import org.jspecify.annotations.Nullable;

/**
 * Iterates in key order over the records that are replicated between regions, skipping those outside the given
 * {@link ReplicationScope}. Not thread-safe.
 */
final class ReplicatedRecordCursor implements AutoCloseable {
    private final KindCatalog kinds;
    private final ReplicationScope scope;
    private final Cursor cursor;
    private RecordKind<?> kind;
    private byte[] key = Keys.EMPTY;

    /** Covers the keys {@code [from, to)}; a null {@code to} means no upper bound. */
    ReplicatedRecordCursor(
            KindCatalog kinds, StoreView view, ReplicationScope scope, byte[] from, byte @Nullable [] to) {
        this.kinds = kinds;
        this.kind = kinds.all().getFirst();
        this.scope = scope;
        this.cursor = view.scan(Tables.RECORDS, from, to);
    }

    boolean next() {
        while (cursor.next()) {
            key = cursor.key();
            // The first byte of a key identifies the record's kind.
            if (kind.tag() != key[0]) {
                kind = kinds.all().stream()
                        .filter(candidateKind -> candidateKind.tag() == key[0])
                        .findFirst()
                        .orElseThrow();
            }
            // Parse the record's name only if the scope depends on it, because parsing a million rows takes seconds.
            boolean dependsOnName = kind == BINDING || scope.getNamespacesCount() > 0;
            if (kind.isReplicated(scope, dependsOnName ? kinds.refOf(record()).name() : "")) {
                return true;
            }
        }
        return false;
    }

    byte[] key() {
        return key;
    }

    byte[] row() {
        return cursor.value();
    }

    RegistryRecord record() {
        return record(kind);
    }

    private <T extends Message> RegistryRecord record(RecordKind<T> recordKind) {
        return recordKind.wrap(Bytes.parse(recordKind.parser(), row()));
    }

    /** Returns the current record's kind and name, for messages. */
    String name() {
        return kind.name() + " " + kinds.refOf(record()).name();
    }

    @Override
    public void close() {
        cursor.close();
    }
}
