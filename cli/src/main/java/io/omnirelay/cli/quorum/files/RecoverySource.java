package io.omnirelay.cli.quorum.files;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.RecoveryTask;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.snapshot.BackupFolder;
import io.omnirelay.cli.snapshot.LaterPurges;
import io.omnirelay.cli.snapshot.RecoveryInput;
import io.omnirelay.cli.snapshot.RestorePoint;
import io.omnirelay.cli.snapshot.RestorePointSelector;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The input of {@code quorum recover}, which rebuilds a quorum that has lost its majority: a surviving member's data
 * directory or a backup. A backup is verified and converted for the recovery tool, which is a separate server process
 * that builds the new data directories.
 *
 * @param task the request for that tool. For a backup, it includes the counters for fencing tokens and epochs, the CAs,
 *     and the key that verifies renewed certificates
 * @param survivor the member's data directory; null if the source is a backup
 * @param warnings sentences for the operator
 * @param problems sentences that say why some credentials would stop working
 */
public record RecoverySource(RecoveryTask task, @Nullable Path survivor, List<String> warnings, List<String> problems) {
    private static final Pattern TOKEN_HASH = Pattern.compile("token-sha256: *[\"']?([0-9a-fA-F]{64})");

    /**
     * Opens a source.
     *
     * @param history the id of the series of backups to use in a directory, or null for the newest
     * @param scratch a directory for the converted backup
     */
    public static RecoverySource open(
            Path sourcePath,
            @Nullable String history,
            boolean restorePurged,
            Layout layout,
            String clusterId,
            Path scratch,
            InputStream standardInput,
            Consumer<String> notes)
            throws IOException {
        Path survivor = Stream.of(sourcePath, sourcePath.resolve("data"))
                .filter(directory -> Files.exists(directory.resolve("identity")))
                .map(directory -> directory.toAbsolutePath().normalize())
                .findFirst()
                .orElse(null);
        RecoveryTask.Builder task = RecoveryTask.newBuilder().setClusterId(clusterId);
        List<String> warnings = new ArrayList<>(warnOfOtherData(layout, survivor));
        List<String> problems = new ArrayList<>();
        if (survivor != null) {
            return new RecoverySource(task.setSurvivor(survivor.toString()).build(), survivor, warnings, problems);
        }
        if (Files.isDirectory(sourcePath)
                && BackupFolder.scanDirectory(sourcePath).isEmpty()) {
            throw RegistryException.invalid(
                    sourcePath + " is neither a member's data directory nor a directory of backups",
                    "Specify a data directory or a backup with --from, for example: " + layout.directory()
                            + "/node-1/data");
        }
        try (BackupFolder folder = BackupFolder.open(sourcePath, standardInput)) {
            RestorePoint point = new RestorePointSelector(folder, history, clusterId, notes).newest();
            if (!point.clusterId().equals(clusterId)) {
                throw RegistryException.precondition(
                        "the backup is from another quorum: it belongs to quorum " + point.clusterId()
                                + ", but " + layout.directory()
                                + " belongs to quorum " + clusterId,
                        "Set --data to the directory of the quorum that was backed up. To load the backup into a"
                                + " different quorum, use: omnirelay mesh backup restore DIR");
            }
            point.verifyDigest();
            LaterPurges laterPurges = LaterPurges.find(sourcePath, folder, point);
            if (!restorePurged) {
                point.forEachRecord(laterPurges::requireNotPurged);
            }
            Path convertedBackup = scratch.resolve("backup");
            // Convert the backup, given the token hashes that the quorum's access file still holds.
            RecoveryInput.Result input =
                    RecoveryInput.write(point, laterPurges, accessFileHashes(layout), convertedBackup);
            if (input.tokensLost() > 0) {
                problems.add("The backup has no hash for " + input.tokensLost()
                        + " of its tokens. These tokens will stop working, and must be issued again.");
            }
            task.addAllRecordedAuthorities(point.file().header().getAuthoritiesList())
                    .addAllRecordedAuthorities(newestAuthorities(folder, clusterId))
                    .getRenewalsBuilder()
                    .setKey(input.renewalKey());
            long auditStartsAfterRevision =
                    point.history().auditFiles(point.file()).getFirst().header().getHistoryAfter();
            if (auditStartsAfterRevision > 0) {
                warnings.add("The backups hold no audit entries up to revision " + auditStartsAfterRevision
                        + ", so the audit history starts after it.");
            }
            task.setBackupParts(convertedBackup.toString())
                    .getBeginBuilder()
                    .setCounters(point.file().header().getCounters());
        }
        return new RecoverySource(task.build(), null, warnings, problems);
    }

    /** Returns the CAs of the newest backup, so that a retired CA stays retired even if an older backup is restored. */
    private static List<AuthorityRecord> newestAuthorities(BackupFolder folder, String clusterId) {
        return folder.histories().stream()
                .filter(history -> history.clusterId().equals(clusterId))
                .flatMap(history -> history.files().reversed().stream())
                .filter(file -> file.header().getAuthoritiesCount() > 0 && file.isIntact())
                .findFirst()
                .map(file -> file.header().getAuthoritiesList())
                .orElse(List.of());
    }

    private static List<String> accessFileHashes(Layout layout) throws IOException {
        String access = Files.exists(layout.accessYaml()) ? Files.readString(layout.accessYaml()) : "";
        return TOKEN_HASH
                .matcher(access)
                .results()
                .map(hash -> hash.group(1).toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Returns a warning if local nodes other than the survivor have data, which may be newer than the source. */
    private static List<String> warnOfOtherData(Layout layout, @Nullable Path survivor) throws IOException {
        NodeMarks marks = new NodeMarks(layout);
        List<String> otherNodes = marks.nodes().stream()
                .filter(node -> marks.hasData(node) && !marks.isRemoved(node))
                // Skip data that an earlier recovery staged for another host, which cannot be newer.
                .filter(node -> !Files.exists(layout.identity(node).resolveSibling("recovered-files")))
                .filter(node -> survivor == null
                        || !ContextResolver.isSame(layout.identity(node), survivor.resolve("identity")))
                .toList();
        return otherNodes.isEmpty()
                ? List.of()
                : List.of("Data directories also exist for " + String.join(", ", otherNodes)
                        + ", and may be newer; compare their revisions with --from DIR --dry-run."
                        + " If a majority of the members still have their data, run omnirelay"
                        + " quorum up instead, which loses nothing.");
    }
}
