package io.meshkit.domain.config;

import static io.meshkit.domain.config.ConfigPurgeKind.CONFIG_PURGE;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.policies.ApprovalKind;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.PurgeConfigResponse;
import io.meshkit.v1.RevisionRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Handles PurgeConfig. It only records which versions are purged; {@link PurgeSteps} then removes their content. */
final class PurgeHandler {
    private PurgeHandler() {}

    static CommandHandler<PurgeConfigRequest> create() {
        return RecordHandler.creating(
                CONFIG_PURGE,
                PurgeConfigRequest.getDefaultInstance(),
                PurgeConfigResponse.getDefaultInstance(),
                request -> CONFIG_PURGE.ref(request.getName()),
                PurgeHandler::check,
                PurgeHandler::purge);
    }

    private static void check(PurgeConfigRequest request, Check check) {
        check.id("name", request.getName())
                .requireReason(request.getOptions())
                .atMost(DomainLimits.LIST_MAX, request.getRevisionsCount(), "revisions", "elements")
                .that(
                        request.getAll() == request.getRevisionsList().isEmpty(),
                        "revisions",
                        "exactly one of revisions and all is required",
                        "Specify the revisions of the versions to purge, or set all.");
    }

    private static Decision<ConfigPurge> purge(
            CommandContext context, PurgeConfigRequest request, @Nullable ConfigPurge earlier) {
        String name = request.getName();
        ConfigDocument record = ConfigKind.find(context.view(), name);
        // The approvers have seen which version stays.
        context.addBase(ConfigKind.CONFIG.ref(name));
        ErrorDetail refusal = Optional.ofNullable(ReleaseHandlers.checkNotReleasing(record))
                .or(() -> checkNoOpenRequest(context, name))
                .orElse(null);
        if (refusal != null) {
            return Decision.refuse(refusal);
        }
        return context.featureLevel() >= FeatureLevel.PURGE_HASHES
                ? new PurgeByContent(context, name, record, earlier).decide(request)
                : PurgeByRevision.decide(context, request, record, earlier);
    }

    /** An open request must keep its content for the approvers, and could write the secret again. */
    private static Optional<ErrorDetail> checkNoOpenRequest(CommandContext context, String name) {
        List<String> ids = new ArrayList<>();
        ApprovalKind.APPROVAL.forEach(context.view(), approval -> {
            if (PurgedContent.writesDocument(approval, name)) {
                ids.add(approval.getId());
            }
        });
        return ids.stream()
                .findFirst()
                .map(id -> Errors.precondition(
                        "config " + name + " cannot be purged while requests to change it await approval: "
                                + String.join(", ", ids),
                        "Use them, or reject each, for example with: omnirelay mesh approvals reject " + id));
    }

    static List<RevisionRange> merged(List<RevisionRange> ranges) {
        List<RevisionRange> merged = new ArrayList<>();
        for (RevisionRange range : ranges.stream()
                .sorted(Comparator.comparingLong(RevisionRange::getFirst))
                .toList()) {
            if (merged.isEmpty() || range.getFirst() > merged.getLast().getLast() + 1) {
                merged.add(range);
            } else {
                RevisionRange last = merged.removeLast();
                merged.add(range(last.getFirst(), Math.max(last.getLast(), range.getLast())));
            }
        }
        return merged;
    }

    static RevisionRange range(long first, long last) {
        return RevisionRange.newBuilder().setFirst(first).setLast(last).build();
    }
}
