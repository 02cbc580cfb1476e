package io.omnirelay.cli.snapshot;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.config.RestoredDocuments;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.PurgedContentHash;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestorePart;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;

/**
 * What the backups beside a restore point know about purges. A new quorum knows nothing of them.
 *
 * @param records the purges that the point's quorum had recorded by its newest backup, which identify versions by revision
 */
public record LaterPurges(List<PurgedContentHash> hashes, List<ConfigPurge> records) {
    private static final int HASHES_PER_PART = 1_000;

    /** @param source what the user has named; for a file, the other backups in its directory count too */
    public static LaterPurges find(Path source, BackupFolder folder, RestorePoint point) {
        List<SavedHistory> histories = new ArrayList<>(folder.histories());
        Path directory = source.toAbsolutePath().getParent();
        if (Files.isRegularFile(source) && directory != null && Files.isReadable(directory)) {
            histories.addAll(BackupFolder.scanDirectory(directory).histories());
        }
        List<ConfigPurge> records = new ArrayList<>();
        for (SavedHistory history : histories) {
            if (history.clusterId().equals(point.clusterId())
                    && history.newest().revision() > point.revision()) {
                history.newestRestorable()
                        .flatMap(file -> history.restorePoint(file, file.revision()))
                        .ifPresent(newest -> newest.forEachRecord(record -> {
                            if (record.hasConfigPurge()) {
                                records.add(record.getConfigPurge());
                            }
                        }));
            }
        }
        return new LaterPurges(hashesIn(histories), records);
    }

    /** Each file that has any hashes has all up to its time, so the newest such file of each history is enough. */
    private static List<PurgedContentHash> hashesIn(List<SavedHistory> histories) {
        return histories.stream()
                .flatMap(
                        history -> history.files().reversed().stream()
                                .filter(file -> file.isIntact() && file.hasTokens())
                                .findFirst()
                                .stream())
                .flatMap(file -> file.purgedContent().stream())
                .distinct()
                .toList();
    }

    /** @throws RegistryException PRECONDITION_FAILED if a later backup knows the record to have purged content */
    public void requireNotPurged(RegistryRecord record) {
        if (record.hasConfig() && covers(record.getConfig())) {
            throw new RegistryException(RestoredDocuments.refusal(record.getConfig()));
        }
    }

    public boolean covers(ConfigDocument saved) {
        return RestoredDocuments.wasPurged(saved, hashes, records);
    }

    /** Returns parts with all hashes. */
    public List<RestorePart> hashParts() {
        return hashes.stream()
                .gather(Gatherers.windowFixed(HASHES_PER_PART))
                .map(some -> RestorePart.newBuilder().addAllPurgedContent(some).build())
                .toList();
    }
}
