package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Describes one type of record, such as a peer or a shard, to the generic parts of the state machine: how it is keyed,
 * parsed and indexed, how many may exist, and which of its properties access control can match. Every record has a
 * common header, {@code RecordMeta}. Implementations are stateless.
 *
 * @param <T> the record's message
 */
public interface RecordKind<T extends Message> {
    /** Returns the name used in audit entries, which is that of the kind's field in {@link RegistryRecord}. */
    String name();

    /** Returns the first byte of its rows' keys. */
    int tag();

    Parser<T> parser();

    RecordRef<T> refOf(T record);

    /** Returns a reference from a record's name as audit entries show it, such as {@code namespace/shardId}. */
    default RecordRef<T> ref(String name) {
        KeyWriter key = new KeyWriter().tag(tag());
        String namespace = namespace(name);
        boolean isSingleSegment = namespace.isEmpty() || namespace.equals(name);
        return new RecordRef<>(
                this,
                name,
                isSingleSegment
                        ? key.text(name).toBytes()
                        : key.text(namespace)
                                .text(name.substring(namespace.length() + 1))
                                .toBytes());
    }

    RecordMeta meta(T record);

    T withMeta(T record, RecordMeta meta);

    RegistryRecord wrap(T record);

    /** Returns the maximum number of records of this kind. */
    long countMax(DomainLimits limits);

    /** Returns the error for a new record once there are {@link #countMax} of this kind. */
    default ErrorDetail limitReachedError(CommandContext context) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the registry has reached its limit of " + countMax(context.limits()) + " " + Errors.plural(name()),
                "Delete those that are no longer needed.");
    }

    /** Returns an error if a quota forbids another record in this one's namespace, otherwise null. */
    default @Nullable ErrorDetail checkQuota(CommandContext context, RecordRef<T> ref) {
        return null;
    }

    /** Returns the record's distinct keys in {@link Tables#INDEX}. */
    default List<byte[]> indexKeys(T record) {
        return List.of();
    }

    /** Returns the record's keys in the indexes that exist at the given feature level. */
    default List<byte[]> indexKeys(T record, int featureLevel) {
        return indexKeys(record);
    }

    /** Returns the version number that a new record gets. */
    default long firstVersion(CommandContext context, String name) {
        return 1;
    }

    /** Returns the version number that a record gets when it changes. It skips those that a restore has undone. */
    default long nextVersion(CommandContext context, T before, T after) {
        RecordMeta meta = meta(before);
        return 1
                + (context.mayBeRestored(meta)
                        ? Journal.highestVersion(context, refOf(before), meta)
                        : meta.getVersion());
    }

    /** Returns the record with its computed fields filled in from its other fields and its header. */
    default T withDerivedFields(T record) {
        return record;
    }

    /**
     * Returns the encoded fields that change without a revision and are therefore stored outside the record's row.
     * Appending them to the row yields the complete record.
     */
    default byte[] extraFields(StoreView view, byte[] key) {
        return Bytes.NONE;
    }

    /** Called when a record is created, changed or removed, to update the additional rows that depend on it. */
    default void onChange(CommandContext context, RecordRef<T> ref, @Nullable T before, @Nullable T after) {}

    /** Called in each region when a principal's access ends, to revoke what the principal has of this kind. */
    default void onAccessEnded(CommandContext context, AccessEnd end) {}

    /** Returns the names of the fields, apart from {@code meta}, that only the registry writes. */
    default List<String> outputOnlyFields() {
        return List.of();
    }

    /** Called when compaction has removed these journal entries, oldest first, to update the kind's history rows. */
    default void onJournalCompacted(Overlay overlay, List<AuditEntry> removedEntries, int featureLevel) {}

    /** Removes from a view of the past the history row, if any, that the record's change at this revision added. */
    default void undoHistory(Overlay pastView, T record, long revision) {}

    /** Returns true if the candidate changes nothing; of the header only labels and annotations are compared. */
    default boolean sameContent(T current, T candidate) {
        RecordMeta candidateMeta = meta(candidate);
        RecordMeta currentMeta = meta(current);
        return candidateMeta.getLabelsMap().equals(currentMeta.getLabelsMap())
                && candidateMeta.getAnnotationsMap().equals(currentMeta.getAnnotationsMap())
                && withMeta(candidate, currentMeta).equals(current);
    }

    /**
     * Returns true if the named record is replicated to other regions. By default, that is so if this kind is one that
     * a replication scope can select, and the given scope selects it.
     */
    default boolean isReplicated(ReplicationScope scope, String name) {
        return ReplicatedScope.SELECTABLE_KINDS.contains(name()) && ReplicatedScope.includesKind(scope, name());
    }

    /** Returns true if the scope replicates the records of this kind whose names have no special rule. */
    default boolean isReplicatedByDefault(ReplicationScope scope) {
        return isReplicated(scope, "");
    }

    /** Returns true if changing such a record may change a caller's permissions. */
    default boolean affectsAccess() {
        return false;
    }

    /** Returns true if a change of such a record may change what policies require of mutations. */
    default boolean affectsPolicies() {
        return false;
    }

    /**
     * Returns true if the record with that name configures the registry itself, so that only administrators may change
     * it.
     */
    default boolean isSystemRecord(String name) {
        return false;
    }

    /** Returns true if records of the kind are in namespaces. */
    default boolean hasNamespace() {
        return false;
    }

    /** Returns the namespace of the record with that name; empty if it has none. */
    default String namespace(String name) {
        return "";
    }

    /**
     * Returns true if a role binding that is limited to certain peer roles (service names) can cover records of this
     * kind.
     */
    default boolean hasPeerRole() {
        return false;
    }

    /** Returns the peer role that role bindings are matched against; empty if the record has none. */
    default String peerRole(T record) {
        return "";
    }

    /** Returns true if the records are named after config documents, so that policies for those documents apply. */
    default boolean hasDocumentName() {
        return false;
    }

    /** Returns true if records of the kind are clusters or belong to one. */
    default boolean hasCluster() {
        return false;
    }

    /** Returns the id of the cluster to which the record belongs, or its own id if it is a cluster; empty if none. */
    default String cluster(T record) {
        return "";
    }

    /** Parses a row, but leaves the JSON content of config documents serialized ({@link EncodedDocuments}). */
    default T read(byte[] row) {
        return Bytes.parse(parser(), row);
    }

    /** Returns the record in the form that {@link #read} returns. */
    default T toReadForm(T record) {
        return record;
    }

    /** Returns the record, parsed completely, or null. */
    default @Nullable T get(StoreView view, RecordRef<T> ref) {
        byte[] row = view.get(Tables.RECORDS, ref.key());
        return row == null ? null : Bytes.parse(parser(), row);
    }

    /** Returns all records of the kind, sorted by key. */
    default List<T> all(StoreView view) {
        List<T> records = new ArrayList<>();
        forEach(view, records::add);
        return records;
    }

    /** Passes all records of the kind to the consumer, sorted by key. */
    default void forEach(StoreView view, Consumer<T> consumer) {
        forEach(view, new byte[] {(byte) tag()}, Integer.MAX_VALUE, consumer);
    }

    /** Passes at most {@code max} records whose keys begin with the prefix to the consumer, sorted by key. */
    default void forEach(StoreView view, byte[] prefix, int max, Consumer<T> consumer) {
        try (Cursor cursor = view.scan(Tables.RECORDS, prefix, Keys.prefixEnd(prefix))) {
            for (int i = 0; i < max && cursor.next(); i++) {
                consumer.accept(Bytes.parse(parser(), cursor.value()));
            }
        }
    }

    default boolean exists(StoreView view, RecordRef<T> ref) {
        return view.get(Tables.RECORDS, ref.key()) != null;
    }
}
