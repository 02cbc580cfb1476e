package io.meshkit.domain.config;

import static io.meshkit.domain.config.ConfigKind.CONFIG;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Labels;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RecordMeta;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Handles PutConfig, PatchConfig and DeleteConfig. A config document is a named text file or JSON object; only a JSON
 * object can be patched, with a JSON merge patch. Documents that the registry itself reads must also pass its
 * {@code DocumentRules}.
 */
public final class ConfigHandlers {
    private ConfigHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        CONFIG,
                        PutConfigRequest.getDefaultInstance(),
                        ConfigMutationResponse.getDefaultInstance(),
                        request -> CONFIG.ref(request.getName()),
                        ConfigHandlers::checkPut,
                        unlessReleasing(ConfigHandlers::put)),
                RecordHandler.creating(
                        CONFIG,
                        PatchConfigRequest.getDefaultInstance(),
                        ConfigMutationResponse.getDefaultInstance(),
                        request -> CONFIG.refOrDefault(request.getName()),
                        ConfigHandlers::checkPatch,
                        unlessReleasing(ConfigHandlers::patch)),
                RecordHandler.changing(
                        CONFIG,
                        DeleteConfigRequest.getDefaultInstance(),
                        ConfigMutationResponse.getDefaultInstance(),
                        request -> CONFIG.ref(request.getName()),
                        (request, check) -> check.id("name", request.getName()),
                        ConfigHandlers.<DeleteConfigRequest>unlessReleasing(
                                (context, request, current) -> Decision.remove())::decide));
    }

    private static <Q extends Message> RecordHandler.CreatingRule<Q, ConfigDocument> unlessReleasing(
            RecordHandler.CreatingRule<Q, ConfigDocument> rule) {
        return (context, request, current) -> {
            ErrorDetail refusal = ReleaseHandlers.checkNotReleasing(current);
            return refusal == null ? rule.decide(context, request, current) : Decision.refuse(refusal);
        };
    }

    private static void checkPatch(PatchConfigRequest request, Check check) {
        check.optionalId("name", request.getName())
                .that(
                        request.hasPatch() || request.getSetLabelsCount() + request.getRemoveLabelsCount() > 0,
                        () -> Errors.invalid("patch", "the patch is missing", "Send a JSON object."));
        Labels.check(request.getSetLabelsMap(), "setLabels", request.getRemoveLabelsList(), "removeLabels", check);
        ConfigChecks.checkDocument("patch", request.getPatch(), check);
    }

    private static void checkPut(PutConfigRequest request, Check check) {
        check.id("name", request.getName());
        if (request.getFromRevision() == 0) {
            ConfigChecks.checkOneContent(request.hasDocument(), request.hasText(), check);
        } else {
            check.that(
                    request.getFromRevision() > 0 && !request.hasDocument() && !request.hasText(),
                    "fromRevision",
                    "a rollback needs a positive revision, and neither document nor text",
                    "Specify only the revision of a version in the history.");
        }
        check.that(
                !request.hasText() || !CONFIG.isSystemRecord(request.getName()),
                () -> Errors.invalid(
                        "text",
                        "config " + request.getName()
                                + " cannot be a text document, because it configures the registry itself",
                        "Store it as a structured document, with --format structured."));
        Labels.check(request.getSetLabelsMap(), "setLabels", request.getRemoveLabelsList(), "removeLabels", check);
        ConfigChecks.checkDocument("document", request.getDocument(), check);
        ConfigChecks.checkText(request.getText(), check);
    }

    private static Decision<ConfigDocument> put(
            CommandContext context, PutConfigRequest request, @Nullable ConfigDocument current) {
        ConfigDocument.Builder config = ConfigDocument.newBuilder().setName(request.getName());
        if (current != null) {
            config.setMeta(current.getMeta());
        }
        if (request.getFromRevision() > 0) {
            Version source = ConfigHistory.findByRevision(context.view(), request.getName(), request.getFromRevision());
            ErrorDetail refusal = Rollbacks.check(context, request, current, source);
            if (refusal != null) {
                return Decision.refuse(refusal);
            }
            ConfigDocument earlier = EncodedDocuments.toParsedForm(
                    Objects.requireNonNull(source).content().orElseThrow());
            config = earlier.toBuilder()
                    .setMeta(
                            current != null
                                    ? current.getMeta()
                                    : RecordMeta.newBuilder()
                                            .putAllLabels(earlier.getMeta().getLabelsMap())
                                            .build());
        } else if (request.hasDocument()) {
            config.setDocument(request.getDocument());
        } else {
            config.setText(ConfigKind.withDefaultFormat(request.getText()));
        }
        ErrorDetail purged = PurgedHashes.checkWrite(context, config.build(), current, request.getAllowPurged());
        return purged != null
                ? Decision.refuse(purged)
                : putWithLabels(context, config, request.getSetLabelsMap(), request.getRemoveLabelsList(), new Check());
    }

    private static Decision<ConfigDocument> patch(
            CommandContext context, PatchConfigRequest request, @Nullable ConfigDocument current) {
        ConfigDocument.Builder config = current == null
                ? ConfigDocument.newBuilder().setName(nameOf(request))
                : EncodedDocuments.toParsedForm(current).toBuilder().clearRelease();
        Check check = new Check();
        if (!config.hasText()) {
            config.setDocument(MergePatch.apply(config.getDocument(), request.getPatch()));
            // During a rolling upgrade, apply the size limits of the older release, so that all replicas decide alike.
            if (context.featureLevel() < FeatureLevel.CONFIG_FILES) {
                ConfigChecks.checkSizeAtFeatureLevel2("patch", request.getPatch(), check);
                ConfigChecks.checkSizeAtFeatureLevel2("document", config.getDocument(), check);
            }
            ConfigChecks.checkDocument("document", config.getDocument(), check);
        } else if (request.getPatch().getFieldsCount() > 0) {
            return Decision.refuse(Errors.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "config " + config.getName() + " is a text document, which cannot be patched",
                    "Replace it with PutConfig, 'omnirelay mesh config put' or 'omnirelay mesh config edit'."));
        }
        ErrorDetail purged = PurgedHashes.checkWrite(context, config.build(), current, request.getAllowPurged());
        return purged != null
                ? Decision.refuse(purged)
                : putWithLabels(context, config, request.getSetLabelsMap(), request.getRemoveLabelsList(), check);
    }

    /** Applies the label changes and stores the document, unless validation or its schema rules have found an error. */
    private static Decision<ConfigDocument> putWithLabels(
            CommandContext context,
            ConfigDocument.Builder config,
            Map<String, String> labelsToSet,
            List<String> labelsToRemove,
            Check check) {
        config.setMeta(Labels.change(config.getMeta(), labelsToSet, labelsToRemove, "setLabels", check));
        return check.error()
                .or(() -> context.rules().check(config.getName(), config.getDocument(), context.timeMs()))
                .<Decision<ConfigDocument>>map(Decision::refuse)
                .orElseGet(() -> Decision.put(config.build()));
    }

    private static String nameOf(PatchConfigRequest request) {
        return request.getName().isEmpty() ? ConfigKind.DEFAULT_NAME : request.getName();
    }
}
