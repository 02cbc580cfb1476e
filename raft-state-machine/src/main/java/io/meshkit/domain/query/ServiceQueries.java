package io.meshkit.domain.query;

import static io.meshkit.domain.records.ServiceKind.SERVICE;

import io.meshkit.domain.QueryResult;
import io.meshkit.domain.services.Instance;
import io.meshkit.domain.services.Place;
import io.meshkit.domain.services.Resolution;
import io.meshkit.domain.services.ServiceFindings;
import io.meshkit.domain.services.ServiceNames;
import io.meshkit.domain.services.ServiceSources;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetServiceRequest;
import io.meshkit.v1.GetServiceResponse;
import io.meshkit.v1.ListServicesRequest;
import io.meshkit.v1.ListServicesResponse;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.ServiceEndpoint;
import java.util.List;
import java.util.Objects;

/** Reads services, and the peers that they resolve to. */
public final class ServiceQueries {
    private ServiceQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                new QueryHandler<>(GetServiceRequest.getDefaultInstance(), ServiceQueries::get),
                new QueryHandler<>(ListServicesRequest.getDefaultInstance(), ServiceQueries::list),
                new QueryHandler<>(ResolveServiceRequest.getDefaultInstance(), ServiceQueries::resolve));
    }

    private static QueryResult get(StoreView view, GetServiceRequest request, Check check) {
        ServiceNames.check("name", request.getName(), check);
        return Gets.answer(view, check, () -> SERVICE.ref(request.getName()), GetServiceResponse.getDefaultInstance());
    }

    private static QueryResult list(StoreView view, ListServicesRequest request, Check check) {
        String search = Filters.search(request.getSearch(), check);
        LabelSelector selector = LabelSelector.parse("labelSelector", request.getLabelSelector(), check);
        return RecordList.of(
                        SERVICE,
                        service -> Filters.within(search, service.getName())
                                && selector.matches(service.getMeta().getLabelsMap()))
                .answer(view, request, request.getPage(), ListServicesResponse.newBuilder(), check);
    }

    private static QueryResult resolve(StoreView view, ResolveServiceRequest request, Check check) {
        ServiceNames.check("name", request.getName(), check);
        if (!check.text("region", request.getRegion())
                .text("zone", request.getZone())
                .isClean()) {
            return Gets.refused(check);
        }
        Resolution resolution = ServiceSources.resolve(view, request.getName());
        if (resolution == null) {
            return new QueryResult.Refused(ServiceNames.notFound(request.getName()));
        }
        ResolveServiceResponse.Builder response = ResolveServiceResponse.newBuilder()
                .setService(resolution.service())
                .addAllFindings(ServiceFindings.of(resolution));
        Place caller = new Place(request.getRegion(), request.getZone());
        for (String subset : resolution.subsets()) {
            List<List<Instance>> priorities = resolution.priorities(resolution.serving(subset), caller);
            for (int priority = 0; priority < priorities.size(); priority++) {
                for (Instance instance : priorities.get(priority)) {
                    response.addEndpoints(endpoint(instance).setPriority(priority));
                }
            }
        }
        for (Instance instance : resolution.instances()) {
            Resolution.LeftOut why = resolution.leftOut(instance);
            if (why != null) {
                response.addEndpoints(endpoint(instance).setLeftOut(why.reason()));
            }
        }
        return new QueryResult.Answered(response.build());
    }

    private static ServiceEndpoint.Builder endpoint(Instance instance) {
        return ServiceEndpoint.newBuilder()
                .setPeerId(instance.peerId())
                .setAddress(Objects.toString(instance.address(), ""))
                .setTransport(instance.transport())
                .setRegion(instance.place().region())
                .setZone(instance.place().zone())
                .setClusterId(instance.clusterId())
                .setSubset(instance.subset());
    }
}
