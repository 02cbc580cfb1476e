package io.omnirelay.cli.adapters;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigDocumentOrBuilder;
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
import org.jspecify.annotations.Nullable;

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

    /** Of a running release, a file has the plan and the candidate. A plan without a candidate is for the file's own changes. */
    @Override
    public Message withoutServerFields(Message message) {
        ConfigDocument.Builder config = ((ConfigDocument) super.withoutServerFields(message)).toBuilder();
        ConfigRelease release = config.getRelease();
        return (hasCandidate(config) || isForRelease(config)
                        ? config.setRelease(ConfigRelease.newBuilder().setPlan(ConfigReleases.planOf(release)))
                        : config.clearRelease())
                .build();
    }

    private static boolean hasCandidate(ConfigDocumentOrBuilder config) {
        return config.hasCandidateText() || config.hasCandidateDocument();
    }

    /** Returns true if the document's content is to be released by its plan, instead of being written for all instances. */
    private static boolean isForRelease(ConfigDocumentOrBuilder config) {
        return config.getRelease().hasPlan() && !config.getRelease().hasCurrent() && !hasCandidate(config);
    }

    private static boolean hasSameContent(ConfigDocumentOrBuilder one, ConfigDocument other) {
        return one.getText().equals(other.getText()) && one.getDocument().equals(other.getDocument());
    }

    @Override
    public Message normalized(Message record, Message existing, Set<String> autoBalancedNamespaces) {
        // Fills in the registry's defaults: a text gets its default format, and no content becomes an empty object.
        // No request can write a document's annotations, so they must not count as a change.
        RecordMeta meta = meta(record).toBuilder().clearAnnotations().build();
        ConfigDocument.Builder config = ((ConfigDocument) withMeta(record, meta)).toBuilder();
        if (config.hasText()) {
            config.setText(ConfigKind.withDefaultFormat(config.getText()));
        } else {
            config.setDocument(config.getDocument());
        }
        ConfigDocument stored = (ConfigDocument) existing;
        if (stored.getName().isEmpty()) {
            return config.build();
        }
        if (isForRelease(config)) {
            // The registry refuses this during the release of other content, which would otherwise outlive a revert of
            // the file.
            if (!hasSameContent(config, hasCandidate(stored) ? ConfigReleases.candidate(stored) : stored)) {
                return config.build();
            }
            ConfigDocument.Builder desired = ((ConfigDocument) withMeta(stored, meta)).toBuilder();
            if (hasCandidate(stored)) {
                desired.getReleaseBuilder()
                        .setPlan(ConfigReleases.withTimesOf(
                                stored.getRelease().getPlan(),
                                config.getRelease().getPlan()));
                return desired.build();
            }
            config = desired;
        }
        // An export or a file without a plan never changes or ends a release.
        return config.clearRelease()
                .clearCandidateDocument()
                .clearCandidateText()
                .mergeFrom(stored.toBuilder()
                        .clearMeta()
                        .clearDocument()
                        .clearText()
                        .build())
                .build();
    }

    @Override
    public Message createRequest(Message record) {
        return writeRequest((ConfigDocument) record, ConfigDocument.getDefaultInstance());
    }

    /** The release starts again at its first step, because the instances may be others. */
    @Override
    public List<Message> stateChangesAfterCreation(Message record) {
        ConfigDocument config = (ConfigDocument) record;
        return hasCandidate(config)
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
    public @Nullable Message updateRequest(Message desired, Message existing) {
        ConfigDocument config = (ConfigDocument) desired;
        ConfigDocument stored = (ConfigDocument) existing;
        if (!isForRelease(config) && !changesPlan(config, stored)) {
            return writeRequest(config, stored);
        }
        // A release has no labels, so these are written first.
        return config.getMeta().equals(stored.getMeta())
                ? null
                : writeRequest(stored.toBuilder().setMeta(config.getMeta()).build(), stored);
    }

    @Override
    public List<Message> earlyStateChanges(Message desired, Message existing) {
        ConfigDocument config = (ConfigDocument) desired;
        ConfigReleasePlan plan = config.getRelease().getPlan();
        if (changesPlan(config, (ConfigDocument) existing)) {
            return List.of(releaseRequest(ConfigReleases.candidate(config), plan));
        }
        return isForRelease(config) ? List.of(releaseRequest(config, plan)) : List.of();
    }

    private static boolean changesPlan(ConfigDocument desired, ConfigDocument stored) {
        return hasCandidate(desired) && !desired.getRelease().equals(stored.getRelease());
    }

    @Override
    public boolean isGradual(Message desired) {
        ConfigDocument config = (ConfigDocument) desired;
        return isForRelease(config) || hasCandidate(config);
    }

    /** An empty object that the file spells out is intended. */
    @Override
    public boolean isEmptiedBy(Message record, Message desired, Message existing) {
        return !((ConfigDocument) record).hasDocument()
                && isEmpty((ConfigDocument) desired)
                && !isEmpty((ConfigDocument) existing);
    }

    private static boolean isEmpty(ConfigDocument config) {
        return config.getText().getContent().isBlank() && config.getDocument().getFieldsCount() == 0;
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
