package io.omnirelay.cli.file;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigValues;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import io.omnirelay.transport.internal.MessageNesting;
import io.omnirelay.transport.internal.formats.JsonWriter;
import java.util.function.Consumer;

/**
 * Converts a config document that exceeds the current nesting or parsing limits into a format that can be imported.
 * Such documents come from exports of earlier releases. The content is preserved.
 */
public final class StorableConfig {
    private StorableConfig() {}

    /**
     * Returns a converted copy if the record is such a document, and otherwise the record itself.
     *
     * @param notes receives a message if the format changes
     */
    public static Message convertIfNeeded(Message record, Consumer<String> notes) {
        if (!(record instanceof ConfigDocument config)) {
            return record;
        }
        if (!config.hasText()) {
            return MessageNesting.isStorable(config.getDocument()) ? config : asJsonText(config, notes);
        }
        try {
            ConfigValues.checkSyntax("config " + config.getName(), config.getText());
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.LIMIT_EXCEEDED) {
                notes.accept(e.detail().getMessage() + "; it is imported as plain text");
                return config.toBuilder()
                        .setText(config.getText().toBuilder().setFormat(ConfigFormat.CONFIG_FORMAT_TEXT))
                        .build();
            }
        }
        return config;
    }

    /** Converts a structured document to a JSON text document with the same values. */
    public static ConfigDocument asJsonText(ConfigDocument config, Consumer<String> notes) {
        notes.accept("config " + config.getName()
                + " is nested too deeply for a structured document; it is imported as JSON text");
        return config.toBuilder()
                .clearDocument()
                .setText(ConfigText.newBuilder()
                        .setFormat(ConfigFormat.CONFIG_FORMAT_JSON)
                        .setContent(JsonWriter.compact(config.getDocument())))
                .build();
    }
}
