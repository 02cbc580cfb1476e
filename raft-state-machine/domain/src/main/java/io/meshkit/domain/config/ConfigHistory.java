package io.meshkit.domain.config;

import static io.meshkit.domain.config.ConfigKind.CONFIG;

import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.FencingFloor;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and retains the last {@link DomainLimits#CONFIG_VERSIONS_KEPT} versions of each config document.
 *
 * <p>Recent versions are read from the journal (the change history), so a write costs nothing extra. When compaction
 * removes a journal entry, its version moves to the history table. The versions of a deleted document are dropped when
 * the entry of the deletion is compacted.
 */
public final class ConfigHistory {
    static final int MAX_VERSIONS = DomainLimits.CONFIG_VERSIONS_KEPT;
    private static final long SCAN_BYTES_MAX = 8 << 20;

    private ConfigHistory() {}

    /** Returns the versions, newest first; empty if the document has neither a record nor a history. */
    public static List<Version> listVersions(StoreView view, String name) {
        return VersionScan.until(view, name, scan -> scan.size() > MAX_VERSIONS).versions().stream()
                .limit(MAX_VERSIONS)
                .toList();
    }

    /** Returns the version with this revision, or null if there is none or it is not retained. */
    public static @Nullable Version findByRevision(StoreView view, String name, long revision) {
        return VersionScan.until(view, name, scan -> scan.hasPassed(revision) || isLong(scan)).versions().stream()
                .filter(version -> version.config() != null && version.summary().getRevision() == revision)
                .findFirst()
                .or(() -> firstVersionFrom(view, name, revision)
                        .filter(found -> found.summary().getRevision() == revision))
                .orElse(null);
    }

    /** Returns the versions with this number, newest first. Only 0.7.0 and earlier releases have used one twice. */
    static List<Version> findByNumber(StoreView view, String name, long number) {
        VersionScan scan = VersionScan.until(view, name, ConfigHistory::isLong);
        List<Version> found = scan.versions().stream()
                .filter(version -> version.summary().getVersion() == number)
                .toList();
        if (!found.isEmpty() || scan.isComplete()) {
            return found;
        }
        // The numbers ascend with the revisions, so a binary search finds an older one.
        long low = 0;
        for (long high = FencingFloor.MAX; low < high; ) {
            long middle = (low + high) >>> 1;
            if (firstVersionFrom(view, name, middle)
                    .filter(version -> version.summary().getVersion() < number)
                    .isPresent()) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return firstVersionFrom(view, name, low)
                .filter(version -> version.summary().getVersion() == number)
                .stream()
                .toList();
    }

    /** Returns the latest version that had the candidate's content, if its release was aborted. */
    public static Optional<ConfigVersion> findAborted(StoreView view, ConfigDocument candidate) {
        return listVersions(view, candidate.getName()).stream()
                .filter(version ->
                        version.summary().getRevision() != candidate.getMeta().getModRevision())
                .filter(version -> version.content()
                        .map(EncodedDocuments::contentOf)
                        .equals(Optional.of(EncodedDocuments.contentOf(candidate))))
                .findFirst()
                .map(Version::summary)
                .filter(version -> version.getReleaseState() == ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED);
    }

    static boolean isLong(VersionScan scan) {
        return scan.size() > MAX_VERSIONS && scan.bytesRead() > SCAN_BYTES_MAX;
    }

    /** Returns the newest version that the document had after its first entry from this revision on. It has no state. */
    private static Optional<Version> firstVersionFrom(StoreView view, String name, long revision) {
        byte[] prefix = journalPrefix(name);
        try (Cursor index = view.scan(Tables.INDEX, RowKeys.withRevision(prefix, revision), Keys.prefixEnd(prefix))) {
            AuditEntry entry = index.next() ? Journal.get(view, RowKeys.revisionOf(index.key())) : null;
            return Stream.ofNullable(entry)
                    .flatMap(each -> changesOf(each, name))
                    .map(change -> (change.hasAfter() ? change.getAfter() : change.getBefore()).getConfig())
                    .map(record -> ConfigReleases.isRunning(EncodedDocuments.releaseOf(record))
                            ? EncodedDocuments.candidateVersion(record)
                            : EncodedDocuments.currentVersion(record))
                    .map(version -> Version.of(toRow(version, "")))
                    .findFirst();
        }
    }

    static Stream<RecordChange> changesOf(AuditEntry entry, String name) {
        return entry.getChangesList().stream()
                .filter(change -> change.getKind().equals(CONFIG.name())
                        && change.getName().equals(name));
    }

    /** Stores a version that has no entry in the journal, and drops the oldest rows. */
    static void addRow(CommandContext context, ConfigDocument version) {
        byte[] prefix = historyPrefix(version.getName());
        context.putRow(Tables.HISTORY, RowKeys.withRevision(prefix, revision(version)), toRow(version, ""));
        newestRevisions(context.view(), Tables.HISTORY, prefix, Integer.MAX_VALUE).stream()
                .skip(MAX_VERSIONS)
                .forEach(old -> context.deleteRow(Tables.HISTORY, RowKeys.withRevision(prefix, old)));
    }

    /** Returns the version that a change adds to the history. A candidate is added when its release ends. */
    static Optional<ConfigVersionRow> versionMadeBy(RecordChange change, AuditEntry entry) {
        ConfigDocument after = change.getAfter().getConfig();
        ConfigDocument before = change.getBefore().getConfig();
        ConfigRelease release = EncodedDocuments.releaseOf(after);
        Optional<ConfigVersionRow> made = switch (release.getState()) {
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
        long previous = revision(EncodedDocuments.currentVersion(before));
        // What a restore of 0.7.0 has replaced is not the predecessor of the version that it has brought back.
        return made.map(
                row -> previous < revision(row.getConfig()) && !entry.getVerb().equals("Restore")
                        ? row.toBuilder().setPreviousRevision(previous).build()
                        : row);
    }

    /**
     * Saves the document versions from journal entries that compaction has just removed, given oldest first.
     *
     * @param overlay the store with the current command's pending writes
     */
    static void moveToHistoryTable(Overlay overlay, List<AuditEntry> compactedEntries, int featureLevel) {
        TreeMap<String, TreeMap<Long, ConfigVersionRow>> rowsByDocument = new TreeMap<>();
        TreeSet<String> deletedNames = new TreeSet<>();
        TreeMap<String, Long> lastRevisions = new TreeMap<>();
        for (AuditEntry entry : compactedEntries) {
            for (RecordChange change : entry.getChangesList()) {
                if (!change.getKind().equals(CONFIG.name())) {
                    continue;
                }
                TreeMap<Long, ConfigVersionRow> rows =
                        rowsByDocument.computeIfAbsent(change.getName(), documentName -> new TreeMap<>());
                lastRevisions.put(
                        change.getName(),
                        Math.max(
                                entry.getRevision(),
                                revision((change.hasAfter() ? change.getAfter() : change.getBefore()).getConfig())));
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
                versionMadeBy(change, entry)
                        .map(row -> featureLevel < FeatureLevel.UNIQUE_VERSIONS
                                ? row.toBuilder().clearPreviousRevision().build()
                                : row)
                        // A version that a restore of 0.7.0 has brought back keeps its predecessor.
                        .ifPresent(row -> rows.merge(
                                revision(row.getConfig()),
                                row,
                                (first, again) -> again.toBuilder()
                                        .setPreviousRevision(first.getPreviousRevision())
                                        .build()));
            }
        }
        rowsByDocument.forEach((name, rows) -> moveToHistoryTable(
                overlay, name, rows, deletedNames.contains(name), lastRevisions.getOrDefault(name, 0L), featureLevel));
    }

    private static void moveToHistoryTable(
            Overlay overlay,
            String name,
            TreeMap<Long, ConfigVersionRow> rows,
            boolean wasDeleted,
            long lastRevision,
            int featureLevel) {
        byte[] prefix = historyPrefix(name);
        boolean hasRestoredRows = featureLevel >= FeatureLevel.UNIQUE_VERSIONS;
        TreeSet<Long> stored = new TreeSet<>(
                newestRevisions(overlay, Tables.HISTORY, prefix, hasRestoredRows ? Integer.MAX_VALUE : MAX_VERSIONS));
        if (hasRestoredRows) {
            // The versions that a later restore has written are left alone.
            stored.tailSet(lastRevision, false).clear();
        }
        TreeSet<Long> retainedRevisions = new TreeSet<>(rows.keySet());
        if (!wasDeleted) {
            retainedRevisions.addAll(stored);
        }
        // Versions that are still in the journal count towards the limit.
        long inJournal = newestRevisions(overlay, Tables.INDEX, journalPrefix(name), MAX_VERSIONS)
                .size();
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

    /** Returns the revisions at the end of the newest keys with the prefix. */
    private static List<Long> newestRevisions(StoreView view, Table table, byte[] prefix, int countMax) {
        List<Long> revisions = new ArrayList<>();
        try (Cursor rows = newestFirst(view, table, prefix)) {
            while (revisions.size() < countMax && rows.next()) {
                revisions.add(RowKeys.revisionOf(rows.key()));
            }
        }
        return revisions;
    }

    static Cursor newestFirst(StoreView view, Table table, byte[] prefix) {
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

    static ConfigVersionRow toRow(ConfigDocument config, String reason) {
        return ConfigVersionRow.newBuilder().setConfig(config).setReason(reason).build();
    }

    static ConfigVersionRow toRow(ConfigDocument candidate, ConfigRelease release) {
        ConfigVersionRow.Builder row =
                toRow(candidate, release.getReason()).toBuilder().setReleaseState(release.getState());
        // The rows of a release that has ended before feature level 8 must stay as they were.
        return (release.hasEndedAt() || ConfigReleases.isRunning(release) ? row.setRelease(release) : row).build();
    }
}
