package io.omnirelay.cli.mesh.config;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.omnirelay.cli.adapters.ConfigAdapter;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.output.ShellWord;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay mesh config copy}: writes a reviewed version of one document to another, for example in production. */
@Command(
        name = "copy",
        description = "Copies one version of another document, which may be in another registry, to a document.",
        footer = {
            "",
            "Review the change with config diff and the same --from options. It prints this command, with the",
            "revision that you saw. Labels are not copied. With the options of config release, the copy is",
            "released step by step."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class CopyCommand implements Callable<Integer> {
    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = "The document to write.")
    String name;

    @Mixin
    SourceFlags source;

    @Option(
            names = "--revision",
            paramLabel = "REVISION",
            description = "The revision of the other document's version. Required.")
    @Nullable
    Long revision;

    @Mixin
    PlanFlags plan;

    @Option(
            names = "--allow-withdrawn",
            description = "Use the version even if its release was aborted, or a restore has undone it.")
    boolean allowWithdrawn;

    @Mixin
    PurgedFlag purged;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() {
        if (!source.isGiven()) {
            throw OptionValues.missing("--from", "the document to copy, or --from-context");
        }
        if (revision == null) {
            throw RegistryException.invalid(
                    "--revision is missing; it makes sure that the copy is the version that was reviewed",
                    "To review the change and get the revision, run: omnirelay mesh config diff "
                            + ShellWord.quote(name) + source.arguments());
        }
        ConfigDocument content = source.read(config.mesh, name, revision, allowWithdrawn).toBuilder()
                .setName(name)
                .build();
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            if (plan.isGiven()) {
                documents.release(content, plan.planFor(documents.findExisting(name)), purged, flags);
            } else {
                documents.write(
                        ConfigAdapter.putRequest(content).setAllowPurged(purged.isAllowed),
                        documents.findExisting(name),
                        flags.options());
            }
        }
        return 0;
    }
}
