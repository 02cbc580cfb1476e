package io.omnirelay.cli.mesh.services;

import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.GetServiceStatusResponse;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListServicesRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.ServiceStatus;
import io.omnirelay.cli.common.Session;
import java.util.List;
import java.util.TreeSet;

/**
 * Finds the services of a caller that may not read the status of all services, by resolving those that it may see. It
 * asks before each call, because a denied call is audited, and would hide the denials that matter.
 */
final class VisibleServices {
    private static final PageRequest PAGE =
            PageRequest.newBuilder().setSize(500).build();

    private VisibleServices() {}

    static boolean mayReadAll(Session session) {
        return session.rights().mayCallForAllRecords(DiscoveryServiceGrpc.getGetServiceStatusMethod());
    }

    /** Returns the names of the service records and peer roles that the caller may see and resolve, sorted. */
    private static List<String> names(Session session) {
        TreeSet<String> names = new TreeSet<>();
        if (session.rights().mayCall(DiscoveryServiceGrpc.getListServicesMethod())) {
            ListServicesRequest request =
                    ListServicesRequest.newBuilder().setPage(PAGE).build();
            session.visible()
                    .list(DiscoveryServiceGrpc.getListServicesMethod(), request, Service.class)
                    .forEach(service -> names.add(service.getName()));
        }
        session.visible()
                .list(
                        PeerServiceGrpc.getListPeersMethod(),
                        ListPeersRequest.newBuilder().setPage(PAGE).build(),
                        Peer.class)
                .forEach(peer -> names.add(peer.getRole()));
        return names.stream()
                .filter(name -> !name.isEmpty() && mayResolve(session, name))
                .toList();
    }

    /**
     * Returns the status of the named service, or of all visible ones. It lacks the clients, and the findings that
     * involve other services.
     */
    static GetServiceStatusResponse status(Session session, String name) {
        GetServiceStatusResponse.Builder response = GetServiceStatusResponse.newBuilder();
        for (String service : name.isEmpty() ? names(session) : List.of(name)) {
            ResolveServiceResponse resolved = resolve(session, service);
            response.setNode(resolved.getReadInfo().getNode()).addServices(statusOf(resolved, !name.isEmpty()));
        }
        return response.build();
    }

    /** Returns the visible services. One that is only a peer role has nothing but its name. */
    static List<Service> list(Session session) {
        return names(session).stream()
                .map(name -> resolve(session, name).getService())
                .toList();
    }

    private static ResolveServiceResponse resolve(Session session, String name) {
        return session.call(
                DiscoveryServiceGrpc.getResolveServiceMethod(),
                ResolveServiceRequest.newBuilder()
                        .setName(name)
                        .setWithSummaries(true)
                        .build());
    }

    private static ServiceStatus statusOf(ResolveServiceResponse resolved, boolean withStopped) {
        List<ServiceEndpoint> endpoints = resolved.getEndpointsList();
        int stopped =
                (int) endpoints.stream().filter(VisibleServices::hasStopped).count();
        return ServiceStatus.newBuilder()
                .setName(resolved.getService().getName())
                .setHasRecord(resolved.getService().hasMeta())
                .setPeers(endpoints.size() - stopped)
                .setStopped(stopped)
                .setEndpoints((int) endpoints.stream()
                        .filter(endpoint -> endpoint.getLeftOut().isEmpty())
                        .count())
                .addAllDown(endpoints.stream()
                        .filter(endpoint -> endpoint.hasDown() && (withStopped || !hasStopped(endpoint)))
                        .toList())
                .addAllFindings(resolved.getFindingsList())
                .setSummary(resolved.getSummary())
                .build();
    }

    private static boolean hasStopped(ServiceEndpoint endpoint) {
        return endpoint.getDown().getReason() == DownReason.DOWN_REASON_STOPPED;
    }

    private static boolean mayResolve(Session session, String service) {
        CanIRequest request = CanIRequest.newBuilder()
                .setVerb("ResolveService")
                .setName(service)
                .build();
        return session.call(AccessServiceGrpc.getCanIMethod(), request).getAllowed();
    }
}
