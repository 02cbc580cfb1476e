package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.file.KeyValueExport;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.bulk.ImportFlags.Action;
import io.omnirelay.cli.mesh.config.ConfigCommand;
import io.omnirelay.cli.output.Streams;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh config import}: converts a key-value export of Consul or etcd into config documents (named
 * configuration files that the registry stores), and imports them.
 */
@Command(
        name = "import",
        description = "Imports the keys of Consul or etcd as config documents.",
        footer = {
            "",
            "Each key becomes a text document, with dots for the slashes in its name. For example:",
            "  consul kv export | omnirelay mesh config import --from consul-kv -",
            "  etcdctl get --prefix / -w json | omnirelay mesh config import --from etcd -",
            "Consul's config/NAME/data and config/NAME,PROFILE/data become NAME and NAME-PROFILE, which the",
            "Spring starter reads. A slash or :: may stand for the comma."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ConfigImportCommand implements Callable<Integer> {
    @ParentCommand
    ConfigCommand config;

    @Option(names = "--from", paramLabel = "SOURCE", required = true, description = "consul-kv or etcd.")
    String sourceSystem;

    @Parameters(paramLabel = "FILE", description = "The JSON export; - for standard input.")
    String file;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Import only the keys in this folder, and omit it from their names.")
    String prefix = "";

    @Option(
            names = "--into",
            paramLabel = "NAME",
            description = "Import all keys into one structured document, with an object for each folder.")
    @Nullable
    String targetDocument;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "yaml or properties: the format of Spring Cloud Consul's NAME/data keys, in any folder."
                    + " Default: by their content, in the folder config.")
    @Nullable
    String format;

    @Option(names = "--skip-invalid", description = "Skip keys that cannot be imported, such as binary values.")
    boolean skipInvalid;

    @Mixin
    ImportMode mode;

    @Mixin
    ImportFlags flags;

    @Override
    public Integer call() {
        if (!sourceSystem.equals("consul-kv") && !sourceSystem.equals("etcd")) {
            throw OptionValues.invalid("--from", sourceSystem, "consul-kv or etcd");
        }
        if (format != null
                && (!format.matches("(?i)ya?ml|properties") || sourceSystem.equals("etcd") || targetDocument != null)) {
            throw OptionValues.invalid(
                    "--format", format, "yaml or properties, and only with --from consul-kv and without --into");
        }
        return flags.run(config.mesh(), file, this::readRecords, mode, Action.APPLY_AND_PRINT_CHANGES)
                .exitCode();
    }

    private Records readRecords() {
        Streams streams = config.mesh().streams();
        KeyValueExport export = new KeyValueExport(file, prefix, streams::note);
        if (format != null) {
            export.setSpringFormat(format.equalsIgnoreCase("properties") ? "properties" : "yaml");
        }
        export.read(sourceSystem, streams.in());
        if (targetDocument != null) {
            try (export) {
                return Records.of(RecordAdapters.CONFIG, List.of(export.document(targetDocument, skipInvalid)));
            }
        }
        try {
            return export.documents(skipInvalid);
        } catch (RuntimeException e) {
            export.close();
            throw e;
        }
    }
}
