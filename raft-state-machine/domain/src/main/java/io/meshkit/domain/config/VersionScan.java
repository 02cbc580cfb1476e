package io.meshkit.domain.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionRow;
import io.meshkit.v1.ConfigVersionState;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The newest versions of one document, collected from its record, the journal and the history table. The state of
 * each follows from the versions after it, so it is not stored. Not thread-safe.
 */
final class VersionScan {
    private final StoreView view;
    private final String name;
    private final @Nullable ConfigDocument record;

    /** Newest first. A version is at twice its revision, which leaves a place for a deletion directly after it. */
    private final NavigableMap<Long, Version> byPosition = new TreeMap<>(Comparator.reverseOrder());

    /** The version that each deletion has removed, by the deletion's position. */
    private final Map<Long, RecordMeta> removedVersions = new TreeMap<>();

    /** The revisions of the versions from 0.7.0 whose predecessor may be any older one. */
    private final Set<Long> withoutPredecessor = new TreeSet<>();

    private long lastChangeRevision;
    private long bytesRead;
    private boolean isComplete = true;

    private VersionScan(StoreView view, String name) {
        this.view = view;
        this.name = name;
        this.record = ConfigKind.find(view, name);
    }

    /** Reads ever older versions until the condition holds, or none are left. */
    static VersionScan until(StoreView view, String name, Predicate<VersionScan> isEnough) {
        VersionScan scan = new VersionScan(view, name);
        if (scan.record != null) {
            scan.addVersionsOf(scan.record);
        }
        Predicate<VersionScan> mayStop =
                isEnough.and(_ -> scan.withoutPredecessor.isEmpty() || ConfigHistory.isLong(scan));
        scan.readJournal(mayStop);
        scan.readHistoryTable(mayStop);
        return scan;
    }

    private void readJournal(Predicate<VersionScan> isEnough) {
        try (Cursor index = ConfigHistory.newestFirst(view, Tables.INDEX, ConfigHistory.journalPrefix(name))) {
            while (isComplete && index.next()) {
                isComplete = !isEnough.test(this);
                AuditEntry entry = isComplete ? Journal.get(view, RowKeys.revisionOf(index.key())) : null;
                if (entry != null) {
                    bytesRead += entry.getSerializedSize();
                    ConfigHistory.changesOf(entry, name).forEach(change -> add(change, entry));
                }
            }
        }
    }

    /** Most rows are older than the journal's entries, but a restore adds its versions at once. */
    private void readHistoryTable(Predicate<VersionScan> isEnough) {
        long oldestPosition = byPosition.isEmpty() ? Long.MAX_VALUE : byPosition.lastKey();
        try (Cursor rows = ConfigHistory.newestFirst(view, Tables.HISTORY, ConfigHistory.historyPrefix(name))) {
            while (rows.next()) {
                if (2 * RowKeys.revisionOf(rows.key()) < oldestPosition && (!isComplete || isEnough.test(this))) {
                    isComplete = false;
                    return;
                }
                bytesRead += rows.value().length;
                add(EncodedDocuments.readConfigVersion(rows.value()));
            }
        }
    }

    private void add(RecordChange change, AuditEntry entry) {
        ConfigDocument before = change.getBefore().getConfig();
        if (change.hasAfter()) {
            ConfigHistory.versionMadeBy(change, entry).ifPresent(this::add);
            addVersionsOf(change.getAfter().getConfig());
        } else {
            long position = 2 * before.getMeta().getModRevision() + 1;
            byPosition.put(position, Version.ofDeletion(entry));
            removedVersions.put(
                    position, EncodedDocuments.currentVersion(before).getMeta());
        }
        if (change.hasBefore()) {
            addVersionsOf(before);
        }
    }

    /** A record has neither the reason of its version nor the outcome of its release, so other sources take precedence. */
    private void addVersionsOf(ConfigDocument stored) {
        lastChangeRevision = Math.max(lastChangeRevision, stored.getMeta().getModRevision());
        ConfigRelease release = EncodedDocuments.releaseOf(stored);
        if (ConfigReleases.isRunning(release)) {
            addIfAbsent(ConfigHistory.toRow(EncodedDocuments.candidateVersion(stored), release));
        }
        addIfAbsent(ConfigHistory.toRow(EncodedDocuments.currentVersion(stored), ""));
    }

    private void addIfAbsent(ConfigVersionRow row) {
        byPosition.computeIfAbsent(2 * row.getConfig().getMeta().getModRevision(), _ -> Version.of(row));
    }

    private void add(ConfigVersionRow row) {
        RecordMeta meta = row.getConfig().getMeta();
        long revision = meta.getModRevision();
        lastChangeRevision = Math.max(lastChangeRevision, revision);
        if (row.getPreviousRevision() == 0
                && meta.getRestoredFromRevision() == 0
                && revision != meta.getCreateRevision()) {
            withoutPredecessor.add(revision);
        } else {
            withoutPredecessor.remove(revision);
        }
        // A restore of 0.7.0 could bring a candidate back, so its release can end more than once. The latest state
        // counts, and the first predecessor.
        byPosition.merge(
                2 * revision,
                Version.of(row),
                (newer, older) ->
                        newer.summary().getReleaseState() == ConfigReleaseState.CONFIG_RELEASE_STATE_UNSPECIFIED
                                ? older
                                : newer.withPreviousRevision(row.getPreviousRevision()));
    }

    int size() {
        return byPosition.size();
    }

    long bytesRead() {
        return bytesRead;
    }

    /** Returns true if no older version is kept. */
    boolean isComplete() {
        return isComplete;
    }

    /** Returns true if the scan has reached the version with this revision, and one that was current before it. */
    boolean hasPassed(long revision) {
        return byPosition.containsKey(2 * revision)
                && byPosition.tailMap(2 * revision, false).values().stream()
                                .filter(version -> ConfigReleases.wasCurrent(version.summary()))
                                .limit(2)
                                .count()
                        == 2;
    }

    long highestNumber() {
        return byPosition.values().stream()
                .mapToLong(version -> version.summary().getVersion())
                .max()
                .orElse(0);
    }

    /** Returns true if the document has neither changed nor been purged since it was this record. */
    boolean endsWith(ConfigDocument earlier) {
        RecordMeta meta = EncodedDocuments.currentVersion(earlier).getMeta();
        Version version = byPosition.get(2 * meta.getModRevision());
        ConfigDocument found = version == null ? null : version.config();
        return found != null
                && found.getMeta().equals(meta)
                && EncodedDocuments.hasContent(found)
                && lastChangeRevision <= earlier.getMeta().getModRevision()
                && !removedVersions.containsKey(byPosition.firstKey());
    }

    /** Returns the newest version if a restore has written it from this one, and nothing has changed since. */
    Optional<ConfigDocument> restoredCopyOf(ConfigDocument earlier) {
        return Optional.ofNullable(byPosition.firstEntry())
                .flatMap(newest -> newest.getValue().content())
                .filter(copy -> copy.getMeta().getRestoredFromRevision()
                                == earlier.getMeta().getModRevision()
                        && copy.getMeta()
                                .getLabelsMap()
                                .equals(earlier.getMeta().getLabelsMap())
                        && EncodedDocuments.contentOf(copy).equals(EncodedDocuments.contentOf(earlier)));
    }

    /** Returns the versions and deletions, newest first, each with its state and its predecessor. */
    List<Version> versions() {
        Lineage lineage = new Lineage(
                byPosition,
                removedVersions,
                record == null ? null : EncodedDocuments.currentVersion(record).getMeta(),
                isComplete);
        List<Version> versions = new ArrayList<>();
        long previous = 0;
        long previousInEffect = 0;
        for (Map.Entry<Long, Version> entry : byPosition.descendingMap().entrySet()) {
            ConfigDocument config = entry.getValue().config();
            ConfigVersion.Builder summary = entry.getValue().summary().toBuilder();
            boolean isInEffect = lineage.mayBeInEffect(entry.getKey());
            if (config == null) {
                summary.setPreviousRevision(Objects.requireNonNull(removedVersions.get(entry.getKey()))
                        .getModRevision());
                if (!isInEffect) {
                    summary.setState(ConfigVersionState.CONFIG_VERSION_STATE_UNDONE);
                }
            } else {
                // A version that a restore has written has replaced one of those that the restore has undone.
                boolean followsUndone = config.getMeta().getRestoredFromRevision() > 0
                        || (!isInEffect && ConfigReleases.wasCurrent(summary.build()));
                long inferred = followsUndone
                        ? previous
                        : isInEffect ? lineage.previousRevision(entry.getKey()) : previousInEffect;
                boolean isKnown = config.getMeta().getRestoredFromRevision() == 0
                        && byPosition.containsKey(2 * summary.getPreviousRevision());
                summary.setState(stateOf(summary.build(), lineage))
                        .setPreviousRevision(isKnown ? summary.getPreviousRevision() : inferred);
            }
            if (config != null && config.getMeta().getCreateRevision() == summary.getRevision()) {
                summary.clearPreviousRevision();
            }
            if (ConfigReleases.wasCurrent(summary.build())) {
                previous = config == null ? 0 : summary.getRevision();
                previousInEffect = isInEffect ? previous : previousInEffect;
            }
            versions.add(new Version(summary.build(), config));
        }
        return versions.reversed();
    }

    private ConfigVersionState stateOf(ConfigVersion version, Lineage lineage) {
        ConfigDocument stored = Objects.requireNonNullElse(record, ConfigDocument.getDefaultInstance());
        ConfigRelease release = EncodedDocuments.releaseOf(stored);
        if (version.getPurged()) {
            return ConfigVersionState.CONFIG_VERSION_STATE_PURGED;
        }
        if (version.getRevision()
                == EncodedDocuments.currentVersion(stored).getMeta().getModRevision()) {
            return ConfigVersionState.CONFIG_VERSION_STATE_CURRENT;
        }
        if (ConfigReleases.isRunning(release)
                && version.getRevision() == release.getCandidate().getModRevision()) {
            return ConfigVersionState.CONFIG_VERSION_STATE_CANDIDATE;
        }
        if (version.getReleaseState() == ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED) {
            return ConfigVersionState.CONFIG_VERSION_STATE_ABORTED;
        }
        long position = 2 * version.getRevision();
        if (lineage.isInEffect(position)) {
            return ConfigVersionState.CONFIG_VERSION_STATE_REPLACED;
        }
        return lineage.mayBeInEffect(position)
                ? ConfigVersionState.CONFIG_VERSION_STATE_UNSPECIFIED
                : ConfigVersionState.CONFIG_VERSION_STATE_UNDONE;
    }
}
