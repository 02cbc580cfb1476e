package io.meshkit.domain.config;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigVersionRow;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RevisionRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides a PurgeConfig below feature level 8. Members of 0.7.0 apply the same entries, so this must find exactly the
 * versions that they find.
 */
final class PurgeByRevision {
    private static final int VERSIONS_MAX = DomainLimits.CONFIG_VERSIONS_KEPT;

    private PurgeByRevision() {}

    static Decision<ConfigPurge> decide(
            CommandContext context,
            PurgeConfigRequest request,
            @Nullable ConfigDocument record,
            @Nullable ConfigPurge earlier) {
        String name = request.getName();
        // Without a document, every revision so far lies before the current one.
        long current = record == null ? context.modRevision() : revisionOf(EncodedDocuments.currentVersion(record));
        List<RevisionRange> ranges = new ArrayList<>(earlier == null ? List.of() : earlier.getRevisionsList());
        if (request.getAll()) {
            // An unknown name is accepted: approval requests and the nodes' files can outlast a document's history.
            ranges.add(PurgeHandler.range(0, current - 1));
            if (record != null && revisionOf(record) > current) {
                // These are the aborted candidates since the current version.
                ranges.add(PurgeHandler.range(current + 1, revisionOf(record)));
            }
        }
        for (long revision : request.getRevisionsList()) {
            ConfigDocument version = find(context.view(), name, revision);
            if (version == null) {
                return Decision.refuse(ConfigQueries.noSuchVersion(name, revision));
            }
            if (revisionOf(version) == current) {
                return Decision.refuse(Errors.precondition(
                        "version " + version.getMeta().getVersion() + " of config " + name
                                + " is the current one, which cannot be purged",
                        "First store a version without the secret, roll back, or delete the document."));
            }
            ranges.add(PurgeHandler.range(revisionOf(version), revisionOf(version)));
        }
        return Decision.put(ConfigPurge.newBuilder()
                .setName(name)
                .addAllRevisions(PurgeHandler.merged(ranges))
                .build());
    }

    /** Returns the version that the revision's own entry has, or one of the last 20, or null. */
    private static @Nullable ConfigDocument find(StoreView view, String name, long revision) {
        return Stream.ofNullable(Journal.get(view, revision))
                .flatMap(entry -> ConfigHistory.changesOf(entry, name))
                .map(change -> change.getAfter().getConfig())
                .filter(after -> after.getName().equals(name) && revisionOf(after) == revision)
                .map(after -> EncodedDocuments.releaseOf(after).getCandidate().getModRevision() == revision
                        ? EncodedDocuments.candidateVersion(after)
                        : EncodedDocuments.currentVersion(after))
                .findFirst()
                .or(() -> lastVersions(view, name).values().stream()
                        .limit(VERSIONS_MAX)
                        .filter(row -> row.hasConfig() && revisionOf(row.getConfig()) == revision)
                        .map(ConfigVersionRow::getConfig)
                        .findFirst())
                .orElse(null);
    }

    /** Returns the versions by revision, in the order of their entries. A deletion is an empty row at its negated revision. */
    private static SequencedMap<Long, ConfigVersionRow> lastVersions(StoreView view, String name) {
        SequencedMap<Long, ConfigVersionRow> rows = new LinkedHashMap<>();
        ConfigDocument stored = ConfigKind.find(view, name);
        if (stored != null) {
            // No release is running, or the purge would have been refused.
            add(rows, ConfigHistory.toRow(EncodedDocuments.currentVersion(stored), ""));
        }
        try (Cursor index = ConfigHistory.newestFirst(view, Tables.INDEX, ConfigHistory.journalPrefix(name))) {
            while (rows.size() <= VERSIONS_MAX && index.next()) {
                AuditEntry entry = Journal.get(view, RowKeys.revisionOf(index.key()));
                if (entry != null) {
                    ConfigHistory.changesOf(entry, name).forEach(change -> add(rows, change, entry));
                }
            }
        }
        try (Cursor history = ConfigHistory.newestFirst(view, Tables.HISTORY, ConfigHistory.historyPrefix(name))) {
            while (rows.size() <= VERSIONS_MAX && history.next()) {
                add(rows, EncodedDocuments.readConfigVersion(history.value()));
            }
        }
        return rows;
    }

    private static void add(SequencedMap<Long, ConfigVersionRow> rows, RecordChange change, AuditEntry entry) {
        if (change.hasAfter()) {
            ConfigHistory.versionMadeBy(change, entry).ifPresent(row -> add(rows, row));
        } else {
            rows.put(-entry.getRevision(), ConfigVersionRow.getDefaultInstance());
        }
        if (change.hasBefore()) {
            ConfigDocument before =
                    EncodedDocuments.currentVersion(change.getBefore().getConfig());
            rows.putIfAbsent(revisionOf(before), ConfigHistory.toRow(before, ""));
        }
    }

    private static void add(SequencedMap<Long, ConfigVersionRow> rows, ConfigVersionRow row) {
        ConfigVersionRow newer = rows.get(revisionOf(row.getConfig()));
        if (newer == null || newer.getReleaseState() == ConfigReleaseState.CONFIG_RELEASE_STATE_UNSPECIFIED) {
            rows.putLast(revisionOf(row.getConfig()), row);
        }
    }

    private static long revisionOf(ConfigDocument config) {
        return config.getMeta().getModRevision();
    }
}
