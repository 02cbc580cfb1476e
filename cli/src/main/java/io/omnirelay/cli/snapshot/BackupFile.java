package io.omnirelay.cli.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.rows.RecordDigest;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.BackupEnd;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.CredentialHash;
import io.meshkit.v1.PurgedContentHash;
import io.meshkit.v1.RegistryCounters;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.internal.backup.BackupWriter;
import io.omnirelay.transport.internal.DeterministicBytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One backup file. A full backup has all records at one revision and a range of audit entries (its <em>history</em>);
 * an incremental one has only the entries since the previous file. The entries cover the revisions after the header's
 * {@code history_after} up to its {@code revision}, and can be replayed or undone to reach any revision in between.
 *
 * <p>The header is read on opening, and the content is scanned when first needed. Not thread-safe.
 */
public final class BackupFile {
    /** The RPCs that replace records without listing the changes in their audit entries. */
    private static final Set<String> REPLACING_RPCS = Set.of("Restore", "Recover");

    private final Path path;
    private final String name;
    private final int formatVersion;
    private final BackupHeader header;
    private final long sizeBytes;
    private @Nullable Scan scan;

    /** A visitor that receives the content of a file in order. */
    public interface Reader {
        default void record(RegistryRecord record) {}

        /** Receives the checksum of the file up to its last record. */
        default void recordsEnd(byte[] checksum) {}

        default void credential(CredentialHash hash) {}

        default void renewalKey(ByteString key) {}

        default void purgedContent(PurgedContentHash hash) {}

        default void entry(AuditEntry entry) {}
    }

    private BackupFile(Path path, String name, BackupReader.Preamble start, long sizeBytes) {
        this.path = path;
        this.name = name;
        this.formatVersion = start.format();
        this.header = formatVersion == 1 ? upgradeFormat1Header(start.header()) : start.header();
        this.sizeBytes = sizeBytes;
    }

    /**
     * Opens a file and reads its header.
     *
     * @throws RegistryException INVALID_REQUEST if the file is not a backup or cannot be read; CORRUPTION if it is
     *     damaged
     */
    public static BackupFile open(Path path) {
        return open(path, path.toString());
    }

    /** @param name the name to use in messages, which differs from the path for a temporary copy */
    public static BackupFile open(Path path, String name) {
        try {
            return new BackupFile(path, name, new BackupReader(path, name).readPreamble(), Files.size(path));
        } catch (IOException e) {
            throw BackupErrors.unreadable(name, e);
        }
    }

    /**
     * Fills in the header fields that format 1 lacks, including the id of the audit history, which is derived from the
     * quorum's cluster id.
     */
    private static BackupHeader upgradeFormat1Header(BackupHeader header) {
        String cluster = header.getClusterId();
        return header.toBuilder()
                .setHistoryId(cluster.substring(0, Math.min(8, cluster.length())))
                .setSequence(Timestamps.toMillis(header.getTime()))
                .setCounters(RegistryCounters.newBuilder()
                        .setRevision(header.getRevision())
                        .setTime(header.getTime()))
                .build();
    }

    static boolean replacesRecords(AuditEntry entry) {
        return REPLACING_RPCS.contains(entry.getVerb());
    }

    /** Adds the record to the digest as the registry stores it. */
    static void addTo(RecordDigest digest, RegistryRecord record) {
        if (record.getRecordCase() != RegistryRecord.RecordCase.RECORD_NOT_SET) {
            digest.add(DeterministicBytes.of(RecordKinds.unwrap(record)));
        }
        // Include record kinds of later versions, which arrive as unknown fields.
        record.getUnknownFields().asMap().values().stream()
                .flatMap(field -> field.getLengthDelimitedList().stream())
                .forEach(payload -> digest.add(payload.toByteArray()));
    }

    public Path path() {
        return path;
    }

    /** Returns the name to use in messages. */
    public String name() {
        return name;
    }

    public boolean hasCurrentFormat() {
        return formatVersion == BackupWriter.FORMAT;
    }

    public BackupHeader header() {
        return header;
    }

    public long revision() {
        return header.getRevision();
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    public Instant time() {
        return Instant.ofEpochMilli(Timestamps.toMillis(header.getTime()));
    }

    /** Returns true if the file only records that nothing has changed since the previous backup. */
    public boolean isUnchanged() {
        return !header.getFull() && header.getHistoryAfter() == header.getRevision();
    }

    /**
     * Passes the whole content to the reader, and verifies the checksum.
     *
     * @throws RegistryException for the same reasons as {@link #open}
     */
    public BackupEnd read(Reader reader) {
        return new BackupReader(path, name).read(reader);
    }

    /** Passes only the records of an intact file to the consumer, and verifies that they are still the same. */
    void readRecords(Consumer<RegistryRecord> consumer) {
        new BackupReader(path, name).readRecords(scan().recordsChecksum, consumer);
    }

    /** Returns the digest of the records of an intact file. */
    ByteString recordDigest() {
        return scan().recordDigest.value();
    }

    /** Passes only the audit entries to the consumer. */
    public void readEntries(Consumer<AuditEntry> consumer) {
        read(new Reader() {
            @Override
            public void entry(AuditEntry entry) {
                consumer.accept(entry);
            }
        });
    }

    /** Returns the error that makes the file unusable, or empty if it is intact. */
    public Optional<RegistryException> damage() {
        return Optional.ofNullable(scan().damage);
    }

    public boolean isIntact() {
        return scan().damage == null;
    }

    /** Returns true if it has the hashes of tokens, or the key that is saved with them. */
    public boolean hasTokens() {
        return scan().hasTokens;
    }

    /** Returns the hashes of all content that had been purged when the file was saved. */
    public List<PurgedContentHash> purgedContent() {
        return scan().purgedContent;
    }

    /** Returns true if one of its audit entries belongs to a purge, so that earlier files may have purged content. */
    public boolean recordsPurge() {
        return scan().recordsPurge;
    }

    /** Returns the trailer of an intact file, with its numbers of records and entries. */
    public BackupEnd end() {
        return scan().end;
    }

    /** Returns the audit hash chain's value at the file's revision; empty for a file in format 1 without entries. */
    public ByteString endHash() {
        return formatVersion == 1 ? scan().lastHash : header.getEndHash();
    }

    /** Returns true if both files are intact, and this one's entries start exactly where the previous one's end. */
    boolean continues(BackupFile previous) {
        if (header.getHistoryAfter() != previous.revision()
                || !header.getClusterId().equals(previous.header.getClusterId())
                || !isIntact()
                || !previous.isIntact()) {
            return false;
        }
        if (formatVersion > 1) {
            return !header.getStartHash().isEmpty() && header.getStartHash().equals(previous.endHash());
        }
        AuditEntry firstEntry = scan().firstEntry;
        return firstEntry == null || previous.endHash().isEmpty() || AuditChain.follows(previous.endHash(), firstEntry);
    }

    /**
     * Returns the last revision reachable by replaying the file's entries. A restore or recovery cannot be replayed.
     */
    long reachableForwards() {
        return scan().revisionBeforeFirstRestore.orElse(revision());
    }

    /**
     * Returns the earliest revision reachable by undoing the file's entries. A restore or recovery cannot be undone.
     */
    long reachableBackwards() {
        return Math.max(header.getHistoryAfter(), scan().lastRestoreRevision);
    }

    private Scan scan() {
        if (scan == null) {
            scan = new Scan(header.getHistoryAfter());
            try {
                scan.end = read(scan);
            } catch (RegistryException e) {
                scan.damage = e;
            }
        }
        return scan;
    }

    /** The cached results of one pass over the file. */
    private static final class Scan implements Reader {
        @Nullable
        RegistryException damage;

        @Nullable
        AuditEntry firstEntry;

        final RecordDigest recordDigest = new RecordDigest();
        byte[] recordsChecksum = {};
        BackupEnd end = BackupEnd.getDefaultInstance();
        ByteString lastHash = ByteString.EMPTY;
        OptionalLong revisionBeforeFirstRestore = OptionalLong.empty();
        long lastRestoreRevision;
        boolean hasTokens;
        boolean recordsPurge;
        final List<PurgedContentHash> purgedContent = new ArrayList<>();
        /** The revision of the last entry that was read. */
        private long previousRevision;

        Scan(long historyAfter) {
            previousRevision = historyAfter;
        }

        @Override
        public void record(RegistryRecord record) {
            addTo(recordDigest, record);
        }

        @Override
        public void recordsEnd(byte[] checksum) {
            recordsChecksum = checksum;
        }

        @Override
        public void credential(CredentialHash hash) {
            hasTokens = true;
        }

        @Override
        public void renewalKey(ByteString key) {
            hasTokens = true;
        }

        @Override
        public void purgedContent(PurgedContentHash hash) {
            purgedContent.add(hash);
        }

        @Override
        public void entry(AuditEntry entry) {
            recordsPurge |= entry.getPurgedEntriesCount() > 0
                    || entry.getChangesList().stream()
                            .anyMatch(change -> change.getAfter().hasConfigPurge());
            firstEntry = firstEntry == null ? entry : firstEntry;
            if (replacesRecords(entry)) {
                revisionBeforeFirstRestore = OptionalLong.of(revisionBeforeFirstRestore.orElse(previousRevision));
                lastRestoreRevision = entry.getRevision();
            }
            previousRevision = entry.getRevision();
            lastHash = entry.getHash();
        }
    }
}
