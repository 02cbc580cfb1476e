package io.omnirelay.cli.mesh.config;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.omnirelay.cli.file.ConfigContent;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A file with new content for a document, and the format that the user has asked for, if any. */
record LocalFile(String file, @Nullable String format, String text, Streams streams) {
    private static final List<String> FORMATS = List.of("yaml", "json", "properties", "text", ConfigContent.STRUCTURED);

    static LocalFile read(String file, @Nullable String format, Streams streams) {
        String requestedFormat =
                format == null ? null : format.toLowerCase(Locale.ROOT).replace("yml", "yaml");
        if (requestedFormat != null && !FORMATS.contains(requestedFormat)) {
            throw OptionValues.invalid("--format", requestedFormat, "yaml, json, properties, text or structured");
        }
        String text = ConfigContent.read(file, streams.in(), streams::note);
        if (text.isBlank() && !file.equals("/dev/null")) {
            throw RegistryException.invalid(
                    (file.equals("-") ? "standard input" : file)
                            + " is empty, perhaps because the command that should write it failed",
                    "Nothing was changed. To store an empty document, use -f /dev/null.");
        }
        return new LocalFile(file, requestedFormat, text, streams);
    }

    ConfigDocument parse(String name, @Nullable ConfigDocument existing) {
        return ConfigContent.parse(name, format == null ? inferFormat(name, existing) : format, file, text);
    }

    /**
     * Chooses the format when --format is absent. An existing document keeps its format, and a file whose extension
     * contradicts that format is rejected. A new one gets it from the extension of the file, or else of its name.
     */
    private String inferFormat(String name, @Nullable ConfigDocument existing) {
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
            streams.note(name + " is a structured document, which keeps no comments; --format "
                    + Names.format(fileFormat) + " stores the file as it is");
        }
        return existingFormat;
    }
}
