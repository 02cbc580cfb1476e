package io.omnirelay.cli.mesh.services;

import io.meshkit.client.Endpoint;
import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.GetServiceStatusRequest;
import io.meshkit.v1.GetServiceStatusResponse;
import io.meshkit.v1.ServiceFindingKind;
import io.meshkit.v1.ServiceStatus;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Visible;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Fetches the data for {@code mesh services status} from all registry nodes and merges it, because each node knows only
 * the clients that are connected to it.
 */
final class QuorumServiceStatus {
    /** The deadline for the other nodes, after the first one has responded. */
    private static final long OTHER_NODES_TIMEOUT_MS = 3_000;

    private QuorumServiceStatus() {}

    /**
     * Returns the merged status, or only one node's if the session is pinned to it.
     *
     * @param name a service name, or empty for all
     * @param notes receives a line for each node that does not respond
     */
    static GetServiceStatusResponse fetch(Session session, String name, PrintStream notes) {
        if (!VisibleServices.mayReadAll(session)) {
            GetServiceStatusResponse visibleStatus = VisibleServices.status(session, name);
            notes.println("note: clients are not counted, because you may not read the status of all services");
            return visibleStatus;
        }
        var method = DiscoveryServiceGrpc.getGetServiceStatusMethod();
        GetServiceStatusRequest request =
                GetServiceStatusRequest.newBuilder().setName(name).build();
        GetServiceStatusResponse firstResponse = session.call(method, request);
        if (session.settings().node() != null) {
            return firstResponse;
        }
        Map<String, CompletableFuture<GetServiceStatusResponse>> pendingResponses = new TreeMap<>();
        session.client().endpoints().stream()
                .map(Endpoint::node)
                .filter(node -> !node.equals(firstResponse.getNode()))
                .forEach(node -> pendingResponses.put(
                        node,
                        session.client()
                                .callAsync(
                                        method,
                                        request,
                                        session.settings()
                                                .withNode(node)
                                                .withDeadline(Duration.ofMillis(OTHER_NODES_TIMEOUT_MS)))));
        Map<String, ServiceStatus> services = new TreeMap<>();
        firstResponse.getServicesList().forEach(service -> services.put(service.getName(), service));
        pendingResponses.forEach((node, future) -> {
            try {
                future.join()
                        .getServicesList()
                        .forEach(service ->
                                services.merge(service.getName(), service, QuorumServiceStatus::mergeClients));
            } catch (CompletionException e) {
                notes.println("note: " + Visible.escapeLine(node)
                        + " did not report its status; its clients are not counted");
            }
        });
        return firstResponse.toBuilder()
                .clearServices()
                .addAllServices(services.values())
                .build();
    }

    /** Adds another node's clients, and its reports of resources that an xDS client has rejected (NACK). */
    private static ServiceStatus mergeClients(ServiceStatus mergedStatus, ServiceStatus nodeStatus) {
        Map<String, Integer> byPrincipal = new TreeMap<>(mergedStatus.getClientsByPrincipalMap());
        nodeStatus
                .getClientsByPrincipalMap()
                .forEach((principal, count) -> byPrincipal.merge(principal, count, Integer::sum));
        return mergedStatus.toBuilder()
                .putAllClientsByPrincipal(byPrincipal)
                .setClients(mergedStatus.getClients() + nodeStatus.getClients())
                .addAllFindings(nodeStatus.getFindingsList().stream()
                        .filter(finding -> finding.getKind() == ServiceFindingKind.SERVICE_FINDING_KIND_REFUSED)
                        .toList())
                .build();
    }
}
