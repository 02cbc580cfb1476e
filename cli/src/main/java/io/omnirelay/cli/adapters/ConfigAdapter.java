package io.omnirelay.cli.adapters;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.ReleaseConfigRequest;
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

    /** Of a running release, a file has the plan and the candidate. */
    @Override
    public Message withoutServerFields(Message message) {
        ConfigDocument.Builder config = ((ConfigDocument) super.withoutServerFields(message)).toBuilder();
        ConfigRelease release = config.getRelease();
        return (config.hasCandidateText() || config.hasCandidateDocument()
                        ? config.setRelease(ConfigRelease.newBuilder().setPlan(release.getPlan()))
                        : config.clearRelease())
                .build();
    }

    @Override
    public Message normalized(Message record, Message existing, Set<String> autoBalancedNamespaces) {
        // Fills in the registry's defaults: a text gets its default format, and no content becomes an empty object.
        // No request can write a document's annotations, so they must not count as a change.
        RecordMeta meta = meta(record).toBuilder().clearAnnotations().build();
        ConfigDocument.Builder config = ((ConfigDocument) withMeta(record, meta)).toBuilder();
        // A file never starts or ends the release of a document that exists.
        ConfigDocument stored = (ConfigDocument) existing;
        if (!stored.getName().isEmpty()) {
            config.clearRelease()
                    .clearCandidateDocument()
                    .clearCandidateText()
                    .mergeFrom(stored.toBuilder()
                            .clearMeta()
                            .clearDocument()
                            .clearText()
                            .build());
        }
        return config.hasText()
                ? config.setText(ConfigKind.withDefaultFormat(config.getText())).build()
                : config.setDocument(config.getDocument()).build();
    }

    @Override
    public Message createRequest(Message record) {
        return writeRequest((ConfigDocument) record, ConfigDocument.getDefaultInstance());
    }

    /** The release starts again at its first step, because the instances may be others. */
    @Override
    public List<Message> stateChangesAfterCreation(Message record) {
        ConfigDocument config = (ConfigDocument) record;
        return config.hasRelease()
                ? List.of(releaseRequest(
                        ConfigReleases.candidate(config), config.getRelease().getPlan()))
                : List.of();
    }

    public static ReleaseConfigRequest releaseRequest(ConfigDocument candidate, ConfigReleasePlan plan) {
        ReleaseConfigRequest.Builder request =
                ReleaseConfigRequest.newBuilder().setName(candidate.getName()).setPlan(plan);
        if (candidate.hasDocument()) {
            request.setDocument(candidate.getDocument());
        }
        return (candidate.hasText() ? request.setText(candidate.getText()) : request).build();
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
