package io.meshkit.domain.quotas;

import static io.meshkit.domain.quotas.NamespaceQuotaKind.DEFAULT_QUOTA_NAME;
import static io.meshkit.domain.quotas.NamespaceQuotaKind.NAMESPACE_QUOTA;

import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.DeleteQuotaRequest;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.PutQuotaRequest;
import io.meshkit.v1.QuotaMutationResponse;
import java.util.List;

/**
 * Validates, stores and deletes quotas. A quota limits the number of shards in one namespace, and is enforced when a
 * shard is created.
 */
public final class QuotaHandlers {
    private QuotaHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        NAMESPACE_QUOTA,
                        PutQuotaRequest.getDefaultInstance(),
                        QuotaMutationResponse.getDefaultInstance(),
                        request ->
                                NAMESPACE_QUOTA.ref(request.getNamespaceQuota().getNamespace()),
                        (request, check) -> check(request.getNamespaceQuota(), check),
                        (context, request, current) -> Decision.put(request.getNamespaceQuota())),
                RecordHandler.changing(
                        NAMESPACE_QUOTA,
                        DeleteQuotaRequest.getDefaultInstance(),
                        QuotaMutationResponse.getDefaultInstance(),
                        request -> NAMESPACE_QUOTA.ref(request.getNamespace()),
                        (request, check) -> checkNamespace("namespace", request.getNamespace(), check),
                        (context, request, current) -> Decision.remove()));
    }

    private static void check(NamespaceQuota quota, Check check) {
        checkNamespace("namespaceQuota.namespace", quota.getNamespace(), check);
        check.meta("namespaceQuota.meta", quota.getMeta())
                .text("namespaceQuota.description", quota.getDescription())
                .that(
                        quota.getShardsMax() >= 0,
                        () -> Errors.negative("namespaceQuota.shardsMax", quota.getShardsMax()));
    }

    /** Checks the name of a quota: a namespace, or * for namespaces without their own quota. */
    public static void checkNamespace(String field, String namespace, Check check) {
        if (!namespace.equals(DEFAULT_QUOTA_NAME)) {
            check.id(field, namespace);
        }
    }
}
