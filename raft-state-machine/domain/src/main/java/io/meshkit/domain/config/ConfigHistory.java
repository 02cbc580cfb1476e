package io.meshkit.domain.config;

import static io.meshkit.domain.config.ConfigKind.CONFIG;

import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.JournalRows;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionRow;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads and retains the last {@link DomainLimits#CONFIG_VERSIONS_KEPT} versions of each config document.
 *
 * <p>Recent versions are read from the journal (the change history), so a write costs nothing extra. When compaction
 * removes a journal entry, its version moves to the history table. The versions of a deleted document are dropped when
 * the entry of the deletion is compacted.
 */
public final class ConfigHistory {
    private static final int MAX_VERSIONS = DomainLimits.CONFIG_VERSIONS_KEPT;

    private ConfigHistory() {}

    /**
     * One version of a document.
     *
     * @param config the document, whose JSON content is not parsed; null for a deletion
     */
    public record Version(ConfigVersion summary, @Nullable ConfigDocument config) {}

    /** Returns the versions, newest first; empty if the document has neither a record nor a history. */
    public static List<Version> listVersions(StoreView view, String name) {
        // Keyed by revision. A version that is first seen as the current record, or as the "before" value of a later
        // change, lacks the author's reason. If its own entry is found, that supplies the reason and the position.
        SequencedMap<Long, Version> versions = new LinkedHashMap<>();
        ConfigDocument stored = ConfigKind.find(view, name);
        if (stored != null) {
            ConfigRelease release = EncodedDocuments.releaseOf(stored);
            if (ConfigReleases.isRunning(release)) {
                add(versions, toRow(EncodedDocuments.candidateVersion(stored), release));
            }
            add(versions, toRow(EncodedDocuments.currentVersion(stored), ""));
        }
        try (Cursor index = newestFirst(view, Tables.INDEX, journalPrefix(name))) {
            while (versions.size() <= MAX_VERSIONS && index.next()) {
                addVersionsFromJournalEntry(view, name, RowKeys.revisionOf(index.key()), versions);
            }
        }
        try (Cursor rows = newestFirst(view, Tables.HISTORY, historyPrefix(name))) {
            while (versions.size() <= MAX_VERSIONS && rows.next()) {
                add(versions, EncodedDocuments.readConfigVersion(rows.value()));
            }
        }
        return versions.values().stream().limit(MAX_VERSIONS).toList();
    }

    /** Returns the document as written at that revision, or null if there is no such version or it is not retained. */
    public static @Nullable ConfigDocument getAtRevision(StoreView view, String name, long revision) {
        AuditEntry entry = Journal.get(view, revision);
        for (RecordChange change : entry == null ? List.<RecordChange>of() : entry.getChangesList()) {
            ConfigDocument after = change.getAfter().getConfig();
            if (after.getName().equals(name) && revision(after) == revision) {
                boolean startsRelease =
                        EncodedDocuments.releaseOf(after).getCandidate().getModRevision() == revision;
                return startsRelease
                        ? EncodedDocuments.candidateVersion(after)
                        : EncodedDocuments.currentVersion(after);
            }
        }
        // A version replicated from another region keeps that region's revision number, so its local journal entry has
        // a different number. Search all versions for it.
        for (Version version : listVersions(view, name)) {
            if (version.config() != null && version.summary().getRevision() == revision) {
                return version.config();
            }
        }
        return null;
    }

    private static void addVersionsFromJournalEntry(
            StoreView view, String name, long revision, SequencedMap<Long, Version> versions) {
        byte[] row = view.get(Tables.JOURNAL, RowKeys.journal(revision));
        if (row == null) {
            return;
        }
        AuditEntry entry = JournalRows.parse(row);
        for (RecordChange change : entry.getChangesList()) {
            if (!change.getKind().equals(CONFIG.name()) || !change.getName().equals(name)) {
                continue;
            }
            if (change.hasAfter()) {
                versionMadeBy(change, entry).ifPresent(version -> add(versions, version));
            } else {
                // Key a deletion by its negated local revision, because a version replicated from another region could
                // have the same revision number.
                versions.put(-revision, toDeletionVersion(entry));
            }
            if (change.hasBefore()) {
                ConfigDocument before =
                        EncodedDocuments.currentVersion(change.getBefore().getConfig());
                versions.putIfAbsent(revision(before), toVersion(toRow(before, "")));
            }
        }
    }

    private static void add(SequencedMap<Long, Version> versions, ConfigVersionRow row) {
        Version newer = versions.get(revision(row.getConfig()));
        // A restore can bring a candidate back, so its release can end more than once. The latest state counts.
        if (newer == null || newer.summary().getReleaseState() == ConfigReleaseState.CONFIG_RELEASE_STATE_UNSPECIFIED) {
            versions.putLast(revision(row.getConfig()), toVersion(row));
        }
    }

    /** Returns the version that a change adds to the history. A candidate is added when its release ends. */
    private static Optional<ConfigVersionRow> versionMadeBy(RecordChange change, AuditEntry entry) {
        ConfigDocument after = change.getAfter().getConfig();
        ConfigDocument before = change.getBefore().getConfig();
        ConfigRelease release = EncodedDocuments.releaseOf(after);
        return switch (release.getState()) {
            case CONFIG_RELEASE_STATE_UNSPECIFIED, UNRECOGNIZED -> Optional.of(toRow(after, entry.getReason()));
            case CONFIG_RELEASE_STATE_RUNNING -> Optional.empty();
            case CONFIG_RELEASE_STATE_PROMOTED -> Optional.of(toRow(EncodedDocuments.currentVersion(after), release));
            // A region that has copied all records may never have had the candidate.
            case CONFIG_RELEASE_STATE_ABORTED ->
                Optional.of(before)
                        .filter(record -> EncodedDocuments.releaseOf(record)
                                .getCandidate()
                                .equals(release.getCandidate()))
                        .map(record -> toRow(EncodedDocuments.candidateVersion(record), release));
        };
    }

    /**
     * Saves the document versions from journal entries that compaction has just removed, given oldest first.
     *
     * @param overlay the store with the current command's pending writes
     */
    static void moveToHistoryTable(Overlay overlay, List<AuditEntry> compactedEntries, int featureLevel) {
        TreeMap<String, TreeMap<Long, ConfigVersionRow>> rowsByDocument = new TreeMap<>();
        TreeSet<String> deletedNames = new TreeSet<>();
        for (AuditEntry entry : compactedEntries) {
            for (RecordChange change : entry.getChangesList()) {
                if (!change.getKind().equals(CONFIG.name())) {
                    continue;
                }
                TreeMap<Long, ConfigVersionRow> rows =
                        rowsByDocument.computeIfAbsent(change.getName(), documentName -> new TreeMap<>());
                if (!change.hasAfter()) {
                    deletedNames.add(change.getName());
                    rows.clear();
                    continue;
                }
                if (change.hasBefore()) {
                    ConfigDocument before =
                            EncodedDocuments.currentVersion(change.getBefore().getConfig());
                    rows.putIfAbsent(revision(before), toRow(before, ""));
                }
                versionMadeBy(change, entry).ifPresent(row -> rows.put(revision(row.getConfig()), row));
            }
        }
        rowsByDocument.forEach(
                (name, rows) -> moveToHistoryTable(overlay, name, rows, deletedNames.contains(name), featureLevel));
    }

    private static void moveToHistoryTable(
            Overlay overlay, String name, TreeMap<Long, ConfigVersionRow> rows, boolean wasDeleted, int featureLevel) {
        byte[] prefix = historyPrefix(name);
        TreeSet<Long> stored = new TreeSet<>(newestRevisions(overlay, Tables.HISTORY, prefix));
        TreeSet<Long> retainedRevisions = new TreeSet<>(rows.keySet());
        if (!wasDeleted) {
            retainedRevisions.addAll(stored);
        }
        // Versions that are still in the journal count towards the limit.
        long inJournal =
                newestRevisions(overlay, Tables.INDEX, journalPrefix(name)).size();
        ConfigDocument current = featureLevel < FeatureLevel.CONFIG_RELEASES ? null : ConfigKind.find(overlay, name);
        if (current != null && !rows.isEmpty()) {
            // Some of the journal's entries may be steps of a release.
            long newerVersions = ConfigKind.highestVersion(current)
                    - rows.lastEntry().getValue().getConfig().getMeta().getVersion();
            inJournal = newerVersions < 0 ? inJournal : Math.min(inJournal, newerVersions);
        }
        long freeSlots = MAX_VERSIONS - inJournal;
        while (retainedRevisions.size() > freeSlots) {
            retainedRevisions.pollFirst();
        }
        for (long revision : stored) {
            if (!retainedRevisions.contains(revision)) {
                overlay.delete(Tables.HISTORY, RowKeys.withRevision(prefix, revision));
            }
        }
        rows.forEach((revision, row) -> {
            if (retainedRevisions.contains(revision) && !stored.contains(revision)) {
                overlay.put(Tables.HISTORY, RowKeys.withRevision(prefix, revision), Bytes.of(row));
            }
        });
    }

    /** Returns the revisions at the end of the newest keys with the prefix, at most {@link #MAX_VERSIONS}. */
    private static List<Long> newestRevisions(StoreView view, Table table, byte[] prefix) {
        List<Long> revisions = new ArrayList<>();
        try (Cursor rows = newestFirst(view, table, prefix)) {
            while (revisions.size() < MAX_VERSIONS && rows.next()) {
                revisions.add(RowKeys.revisionOf(rows.key()));
            }
        }
        return revisions;
    }

    private static Cursor newestFirst(StoreView view, Table table, byte[] prefix) {
        return view.scanDescending(table, prefix, Keys.prefixEnd(prefix));
    }

    /**
     * Returns the key prefix of a document in the history table. Shards share that table, and their keys begin with a
     * namespace, so an empty first component keeps the two apart.
     */
    static byte[] historyPrefix(String name) {
        return new KeyWriter().text("").text(name).toBytes();
    }

    static byte[] journalPrefix(String name) {
        return RowKeys.auditByRecordPrefix(CONFIG.name(), name);
    }

    private static long revision(ConfigDocument config) {
        return config.getMeta().getModRevision();
    }

    private static ConfigVersionRow toRow(ConfigDocument config, String reason) {
        return ConfigVersionRow.newBuilder().setConfig(config).setReason(reason).build();
    }

    private static ConfigVersionRow toRow(ConfigDocument candidate, ConfigRelease release) {
        return toRow(candidate, release.getReason()).toBuilder()
                .setReleaseState(release.getState())
                .build();
    }

    private static Version toVersion(ConfigVersionRow row) {
        ConfigDocument config = row.getConfig();
        RecordMeta meta = config.getMeta();
        return new Version(
                ConfigVersion.newBuilder()
                        .setRevision(meta.getModRevision())
                        .setVersion(meta.getVersion())
                        .setUpdatedAt(meta.getUpdatedAt())
                        .setUpdatedBy(meta.getUpdatedBy())
                        .setChangeTicket(meta.getChangeTicket())
                        .setReason(row.getReason())
                        .setReleaseState(row.getReleaseState())
                        .setPurged(!EncodedDocuments.hasContent(config))
                        .build(),
                config);
    }

    private static Version toDeletionVersion(AuditEntry entry) {
        return new Version(
                ConfigVersion.newBuilder()
                        .setRevision(entry.getRevision())
                        .setUpdatedAt(entry.getTime())
                        .setUpdatedBy(entry.getActor())
                        .setChangeTicket(entry.getChangeTicket())
                        .setReason(entry.getReason())
                        .setDeleted(true)
                        .build(),
                null);
    }
}
