package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.EncodedParts;
import io.meshkit.domain.rows.JournalRows;
import io.meshkit.domain.rows.JournalSummaries;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.AuditActions;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PurgedEntry;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the journal, the history of all changes. It has one audit entry per revision, and serves as both the
 * audit trail and the source of watches (docs/adr/state-machine.md). Each entry's hash includes the previous one's, so
 * tampering can be detected.
 *
 * <p>A row (the stored value) is the entry's deterministic encoding with {@code hash} as the last field, so the hashed
 * bytes are a prefix of the stored ones. It may be stored compressed ({@link JournalRows}); hashes and sizes refer to
 * the uncompressed row.
 */
public final class Journal {
    /** The protobuf tag of the hash field: its number, and wire type 2 (length-delimited). */
    private static final int HASH_TAG = AuditEntry.HASH_FIELD_NUMBER << 3 | 2;

    /** The size of the encoded hash field: one byte each for the tag and the length, and the hash. */
    private static final int HASH_FIELD_BYTES = 2 + StateRows.HASH_BYTES;

    /** Limits the search for a record's version numbers, which is part of a write. */
    private static final int INDEX_ROWS_MAX = 100;

    /** Holds the uncompressed row while it is hashed and compressed. Reused for all commands of a log entry. */
    private byte[] buffer = Bytes.NONE;

    /** Creates a writer for one Raft log entry. Not thread-safe. */
    Journal() {}

    /**
     * Appends the audit entry of a command whose changes were just committed.
     *
     * @param overlay buffers the writes of the current Raft log entry
     * @param origin the region and position at which a change of replicated records was first made, or null
     */
    AuditEntry append(
            Overlay overlay, CommandContext context, String rpcName, @Nullable ChangeOrigin origin, long logIndex) {
        MutationOptions options = context.options();
        AuditEntry head = AuditEntry.newBuilder()
                .setRevision(context.counters().revision)
                .setTime(context.time())
                .setActor(context.principal())
                .setVerb(rpcName)
                .setReason(options.getReason())
                .setChangeTicket(options.getChangeTicket())
                .setRequestId(options.getRequestId())
                .build();
        AuditEntry.Builder tail = AuditEntry.newBuilder()
                .setTerm(context.term())
                .setLogIndex(logIndex)
                .setCredential(context.caller().credentialLabel())
                .setActorName(context.caller().credential().getDisplayName())
                .addAllDenied(context.denials())
                .addAllPurgedEntries(context.purgedEntries());
        if (context.featureLevel() >= FeatureLevel.AUDIT_ACTIONS && !options.getRequestApproval()) {
            AuditActions.of(context.command()).ifPresent(tail::setAction);
        }
        if (origin != null) {
            tail.setOrigin(origin);
        }
        return append(overlay, context.counters(), head, context.encodedChanges(), tail.build());
    }

    /**
     * Writes the entry with its hash and its indexes under its revision, and advances the hash chain.
     *
     * @param head the fields before the changes
     * @param tail the fields after the changes, except the hash
     */
    private AuditEntry append(
            Overlay overlay, StateCounters counters, AuditEntry head, List<EncodedChange> changes, AuditEntry tail) {
        List<JournalRows.Repeat> repeats = new ArrayList<>();
        boolean compress = counters.featureLevel >= FeatureLevel.PACKED_JOURNAL;
        int contentBytes = encode(Bytes.of(head), changes, Bytes.of(tail), compress ? repeats : null);
        int uncompressedBytes = contentBytes + HASH_FIELD_BYTES;
        byte[] row = buffer;
        // Hash the content, and then append the hash field to the buffer by hand.
        byte[] hash = hash(counters.chainHashBytes(), row, contentBytes);
        row[contentBytes] = (byte) HASH_TAG;
        row[contentBytes + 1] = (byte) hash.length;
        System.arraycopy(hash, 0, row, contentBytes + 2, hash.length);
        counters.setChainHash(hash);
        AuditEntry entry = head.toBuilder()
                .addAllChanges(EncodedChange.toMessages(changes))
                .mergeFrom(tail)
                .setHash(UnsafeByteOperations.unsafeWrap(hash))
                .build();

        // pack replaces the repeats (bytes that a record's new version shares with its old one) with back-references.
        put(overlay, counters, entry, JournalRows.pack(row, uncompressedBytes, repeats), uncompressedBytes);
        return entry;
    }

    /** Writes an audit entry from a backup unchanged, and makes it the newest one. */
    static void restoreEntry(Overlay overlay, StateCounters counters, AuditEntry entry) {
        // Records a gap in the revisions, if there is one before this entry.
        counters.skipTo(entry.getRevision());
        counters.revision = entry.getRevision();
        counters.chainHash = entry.getHash();
        byte[] row = toRow(entry);
        put(overlay, counters, entry, row, row.length);
    }

    /** Returns the uncompressed row of an entry that already has its hash. */
    private static byte[] toRow(AuditEntry entry) {
        ByteString content =
                ByteString.copyFrom(Bytes.of(entry.toBuilder().clearHash().build()));
        return content.concat(
                        AuditEntry.newBuilder().setHash(entry.getHash()).build().toByteString())
                .toByteArray();
    }

    /**
     * Passes each record of an entry through the function, and replaces the entry if that changes one. The entry keeps its
     * hash, so later ones still follow from it. The present command's entry records a hash of what is left.
     *
     * @return the number of bytes read
     */
    public static long redact(CommandContext context, long revision, UnaryOperator<RegistryRecord> withoutContent) {
        byte[] key = RowKeys.journal(revision);
        byte[] row = JournalRows.unpack(Objects.requireNonNull(context.overlay().get(Tables.JOURNAL, key)));
        AuditEntry original = EncodedDocuments.readAuditEntry(row);
        AuditEntry.Builder entry = original.toBuilder();
        for (RecordChange.Builder change : entry.getChangesBuilderList()) {
            if (change.hasBefore()) {
                change.setBefore(withoutContent.apply(change.getBefore()));
            }
            if (change.hasAfter()) {
                change.setAfter(withoutContent.apply(change.getAfter()));
            }
        }
        if (entry.build().equals(original)) {
            return row.length;
        }
        if (entry.hasOrigin()) {
            // The response that other regions keep for a retry may contain the record.
            entry.getOriginBuilder().clearRetry();
        }
        AuditEntry redacted = entry.setPurgedBy(context.nextRevision()).build();
        byte[] newRow = toRow(redacted);
        context.overlay().put(Tables.JOURNAL, key, newRow);
        byte[] content = Bytes.of(redacted);
        context.purgedEntries()
                .add(PurgedEntry.newBuilder()
                        .setRevision(revision)
                        .setHash(ByteString.copyFrom(hash(hashBefore(context, key), content, content.length)))
                        .build());
        context.forceAuditEntry();
        StateCounters counters = context.counters();
        counters.journalBytes += newRow.length - row.length;
        // A watch or a region that replayed the entry would take the missing content for an empty document.
        counters.lowWatermark = Math.max(counters.lowWatermark, revision + 1);
        return row.length;
    }

    private static byte[] hashBefore(CommandContext context, byte[] key) {
        try (Cursor earlier = context.overlay().scanDescending(Tables.JOURNAL, Bytes.NONE, key)) {
            ByteString hash =
                    earlier.next() ? JournalRows.parse(earlier.value()).getHash() : context.counters().auditBaseHash;
            return hash.isEmpty() ? new byte[StateRows.HASH_BYTES] : hash.toByteArray();
        }
    }

    private static void put(
            Overlay overlay, StateCounters counters, AuditEntry entry, byte[] row, int uncompressedBytes) {
        overlay.put(Tables.JOURNAL, RowKeys.journal(entry.getRevision()), row);
        RowKeys.auditIndex(entry).forEach(key -> overlay.put(Tables.INDEX, key, Bytes.NONE));
        if (counters.featureLevel >= FeatureLevel.JOURNAL_SUMMARIES) {
            JournalSummaries.add(overlay, entry);
        }
        counters.journalBytes += uncompressedBytes;
    }

    /** Serializes the entry into the buffer, leaving room for its hash, and returns the number of bytes written. */
    private int encode(
            byte[] head, List<EncodedChange> changes, byte[] tail, @Nullable List<JournalRows.Repeat> repeats) {
        int bytes = head.length + tail.length + HASH_FIELD_BYTES;
        for (EncodedChange change : changes) {
            bytes += EncodedParts.size(AuditEntry.CHANGES_FIELD_NUMBER, change.size());
        }
        if (buffer.length < bytes) {
            buffer = new byte[bytes];
        }
        CodedOutputStream out = CodedOutputStream.newInstance(buffer, 0, bytes - HASH_FIELD_BYTES);
        try {
            out.writeRawBytes(head);
            for (EncodedChange change : changes) {
                EncodedParts.writeHeader(out, AuditEntry.CHANGES_FIELD_NUMBER, change.size());
                change.writeTo(out, repeats);
            }
            out.writeRawBytes(tail);
        } catch (IOException e) {
            throw new IllegalStateException("failed to serialize into a preallocated array", e);
        }
        out.checkNoSpaceLeft();
        return bytes - HASH_FIELD_BYTES;
    }

    /**
     * Returns the entry of the revision, or null if there is none or it was compacted. Config content is not parsed.
     */
    public static @Nullable AuditEntry get(StoreView view, long revision) {
        byte[] row = view.get(Tables.JOURNAL, RowKeys.journal(revision));
        return row == null ? null : JournalRows.parse(row);
    }

    /** Returns the highest version number that the header or the journal has for the record. */
    static long highestVersion(CommandContext context, RecordRef<?> ref, RecordMeta header) {
        byte[] prefix = RowKeys.auditByRecordPrefix(ref.kind().name(), ref.name());
        long highest = header.getVersion();
        long createRevision = Long.MAX_VALUE;
        try (Cursor index = context.view().scanDescending(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            for (int rows = 0;
                    rows < INDEX_ROWS_MAX && createRevision > header.getCreateRevision() && index.next();
                    rows++) {
                long revision = RowKeys.revisionOf(index.key());
                if (revision == header.getModRevision()) {
                    break;
                }
                // If the record was deleted and created again, the last change before each creation counts too.
                if (revision < createRevision) {
                    RecordChange change = changeIn(
                            Objects.requireNonNull(get(context.view(), revision)),
                            ref.kind().name(),
                            ref.name());
                    RegistryRecord record = change.hasAfter() ? change.getAfter() : change.getBefore();
                    RecordMeta last = context.kinds().kindOf(record).meta(KindCatalog.unwrap(record));
                    highest = Math.max(highest, last.getVersion());
                    // A deletion may have removed a restored record, whose number is not the highest.
                    createRevision = change.hasAfter() ? last.getCreateRevision() : createRevision;
                }
            }
        }
        return highest;
    }

    /** Returns the change of a record that the entry is known to have. */
    public static RecordChange changeIn(AuditEntry entry, String kind, String name) {
        return entry.getChangesList().stream()
                .filter(change ->
                        change.getKind().equals(kind) && change.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Receives the entries of a scan. */
    public interface Reader {
        /** Accepts one entry, and returns true to continue the scan. */
        boolean read(AuditEntry entry);
    }

    /** Reads the retained entries of the revisions {@code [from, to)}, in order. */
    public static void scan(StoreView view, long from, long to, Reader reader) {
        try (Cursor cursor = view.scan(Tables.JOURNAL, RowKeys.journal(from), RowKeys.journal(to))) {
            while (cursor.next()) {
                if (!reader.read(JournalRows.parse(cursor.value()))) {
                    return;
                }
            }
        }
    }

    /** Returns true if the entry's hash matches its content and the previous entry's hash. */
    public static boolean hasValidHash(byte[] previousHash, AuditEntry entry) {
        byte[] content = Bytes.of(entry.toBuilder().clearHash().build());
        return ByteString.copyFrom(hash(previousHash, content, content.length)).equals(entry.getHash());
    }

    private static byte[] hash(byte[] previousHash, byte[] content, int contentBytes) {
        MessageDigest digest = Bytes.sha256();
        digest.update(previousHash);
        digest.update(content, 0, contentBytes);
        return digest.digest();
    }
}
