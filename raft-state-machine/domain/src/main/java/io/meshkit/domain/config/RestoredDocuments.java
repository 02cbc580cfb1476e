package io.meshkit.domain.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PurgedContentHash;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestorePart;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides what the restore of a backup makes of a config document. */
public final class RestoredDocuments {
    /** Enough to find the version in a backup behind a few aborted candidates. */
    private static final int VERSIONS_READ = 5;

    private RestoredDocuments() {}

    /** Stores the part's hashes, and returns an error if one of its documents was purged. */
    public static @Nullable ErrorDetail check(CommandContext context, RestorePart part) {
        PurgedHashes.addAll(context, part.getPurgedContentList());
        return part.getAllowPurged()
                ? null
                : part.getRecordsList().stream()
                        .filter(RegistryRecord::hasConfig)
                        .map(RegistryRecord::getConfig)
                        .filter(saved -> wasPurged(context.view(), saved))
                        .findFirst()
                        .map(RestoredDocuments::refusal)
                        .orElse(null);
    }

    public static ErrorDetail refusal(ConfigDocument saved) {
        return Errors.ofField(
                ErrorCode.PRECONDITION_FAILED,
                PurgedHashes.OVERRIDE_FIELD,
                "the backup has a purged version of config " + saved.getName(),
                "Restore a later backup. Or add --restore-purged, or set allowPurged. That applies to every document with purged content, so check the others too, and replace and purge each again.");
    }

    private static boolean wasPurged(StoreView view, ConfigDocument saved) {
        return ConfigKind.versionsOf(saved).stream()
                .anyMatch(version ->
                        PurgedHashes.find(view, version) != null || PurgedHashes.wasPurgedWithoutHash(view, version));
    }

    /** Returns true if these hashes or purges, which come from later backups, cover a version in the saved record. */
    public static boolean wasPurged(ConfigDocument saved, List<PurgedContentHash> hashes, List<ConfigPurge> purges) {
        return ConfigKind.versionsOf(saved).stream()
                .anyMatch(version -> PurgedHashes.isAmong(hashes, version)
                        || purges.stream()
                                .anyMatch(purge -> purge.getName().equals(saved.getName())
                                        && ConfigPurgeKind.covers(
                                                purge, version.getMeta().getModRevision())));
    }

    /**
     * Returns the record to store, and adds it to the history. If the document has changed since the backup, that is a
     * new version. A release that was running then is left out, because it may have been aborted since.
     */
    public static ConfigDocument toRecord(CommandContext context, ConfigDocument saved) {
        VersionScan history = VersionScan.until(context.view(), saved.getName(), scan -> scan.size() > VERSIONS_READ);
        ConfigDocument version = EncodedDocuments.currentVersion(saved);
        boolean isPurged = wasPurged(context.view(), saved);
        if (!isPurged && history.endsWith(saved)) {
            return saved;
        }
        if (!isPurged && history.size() == 0) {
            ConfigHistory.addRow(context, version);
            return saved;
        }
        Optional<ConfigDocument> copy = history.restoredCopyOf(version);
        if (!isPurged && copy.isPresent()) {
            return copy.get();
        }
        RecordMeta.Builder meta = version.getMeta().toBuilder()
                .setVersion(Math.max(history.highestNumber(), ConfigKind.highestVersion(saved)) + 1)
                .setModRevision(Math.max(context.nextRevision(), saved.getMeta().getModRevision() + 1))
                .setRestoredFromRevision(version.getMeta().getModRevision())
                .setUpdatedAt(context.time())
                .setUpdatedBy(context.principal())
                .clearUpdatedByName()
                .setChangeTicket(context.options().getChangeTicket());
        context.displayName().ifPresent(meta::setUpdatedByName);
        ConfigDocument restored = version.toBuilder().setMeta(meta).build();
        ConfigHistory.addRow(context, restored);
        return restored;
    }
}
