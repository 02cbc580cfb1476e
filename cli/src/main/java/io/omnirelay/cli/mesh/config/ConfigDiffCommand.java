package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionState;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.file.ConfigContent;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.UnifiedDiff;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh config diff}: prints a unified diff between two versions of a config document in the registry,
 * or between one version and a local file.
 */
@Command(
        name = "diff",
        description = "Compares two versions of a document, or one with a local file or another document.",
        footer = {
            "",
            "Without a revision it shows the last change, and with one it compares that version with the",
            "current one. With --file it compares the current or the given version with the file.",
            "With --from or --from-context it shows what copying the other document, or its given version,",
            "would change. During a release, the last change is the candidate."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:There is no difference.", "1:There are differences.", "2 and more:The comparison failed."})
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ConfigDiffCommand implements Callable<Integer> {
    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = ConfigCommand.NAME_HELP)
    String name;

    @Parameters(
            index = "1..2",
            arity = "0..1",
            paramLabel = "REVISION",
            description = "The revisions of the old version and of the new one.")
    List<Long> revisions = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "A local file as the new version; - for standard input.")
    @Nullable
    String file;

    @Mixin
    SourceFlags source;

    /** One side of the comparison. */
    private record Side(String label, String text) {
        static final Side NONE = new Side("/dev/null", "");

        static Side of(ConfigDocument config) {
            return new Side(Documents.label(config), ConfigContent.text(config));
        }
    }

    @Override
    public Integer call() {
        if (file != null && revisions.size() == 2) {
            throw RegistryException.invalid(
                    "--file cannot be used with two revisions", "Specify at most one revision with a file.");
        }
        if (source.isGiven() && (file != null || revisions.size() == 2)) {
            throw OptionValues.conflict("--from", file == null ? "two revisions" : "--file");
        }
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            if (source.isGiven()) {
                return compareWithSource(documents);
            }
            if (file == null && revisions.isEmpty()) {
                List<ConfigVersion> history = documents.history(name).getVersionsList();
                ConfigVersion last = history.stream()
                        .filter(version -> version.getState() != ConfigVersionState.CONFIG_VERSION_STATE_UNDONE
                                && version.getState() != ConfigVersionState.CONFIG_VERSION_STATE_ABORTED)
                        .findFirst()
                        .orElse(history.getFirst());
                return printDiff(
                        versionSide(documents, last.getPreviousRevision()),
                        versionSide(documents, last.getDeleted() ? 0 : last.getRevision()));
            }
            ConfigDocument oldVersion =
                    revisions.isEmpty() ? documents.readCurrent(name) : documents.read(name, revisions.getFirst());
            return printDiff(
                    Side.of(oldVersion),
                    file == null
                            ? Side.of(
                                    revisions.size() == 2
                                            ? documents.read(name, revisions.getLast())
                                            : documents.readCurrent(name))
                            : readLocalSide(file, oldVersion));
        }
    }

    private int compareWithSource(Documents documents) {
        ConfigDocument other = source.read(config.mesh, name, revisions.isEmpty() ? null : revisions.getFirst(), true);
        ConfigDocument target;
        try {
            target = documents.readCurrent(name);
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            target = null;
        }
        int exitCode = printDiff(
                target == null ? Side.NONE : Side.of(target), new Side(source.label(other), ConfigContent.text(other)));
        Streams streams = config.mesh.streams();
        if (target != null && !ConfigContent.formatName(target).equals(ConfigContent.formatName(other))) {
            streams.note("a copy changes the format from " + ConfigContent.formatName(target) + " to "
                    + ConfigContent.formatName(other));
            exitCode = 1;
        }
        if (exitCode != 0) {
            String context = config.mesh.global().context();
            streams.note("to apply exactly this change, run: omnirelay mesh config copy " + name + source.arguments()
                    + " --revision " + other.getMeta().getModRevision()
                    + (target == null ? "" : " --if-match " + target.getMeta().getModRevision())
                    + (context == null ? "" : " --context " + ShellWord.quote(context)));
        }
        return exitCode;
    }

    private Side versionSide(Documents documents, long revision) {
        return revision == 0 ? Side.NONE : Side.of(documents.read(name, revision));
    }

    /**
     * Reads the local file. For a structured document it is normalized, so that only values are compared, not layout.
     */
    private Side readLocalSide(String path, ConfigDocument oldVersion) {
        Streams streams = config.mesh.streams();
        String text = ConfigContent.read(path, streams.in(), streams::note);
        return new Side(
                path,
                oldVersion.hasText()
                        ? text
                        : ConfigContent.text(ConfigContent.parse(name, ConfigContent.STRUCTURED, path, text)));
    }

    private int printDiff(Side oldVersion, Side newVersion) {
        Streams streams = config.mesh.streams();
        String diff = UnifiedDiff.diff(oldVersion.label(), oldVersion.text(), newVersion.label(), newVersion.text());
        Format format = config.mesh.global().format();
        if (format == Format.TABLE) {
            UnifiedDiff.print(diff, streams);
        } else {
            Mapping json = Mapping.of("from", oldVersion.label())
                    .with("to", newVersion.label())
                    .with("diff", diff);
            streams.out().print(Json.format(format, new Inline(json)));
        }
        return diff.isEmpty() ? 0 : 1;
    }
}
