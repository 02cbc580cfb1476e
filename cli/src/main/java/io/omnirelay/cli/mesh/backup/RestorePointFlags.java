package io.omnirelay.cli.mesh.backup;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.snapshot.BackupFolder;
import io.omnirelay.cli.snapshot.RestorePoint;
import io.omnirelay.cli.snapshot.RestorePointSelector;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose a revision among the backups of a file or a directory. */
public final class RestorePointFlags {
    @Option(names = "--revision", paramLabel = "N", description = "Revision to restore. Default: the newest.")
    @Nullable
    Long revision;

    @Option(
            names = "--time",
            paramLabel = "TIME",
            description = "Restore the last revision up to this time: RFC 3339, or an age such as 2h.")
    @Nullable
    String time;

    @Option(
            names = "--history",
            paramLabel = "ID",
            description = "History to restore if the directory has several. Default: the newest of this quorum,"
                    + " otherwise the newest.")
    @Nullable
    String historyId;

    public void check() {
        if (revision != null && time != null) {
            throw OptionValues.conflict("--revision", "--time");
        }
    }

    /** Returns the chosen point, after verifying its records. */
    public RestorePoint select(BackupFolder folder, Session session, Streams streams) {
        RestorePointSelector selector = new RestorePointSelector(
                folder,
                historyId,
                session.context().clusterId(),
                note -> streams.err().println(Visible.escapeLine(note)));
        RestorePoint point = time != null
                ? selector.pointAt(session.clock().parsePastTime("--time", time))
                : revision != null ? selector.pointAt(revision) : selector.newest();
        if (time == null
                && revision == null
                && !point.file().equals(point.history().newest())) {
            throw RegistryException.precondition(
                    "nothing was restored, because the newest backup cannot be used",
                    "To restore the older one from " + Names.format(point.time()) + ", specify --revision "
                            + point.revision() + ".");
        }
        point.verifyDigest();
        return point;
    }
}
