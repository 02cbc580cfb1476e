package io.meshkit.domain.quotas;

import static io.meshkit.domain.quotas.NamespaceQuotaKind.NAMESPACE_QUOTA;

import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.RecordList;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.validation.Check;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetQuotaRequest;
import io.meshkit.v1.GetQuotaResponse;
import io.meshkit.v1.ListQuotasRequest;
import io.meshkit.v1.ListQuotasResponse;
import java.util.List;

/** Serves GetQuota and ListQuotas. A quota limits the number of shards in one namespace. */
public final class QuotaQueries {
    private QuotaQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                new QueryHandler<>(GetQuotaRequest.getDefaultInstance(), QuotaQueries::getQuota),
                new QueryHandler<>(ListQuotasRequest.getDefaultInstance(), QuotaQueries::listQuotas));
    }

    private static QueryResult getQuota(StoreView view, GetQuotaRequest request, Check check) {
        QuotaHandlers.checkNamespace("namespace", request.getNamespace(), check);
        return RecordLookup.respond(
                view, check, () -> NAMESPACE_QUOTA.ref(request.getNamespace()), GetQuotaResponse.getDefaultInstance());
    }

    private static QueryResult listQuotas(StoreView view, ListQuotasRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        return RecordList.of(NAMESPACE_QUOTA, quota -> Filters.containsIgnoringCase(search, quota.getNamespace()))
                .respond(view, request, request.getPage(), ListQuotasResponse.newBuilder(), check);
    }
}
