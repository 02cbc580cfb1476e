package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.adapters.ConfigAdapter;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MutationFlags;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh config put}: uploads a file as a config document (a named configuration file in the registry),
 * creating the document or replacing its content.
 */
@Command(
        name = "put",
        description = "Creates a document from a file, or replaces its whole content.",
        footer = {
            "",
            "A text document comes back byte for byte. An existing document keeps its format unless",
            "--format is given, because its readers depend on it."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class PutCommand implements Callable<Integer> {
    private static final int ATTEMPTS_MAX = 20;
    private static final Set<ErrorCode> CONFLICT_CODES =
            EnumSet.of(ErrorCode.REVISION_MISMATCH, ErrorCode.ALREADY_EXISTS, ErrorCode.NOT_FOUND);

    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = ConfigCommand.NAME_HELP)
    String name;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            required = true,
            description = "The content, in UTF-8; - for standard input.")
    String file;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "yaml, json, properties or text (not checked) for a text document; structured for a JSON object"
                            + " that can be patched. Default for a new document: by the file's extension.")
    @Nullable
    String format;

    @Mixin
    LabelFlags labels;

    @Mixin
    PurgedFlag purged;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() {
        LocalFile local = LocalFile.read(file, format, config.mesh.streams());
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            for (int attempt = 1; !put(documents, local, attempt < ATTEMPTS_MAX); attempt++) {}
        }
        return 0;
    }

    /** Returns false if the format came from a version that was replaced meanwhile, and another attempt may follow. */
    private boolean put(Documents documents, LocalFile local, boolean mayRetry) {
        Optional<ConfigDocument> read = documents.readIfAllowed(name);
        ConfigDocument existing = read.filter(ConfigDocument::hasMeta).orElse(null);
        boolean dependsOnRead = format == null && flags.ifMatch.isEmpty() && read.isPresent();
        MutationOptions options = flags.options();
        if (dependsOnRead) {
            options = existing == null
                    ? options.toBuilder().setIfNoneMatch("*").build()
                    : flags.optionsIfUnchanged(existing.getMeta());
        }
        try {
            documents.write(
                    ConfigAdapter.putRequest(local.parse(name, existing))
                            .setAllowPurged(purged.isAllowed)
                            .putAllSetLabels(labels.labelsToSet())
                            .addAllRemoveLabels(labels.labelsToRemove()),
                    existing,
                    options);
            return true;
        } catch (RegistryException e) {
            if (dependsOnRead && mayRetry && CONFLICT_CODES.contains(e.code())) {
                return false;
            }
            throw e;
        }
    }
}
