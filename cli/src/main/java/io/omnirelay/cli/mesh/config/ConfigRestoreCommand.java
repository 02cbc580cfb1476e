package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.config.RestoredDocuments;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.PutConfigRequest;
import io.omnirelay.cli.adapters.ConfigAdapter;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.backup.RestorePointFlags;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.snapshot.BackupFolder;
import io.omnirelay.cli.snapshot.LaterPurges;
import io.omnirelay.cli.snapshot.RestorePoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay mesh config restore}: puts one document back from a backup, and leaves all other records alone. */
@Command(
        name = "restore",
        description = "Stores a document as a backup has it, as a new version, after showing the difference.",
        footer = {"", "Its labels stay as they are, unless the document was deleted. No other record changes."})
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ConfigRestoreCommand implements Callable<Integer> {
    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = ConfigCommand.NAME_HELP)
    String name;

    @Parameters(index = "1", paramLabel = "FILE|DIR", description = "Backup file or directory; - for standard input.")
    Path source;

    @Mixin
    RestorePointFlags pointFlags;

    @Mixin
    PurgedFlag purged;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() {
        pointFlags.check();
        Streams streams = config.mesh.streams();
        try (BackupFolder folder = BackupFolder.open(source, streams.in());
                Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            ConfigDocument existing = documents.findExisting(name);
            RestorePoint point = pointFlags.select(folder, session, streams);
            ConfigDocument saved = ConfigReleases.current(find(point));
            if (!purged.isAllowed && LaterPurges.find(source, folder, point).covers(saved)) {
                throw new RegistryException(RestoredDocuments.refusal(saved).toBuilder()
                        .setHint("Choose a later backup, or add --allow-purged.")
                        .build());
            }
            PutConfigRequest.Builder request = ConfigAdapter.putRequest(saved).setAllowPurged(purged.isAllowed);
            if (existing == null) {
                request.putAllSetLabels(saved.getMeta().getLabelsMap());
                flags.createsOnly = flags.ifMatch.isEmpty();
            } else {
                flags.requireUnchanged(existing.getMeta());
            }
            streams.note("the backup has version " + saved.getMeta().getVersion() + " at revision " + point.revision()
                    + ", " + Names.format(point.time()));
            if (!flags.changesNothing()) {
                // The registry is asked first, so that purged content is not even shown.
                session.call(
                        ConfigServiceGrpc.getPutConfigMethod(),
                        request.build(),
                        flags.options().toBuilder().setDryRun(true).build());
                documents.printDiff(existing, saved);
                flags.confirm("restore", name, streams);
            }
            documents.write(request, existing, flags.options());
        }
        return 0;
    }

    private ConfigDocument find(RestorePoint point) {
        List<ConfigDocument> found = new ArrayList<>();
        point.forEachRecord(record -> {
            if (record.getConfig().getName().equals(name)) {
                found.add(record.getConfig());
            }
        });
        if (found.isEmpty()) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "the backup has no config " + name + " at revision " + point.revision() + ", "
                            + Names.format(point.time()),
                    "Check the name. If the document had been deleted by then, choose an earlier --time or --revision.");
        }
        return found.getFirst();
    }
}
