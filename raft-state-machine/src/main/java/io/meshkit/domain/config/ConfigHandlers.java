package io.meshkit.domain.config;

import static io.meshkit.domain.records.ConfigKind.CONFIG;

import com.google.protobuf.Struct;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.records.ConfigKind;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Labels;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.PatchConfigRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The RPCs on config documents. */
public final class ConfigHandlers {
    private ConfigHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        CONFIG,
                        PatchConfigRequest.getDefaultInstance(),
                        ConfigMutationResponse.getDefaultInstance(),
                        request -> CONFIG.refOrMesh(request.getName()),
                        ConfigHandlers::checkPatch,
                        ConfigHandlers::patch),
                RecordHandler.changing(
                        CONFIG,
                        DeleteConfigRequest.getDefaultInstance(),
                        ConfigMutationResponse.getDefaultInstance(),
                        request -> CONFIG.ref(request.getName()),
                        (request, check) -> check.id("name", request.getName()),
                        (context, request, current) -> Decision.remove()));
    }

    private static void checkPatch(PatchConfigRequest request, Check check) {
        check.optionalId("name", request.getName())
                .that(
                        request.hasPatch() || request.getSetLabelsCount() + request.getRemoveLabelsCount() > 0,
                        "patch",
                        "the patch is missing",
                        "send a JSON object");
        Labels.check(request.getSetLabelsMap(), "setLabels", request.getRemoveLabelsList(), "removeLabels", check);
        ConfigChecks.document("patch", request.getPatch(), check);
    }

    private static Decision<ConfigDocument> patch(
            CommandContext context, PatchConfigRequest request, @Nullable ConfigDocument current) {
        ConfigDocument.Builder config =
                current == null ? ConfigDocument.newBuilder().setName(nameOf(request)) : current.toBuilder();
        Struct merged = MergePatch.apply(config.getDocument(), request.getPatch());
        Check check = new Check();
        ConfigChecks.document("document", merged, check);
        config.setMeta(Labels.change(
                config.getMeta(), request.getSetLabelsMap(), request.getRemoveLabelsList(), "setLabels", check));
        if (check.error().isPresent()) {
            return Decision.refuse(check.error().get());
        }
        return context.rules()
                .check(config.getName(), merged, context.timeMs())
                .<Decision<ConfigDocument>>map(Decision::refuse)
                .orElseGet(() -> Decision.put(config.setDocument(merged).build()));
    }

    private static String nameOf(PatchConfigRequest request) {
        return request.getName().isEmpty() ? ConfigKind.MESH : request.getName();
    }
}
