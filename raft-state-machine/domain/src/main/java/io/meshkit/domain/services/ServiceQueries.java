package io.meshkit.domain.services;

import static io.meshkit.domain.services.ServiceKind.SERVICE;

import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.query.RecordList;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetServiceRequest;
import io.meshkit.v1.GetServiceResponse;
import io.meshkit.v1.ListServicesRequest;
import io.meshkit.v1.ListServicesResponse;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import java.util.List;

/**
 * Serves GetService, ListServices and ResolveService. A service is a name for a set of peers; resolving it returns
 * their endpoints for a caller in the given region and zone, and any problems found in its configuration.
 */
public final class ServiceQueries {
    private ServiceQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                new QueryHandler<>(GetServiceRequest.getDefaultInstance(), ServiceQueries::get),
                new QueryHandler<>(ListServicesRequest.getDefaultInstance(), ServiceQueries::list),
                QueryHandler.collecting(ResolveServiceRequest.getDefaultInstance(), ServiceQueries::resolve));
    }

    private static QueryResult get(StoreView view, GetServiceRequest request, Check check) {
        ServiceNames.check("name", request.getName(), check);
        return RecordLookup.respond(
                view, check, () -> SERVICE.ref(request.getName()), GetServiceResponse.getDefaultInstance());
    }

    private static QueryResult list(StoreView view, ListServicesRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        LabelSelector selector = LabelSelector.parse("labelSelector", request.getLabelSelector(), check);
        return RecordList.of(
                        SERVICE,
                        service -> Filters.containsIgnoringCase(search, service.getName())
                                && selector.matches(service.getMeta().getLabelsMap()))
                .respond(view, request, request.getPage(), ListServicesResponse.newBuilder(), check);
    }

    private static QueryResult resolve(StoreView view, ResolveServiceRequest request, Check check, ReadMemory memory) {
        ServiceNames.check("name", request.getName(), check);
        if (!check.text("region", request.getRegion())
                .text("zone", request.getZone())
                .isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        ServiceResolution resolution = ServiceSources.resolve(view, request.getName(), memory);
        if (resolution == null) {
            return new QueryResult.Refused(ServiceNames.notFound(request.getName()));
        }
        Location client = new Location(request.getRegion(), request.getZone());
        ResolveServiceResponse.Builder response = ResolveServiceResponse.newBuilder()
                .setService(resolution.service())
                .addAllFindings(ServiceFindings.diagnose(resolution));
        if (request.getWithSummaries()) {
            ServiceShares shares = new ServiceShares(resolution, client);
            response.setSummary(ServiceSummaries.of(resolution))
                    .addAllEndpoints(ServiceSummaries.endpoints(resolution, client, shares))
                    .addAllTraffic(shares.bySubset(shares));
        } else {
            response.addAllEndpoints(resolution.orWithSuspects().endpoints(client));
        }
        return new QueryResult.Answered(response.build());
    }
}
