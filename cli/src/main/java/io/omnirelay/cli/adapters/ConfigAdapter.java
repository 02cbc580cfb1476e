package io.omnirelay.cli.adapters;

import com.google.protobuf.Message;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.ListConfigRequest;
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

    private static Message writeRequest(ConfigDocument desired, ConfigDocument existing) {
        List<String> removedLabels = existing.getMeta().getLabelsMap().keySet().stream()
                .filter(key -> !desired.getMeta().containsLabels(key))
                .toList();
        return putRequest(desired)
                .putAllSetLabels(desired.getMeta().getLabelsMap())
                .addAllRemoveLabels(removedLabels)
                .build();
    }
}
