package io.omnirelay.cli.mesh.config;

import io.meshkit.v1.ConfigDocument;
import io.omnirelay.cli.common.OptionValues;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.ops.imports.RecordVerbs;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay mesh config rollback}. */
@Command(
        name = "rollback",
        description = "Writes the content of an earlier version as a new version; also restores a deleted document.")
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class RollbackCommand implements Callable<Integer> {
    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = ConfigCommand.NAME)
    String name;

    @Option(
            names = "--to",
            paramLabel = "REVISION",
            required = true,
            description = "The revision of the version, as config history shows it.")
    long to;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() {
        if (to < 1) {
            throw OptionValues.invalid("--to", Long.toString(to), "a revision from omnirelay mesh config history");
        }
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            ConfigDocument old = session.client().config().version(name, to);
            // Labels stay as they are, except that a deleted document gets its own back.
            ConfigDocument replaced = documents.replaced(name);
            documents.write(
                    RecordVerbs.put(old)
                            .putAllSetLabels(replaced == null ? old.getMeta().getLabelsMap() : Map.of()),
                    replaced,
                    flags);
        }
        return 0;
    }
}
