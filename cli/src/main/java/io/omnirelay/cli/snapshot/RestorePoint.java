package io.omnirelay.cli.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RecordDigest;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reconstructs all records as of one revision, from a full backup and the audit entries between the two revisions.
 *
 * <p>The entries are replayed forwards from an older full backup, or undone from a newer one. Only the changed records
 * are held in memory; the others are streamed from the file.
 */
public final class RestorePoint {
    private final SavedHistory history;
    private final BackupFile file;
    private final BackupFile fullBackup;
    private final long revision;

    /**
     * The records that differ from the full backup, by kind and name. An empty value means that the record is absent.
     */
    private final Map<String, Optional<RegistryRecord>> overrides = new TreeMap<>();

    private Timestamp time;

    /**
     * Creates the restore point by reading the chain's audit entries.
     *
     * @param file the backup whose audit entries cover the revision
     * @param chain consecutive files, oldest first, including {@code file} and {@code fullBackup}. The registry must
     *     not have been restored between the revision and the full backup.
     */
    RestorePoint(SavedHistory history, BackupFile file, BackupFile fullBackup, List<BackupFile> chain, long revision) {
        this.history = history;
        this.file = file;
        this.fullBackup = fullBackup;
        this.revision = revision;
        this.time = chain.stream()
                .filter(each -> each.revision() == revision)
                .findFirst()
                .orElse(file)
                .header()
                .getTime();
        long baseRevision = fullBackup.revision();
        for (BackupFile chainFile : chain) {
            // The entries up to a full backup's revision are needed only to go back from it.
            if (revision >= baseRevision && (revision == baseRevision || chainFile.revision() <= baseRevision)) {
                continue;
            }
            chainFile.readEntries(entry -> {
                if (entry.getRevision() == revision && revision != baseRevision) {
                    time = entry.getTime();
                }
                if (entry.getRevision() > baseRevision && entry.getRevision() <= revision) {
                    replay(entry);
                } else if (entry.getRevision() > revision && entry.getRevision() <= baseRevision) {
                    undo(entry);
                }
            });
        }
        overrides.values().stream()
                .flatMap(Optional::stream)
                .filter(RegistryRecord::hasConfig)
                .forEach(record -> requireContent(record.getConfig()));
    }

    /** Applications would take a version without its content for an empty document. */
    private void requireContent(ConfigDocument record) {
        boolean lacksCandidate = ConfigReleases.isRunning(record.getRelease())
                && !EncodedDocuments.hasContent(ConfigReleases.candidate(record));
        if (lacksCandidate || !EncodedDocuments.hasContent(record)) {
            throw RegistryException.precondition(
                    "revision " + revision + " cannot be restored, because the version that config " + record.getName()
                            + " had then was purged",
                    "Choose a revision before "
                            + (lacksCandidate ? ConfigReleases.candidate(record) : ConfigReleases.current(record))
                                    .getMeta()
                                    .getModRevision()
                            + ", or one at which that version had been replaced.");
        }
    }

    private void replay(AuditEntry entry) {
        for (RecordChange change : entry.getChangesList()) {
            overrides.put(
                    key(change.hasAfter() ? change.getAfter() : change.getBefore()),
                    change.hasAfter() ? Optional.of(change.getAfter()) : Optional.empty());
        }
    }

    /** Entries arrive oldest first, so the first "before" value of a record is its state at the revision. */
    private void undo(AuditEntry entry) {
        for (RecordChange change : entry.getChangesList()) {
            overrides.putIfAbsent(
                    key(change.hasAfter() ? change.getAfter() : change.getBefore()),
                    change.hasBefore() ? Optional.of(change.getBefore()) : Optional.empty());
        }
    }

    private static String key(RegistryRecord record) {
        return record.getRecordCase() + " " + RecordKinds.nameOf(record);
    }

    public SavedHistory history() {
        return history;
    }

    /** Returns the backup whose audit entries cover the revision. */
    public BackupFile file() {
        return file;
    }

    /** Returns the id of the registry cluster (quorum) that was backed up. */
    public String clusterId() {
        return fullBackup.header().getClusterId();
    }

    public long revision() {
        return revision;
    }

    /** Returns a time at which this revision was the newest. */
    public Timestamp time() {
        return time;
    }

    /**
     * Compares the records with the content hash that the registry reported, if the file has one for this revision.
     *
     * @throws RegistryException CORRUPTION if they differ
     */
    public void verifyDigest() {
        ByteString reportedDigest = file.header().getRecordDigest();
        if (!reportedDigest.isEmpty()
                && file.header().getCounters().getRevision() == revision
                && !digest().equals(reportedDigest)) {
            throw RegistryException.of(
                    ErrorCode.CORRUPTION,
                    "the records of " + file.name()
                            + " do not match the content hash that the registry reported at revision " + revision,
                    "Save a new backup with a credential that can read all records, using the same version of omnirelay"
                            + " as the nodes.");
        }
    }

    ByteString digest() {
        if (overrides.isEmpty()) {
            return fullBackup.recordDigest();
        }
        RecordDigest digest = new RecordDigest();
        forEachRecord(record -> BackupFile.addTo(digest, record));
        return digest.value();
    }

    /** Passes every record to the consumer. */
    public void forEachRecord(Consumer<RegistryRecord> consumer) {
        Map<String, Optional<RegistryRecord>> remainingOverrides = new LinkedHashMap<>(overrides);
        fullBackup.readRecords(record -> {
            Optional<RegistryRecord> override =
                    remainingOverrides.isEmpty() ? null : remainingOverrides.remove(key(record));
            if (override == null) {
                consumer.accept(record);
            } else {
                override.ifPresent(consumer);
            }
        });
        remainingOverrides.values().forEach(override -> override.ifPresent(consumer));
    }
}
