package io.meshkit.server.discovery;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.google.common.base.Suppliers;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.leases.HoldTexts;
import io.meshkit.domain.services.ServiceFindings;
import io.meshkit.domain.services.ServiceNames;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.domain.services.ServiceSummaries;
import io.meshkit.server.api.watch.PeerWatches;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.GetServiceStatusRequest;
import io.meshkit.v1.GetServiceStatusResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.ServiceFinding;
import io.meshkit.v1.ServiceFindingKind;
import io.meshkit.v1.ServiceStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Computes the health of each service from this node's discovery {@link Catalog}: its endpoints, the peers that are
 * down, its clients, and findings such as a rejected xDS update. It serves the {@code GetServiceStatus} RPC and the
 * related metrics. Thread-safe.
 */
public record ServiceStatuses(
        String node,
        Catalog catalog,
        CatalogFreshness freshness,
        Supplier<Stream<ServiceClient>> clients,
        PeerWatches watches,
        Function<Deadline, GetLeaseSummaryResponse> leaseSummary) {
    private static final String KIND_PREFIX = "SERVICE_FINDING_KIND_";
    private static final int DOWN_ENDPOINTS_MAX = 1_000;
    private static final int PRINCIPALS_MAX = 1_000;

    /** The maximum number of failed endpoints shown per service when all services are listed. */
    private static final int FAILURES_MAX = 3;

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(GetServiceStatusRequest.class, (request, _, deadline) -> getServiceStatus(request.getName(), deadline));
    }

    public void register(MetricRegistry metrics) {
        // Compute once for all gauges of a scrape.
        Supplier<List<ServiceStatus>> cachedStatuses = Suppliers.memoizeWithExpiration(
                () -> statuses("", GetLeaseSummaryResponse.getDefaultInstance()), Duration.ofSeconds(1));
        metrics.register(
                "meshkit_services", (Gauge<Number>) () -> cachedStatuses.get().size());
        metrics.register("meshkit_service_endpoints", (Gauge<Number>) () -> cachedStatuses.get().stream()
                .mapToLong(ServiceStatus::getEndpoints)
                .sum());
        for (ServiceFindingKind kind : ServiceFindingKind.values()) {
            // Only the leader knows what the guard holds, and it has metrics of its own for that.
            if (kind != ServiceFindingKind.UNRECOGNIZED
                    && kind.getNumber() > 0
                    && kind != ServiceFindingKind.SERVICE_FINDING_KIND_EXPIRY_HELD) {
                String label = kind.name().substring(KIND_PREFIX.length()).toLowerCase(Locale.ROOT);
                metrics.register("meshkit_service_findings{kind=\"" + label + "\"}", (Gauge<Number>)
                        () -> cachedStatuses.get().stream()
                                .filter(status -> hasFinding(status, kind))
                                .count());
            }
        }
    }

    private static boolean hasFinding(ServiceStatus status, ServiceFindingKind kind) {
        return status.getFindingsList().stream().anyMatch(finding -> finding.getKind() == kind);
    }

    private Message getServiceStatus(String name, Deadline deadline) {
        freshness.confirm(deadline);
        List<ServiceStatus> matchingStatuses = statuses(name, leaseSummary.apply(deadline));
        if (matchingStatuses.isEmpty() && !name.isEmpty()) {
            throw catalog.limit()
                    .describeLeftOut(List.of(name))
                    .map(ServiceStatuses::catalogFull)
                    .orElseGet(() -> new RegistryException(ServiceNames.notFound(name)));
        }
        return GetServiceStatusResponse.newBuilder()
                .setNode(node)
                .addAllServices(matchingStatuses)
                .build();
    }

    /** Returns the status of the named service, or of all services if the name is empty. */
    private List<ServiceStatus> statuses(String requestedName, GetLeaseSummaryResponse leases) {
        List<ServiceClient> xdsClients = clients.get().toList();
        ServiceClients allClients = new ServiceClients(xdsClients, watches.snapshot());
        Map<String, TreeMap<String, String>> refusals = new HashMap<>();
        xdsClients.forEach(client -> client.refusals()
                .forEach((service, reason) -> refusals.computeIfAbsent(service, unused -> new TreeMap<>())
                        .put(client.name(), reason)));
        // A finding for each service that shares an address with another service.
        Map<String, ServiceFinding> overlaps = ServiceFindings.overlaps(catalog.services());
        List<ServiceStatus> statuses = new ArrayList<>();
        for (ServiceResolution resolution : catalog.services()) {
            String name = resolution.service().getName();
            if (!requestedName.isEmpty() && !requestedName.equals(name)) {
                continue;
            }
            int stoppedCount = resolution.stoppedCount();
            Stream<ServiceEndpoint> downEndpoints = requestedName.isEmpty()
                    ? resolution
                            .downEndpoints()
                            .filter(endpoint -> endpoint.getDown().getReason() != DownReason.DOWN_REASON_STOPPED)
                            .limit(FAILURES_MAX)
                    : resolution.downEndpoints().limit(DOWN_ENDPOINTS_MAX);
            SortedMap<String, Integer> byPrincipal = allClients.of(resolution.service());
            ServiceStatus.Builder status = ServiceStatus.newBuilder()
                    .setName(name)
                    .setHasRecord(resolution.hasRecord())
                    .setPeers(resolution.instances().size() - stoppedCount)
                    .setStopped(stoppedCount)
                    .setSummary(ServiceSummaries.of(resolution))
                    .addAllDown(downEndpoints.toList())
                    .setEndpoints(resolution.orWithSuspects().serving().size())
                    .setClients(byPrincipal.values().stream()
                            .mapToInt(Integer::intValue)
                            .sum())
                    .addAllFindings(holdFindings(resolution, leases))
                    .addAllFindings(ServiceFindings.diagnose(resolution));
            if (!requestedName.isEmpty()) {
                byPrincipal.entrySet().stream()
                        .limit(PRINCIPALS_MAX)
                        .forEach(entry -> status.putClientsByPrincipal(entry.getKey(), entry.getValue()));
            }
            Optional.ofNullable(overlaps.get(name)).ifPresent(status::addFindings);
            Optional.ofNullable(refusals.get(name)).map(this::rejectionFinding).ifPresent(status::addFindings);
            catalog.limit()
                    .describeLeftOut(ServiceRules.roles(resolution.service()))
                    .map(this::limitFinding)
                    .ifPresent(status::addFindings);
            statuses.add(status.build());
        }
        return statuses;
    }

    private List<ServiceFinding> holdFindings(ServiceResolution resolution, GetLeaseSummaryResponse leases) {
        if (!leases.getGuardEngaged()) {
            return List.of();
        }
        List<String> roles = resolution.instances().stream()
                .flatMap(instance -> catalog.peer(instance.peerId()).stream())
                .map(Peer::getRole)
                .filter(leases::containsHeldRoles)
                .distinct()
                .toList();
        long count = roles.stream().mapToLong(leases::getHeldRolesOrThrow).sum();
        return roles.isEmpty()
                ? List.of()
                : List.of(ServiceFindings.createFinding(
                        ServiceFindingKind.SERVICE_FINDING_KIND_EXPIRY_HELD, HoldTexts.describe(leases, count, roles)));
    }

    private ServiceFinding limitFinding(String message) {
        return ServiceFindings.createFinding(
                ServiceFindingKind.SERVICE_FINDING_KIND_REFUSED,
                "on " + node + ", " + message + ". " + CatalogLimit.CATALOG_FULL_HINT);
    }

    private ServiceFinding rejectionFinding(TreeMap<String, String> reasons) {
        return ServiceFindings.createFinding(
                ServiceFindingKind.SERVICE_FINDING_KIND_REFUSED,
                "refused on " + node + " by " + ServiceFindings.abbreviate(reasons.keySet()) + ": "
                        + reasons.firstEntry().getValue());
    }

    private static RegistryException catalogFull(String message) {
        return RegistryException.of(ErrorCode.LIMIT_EXCEEDED, message, CatalogLimit.CATALOG_FULL_HINT);
    }
}
