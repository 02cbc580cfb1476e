package io.omnirelay.cli.adapters;

import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RecordMeta;
import java.util.List;
import java.util.Set;

/**
 * Imports config documents (named text files or JSON objects) for {@code mesh import} and {@code mesh apply}, and
 * builds the requests that write them.
 */
public final class ConfigAdapter extends RecordAdapter {
    ConfigAdapter() {
        super(
                ConfigKind.CONFIG,
                "config",
                "config",
                PutConfigRequest.getDefaultInstance(),
                GetConfigRequest.getDefaultInstance(),
                ListConfigRequest.getDefaultInstance(),
                DeleteConfigRequest.getDefaultInstance());
    }

    @Override
    public Message normalized(Message record, Message existing, Set<String> autoBalancedNamespaces) {
        // Fills in the registry's defaults: a text gets its default format, and no content becomes an empty object.
        // No request can write a document's annotations, so they must not count as a change.
        RecordMeta meta = meta(record).toBuilder().clearAnnotations().build();
        ConfigDocument.Builder config = ((ConfigDocument) withMeta(record, meta)).toBuilder();
        return config.hasText()
                ? config.setText(ConfigKind.withDefaultFormat(config.getText())).build()
                : config.setDocument(config.getDocument()).build();
    }

    @Override
    public Message createRequest(Message record) {
        return writeRequest((ConfigDocument) record, ConfigDocument.getDefaultInstance());
    }

    @Override
    public Message updateRequest(Message desired, Message existing) {
        return writeRequest((ConfigDocument) desired, (ConfigDocument) existing);
    }

    /** Returns a request that writes the document's content, without its labels. */
    public static PutConfigRequest.Builder putRequest(ConfigDocument config) {
        PutConfigRequest.Builder request = PutConfigRequest.newBuilder().setName(config.getName());
        if (config.hasText()) {
            request.setText(config.getText());
        }
        // If the file gives both text and a JSON object, send both, so that the registry rejects the request.
        return config.hasDocument() || !config.hasText() ? request.setDocument(config.getDocument()) : request;
    }

    /**
     * Returns a PatchConfig request if possible, because older servers (below feature level 3) lack PutConfig. A merge
     * patch cannot express text or JSON nulls, so those need PutConfig.
     */
    private static Message writeRequest(ConfigDocument desired, ConfigDocument existing) {
        List<String> removedLabels = existing.getMeta().getLabelsMap().keySet().stream()
                .filter(key -> !desired.getMeta().containsLabels(key))
                .toList();
        if (desired.hasText() || existing.hasText() || hasNulls(desired.getDocument())) {
            return putRequest(desired)
                    .putAllSetLabels(desired.getMeta().getLabelsMap())
                    .addAllRemoveLabels(removedLabels)
                    .build();
        }
        return PatchConfigRequest.newBuilder()
                .setName(desired.getName())
                .setPatch(patch(existing.getDocument(), desired.getDocument()))
                .putAllSetLabels(desired.getMeta().getLabelsMap())
                .addAllRemoveLabels(removedLabels)
                .build();
    }

    /** Returns the JSON merge patch (RFC 7396) that turns the existing object into the desired one. */
    private static Struct patch(Struct existing, Struct desired) {
        Struct.Builder patch = Struct.newBuilder();
        existing.getFieldsMap().keySet().stream()
                .filter(name -> !desired.containsFields(name))
                .forEach(name -> patch.putFields(
                        name,
                        Value.newBuilder().setNullValue(NullValue.NULL_VALUE).build()));
        desired.getFieldsMap().forEach((name, value) -> {
            Value oldValue = existing.getFieldsOrDefault(name, Value.getDefaultInstance());
            patch.putFields(
                    name,
                    value.hasStructValue() && oldValue.hasStructValue()
                            ? Value.newBuilder()
                                    .setStructValue(patch(oldValue.getStructValue(), value.getStructValue()))
                                    .build()
                            : value);
        });
        return patch.build();
    }

    private static boolean hasNulls(Struct struct) {
        return struct.getFieldsMap().values().stream()
                .anyMatch(value -> value.hasNullValue() || hasNulls(value.getStructValue()));
    }
}
