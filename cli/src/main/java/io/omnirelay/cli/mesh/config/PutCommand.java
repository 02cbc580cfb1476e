package io.omnirelay.cli.mesh.config;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.omnirelay.cli.adapters.ConfigAdapter;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.file.ConfigContent;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import java.util.List;
import java.util.Locale;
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
    MutationFlags flags;

    @Override
    public Integer call() {
        List<String> formats = List.of("yaml", "json", "properties", "text", ConfigContent.STRUCTURED);
        String requestedFormat =
                format == null ? null : format.toLowerCase(Locale.ROOT).replace("yml", "yaml");
        if (requestedFormat != null && !formats.contains(requestedFormat)) {
            throw OptionValues.invalid("--format", requestedFormat, "yaml, json, properties, text or structured");
        }
        Streams streams = config.mesh.streams();
        String text = ConfigContent.read(file, streams.in(), streams::note);
        if (text.isEmpty() && file.equals("-")) {
            throw RegistryException.invalid(
                    "standard input is empty, perhaps because the command before the pipe failed",
                    "Nothing was changed. To store an empty document, use -f /dev/null.");
        }
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            ConfigDocument existing = documents.findExisting(name);
            ConfigDocument content = ConfigContent.parse(
                    name, requestedFormat == null ? inferFormat(existing) : requestedFormat, file, text);
            documents.write(
                    ConfigAdapter.putRequest(content)
                            .putAllSetLabels(labels.labelsToSet())
                            .addAllRemoveLabels(labels.labelsToRemove()),
                    existing,
                    flags);
        }
        return 0;
    }

    /**
     * Chooses the format when --format is absent. An existing document keeps its format, and a file whose extension
     * contradicts that format is rejected. A new one gets it from the extension of the file, or else of its name.
     */
    private String inferFormat(@Nullable ConfigDocument existing) {
        ConfigFormat fileFormat = ConfigContent.formatOf(file);
        boolean isExtensionUnknown = fileFormat == ConfigFormat.CONFIG_FORMAT_TEXT;
        if (existing == null) {
            return Names.format(isExtensionUnknown ? ConfigContent.formatOf(name) : fileFormat);
        }
        String existingFormat = ConfigContent.formatName(existing);
        // A document without text is a structured one (a JSON object), which cannot be read from a properties file.
        boolean isCompatible = existing.hasText()
                ? isExtensionUnknown
                        || existingFormat.equals("text")
                        || fileFormat == existing.getText().getFormat()
                : fileFormat != ConfigFormat.CONFIG_FORMAT_PROPERTIES;
        if (!isCompatible) {
            throw RegistryException.precondition(
                    "config " + name + " has the format " + existingFormat + ", but " + file + " looks like "
                            + Names.format(fileFormat),
                    "To change the document's format, add --format " + Names.format(fileFormat) + ".");
        }
        if (!existing.hasText() && fileFormat != ConfigFormat.CONFIG_FORMAT_JSON) {
            config.mesh
                    .streams()
                    .note(name + " is a structured document, which keeps no comments; --format "
                            + Names.format(fileFormat) + " stores the file as it is");
        }
        return existingFormat;
    }
}
