package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.v1.ConfigDocument;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.output.ShellWord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name another document, which may be in another registry. */
final class SourceFlags {
    @Option(
            names = "--from",
            paramLabel = "NAME",
            description = "The other document. Default: the one with the same name.")
    @Nullable
    String name;

    @Option(
            names = "--from-context",
            paramLabel = "NAME|FILE|DIR",
            description = "The context of the registry that has the other document. Default: this command's context.")
    @Nullable
    String context;

    boolean isGiven() {
        return name != null || context != null;
    }

    /** Reads a version of the other document, by default the current one. */
    ConfigDocument read(MeshCommand mesh, String targetName, @Nullable Long revision, boolean allowWithdrawn) {
        String source = Objects.requireNonNullElse(name, targetName);
        try (Session session =
                context == null ? mesh.session() : Session.ofContext(mesh.global(), mesh.streams(), context)) {
            Documents documents = new Documents(mesh, session);
            return revision == null
                    ? ConfigReleases.current(documents.readCurrent(source))
                    : documents.readReviewed(source, revision, allowWithdrawn);
        }
    }

    String label(ConfigDocument version) {
        return (context == null ? "" : context + ":") + Documents.label(version);
    }

    /** Returns the options as they are written in a command. */
    String arguments() {
        return (name == null ? "" : " --from " + ShellWord.quote(name))
                + (context == null ? "" : " --from-context " + ShellWord.quote(context));
    }
}
