package io.omnirelay.cli.snapshot;

import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.PurgedContentHash;
import io.meshkit.v1.RestorePart;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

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
    static List<PurgedContentHash> hashesIn(List<SavedHistory> histories) {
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

    /** Returns the parts that tell the registry about one document's purges; none if nothing is known. */
    public List<RestorePart> partsFor(String name) {
        List<RestorePart> parts = new ArrayList<>(
                partsOf(hashes.stream().filter(hash -> hash.getName().equals(name))));
        records.stream()
                .filter(purge -> purge.getName().equals(name))
                .forEach(purge ->
                        parts.add(RestorePart.newBuilder().addLaterPurges(purge).build()));
        return parts;
    }

    /** Returns parts with all hashes. */
    public List<RestorePart> hashParts() {
        return partsOf(hashes.stream());
    }

    private static List<RestorePart> partsOf(Stream<PurgedContentHash> hashes) {
        return hashes.gather(Gatherers.windowFixed(HASHES_PER_PART))
                .map(some -> RestorePart.newBuilder().addAllPurgedContent(some).build())
                .toList();
    }
}
