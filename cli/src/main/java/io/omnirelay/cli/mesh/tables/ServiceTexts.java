package io.omnirelay.cli.mesh.tables;

import io.meshkit.api.DownReasons;
import io.meshkit.v1.GetServiceStatusResponse;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.ServiceFinding;
import io.meshkit.v1.ServiceStatus;
import io.omnirelay.cli.output.Prose;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Table layouts and output for {@code mesh services}: service records, their status, and their resolved endpoints. The
 * FROM column says whether a service is defined by a record, or exists only because peers (service instances) have a
 * role of that name. A finding is a problem that the registry reports about a service.
 */
public final class ServiceTexts {

    public static final String CLUSTER_HELP =
            "Exclude the peers of other clusters; peers without a cluster stay. Repeatable.";

    private static final TextTable<ServiceStatus> STATUS = TextTable.<ServiceStatus>builder()
            .name("NAME", ServiceStatus::getName)
            .text("FROM", status -> status.getHasRecord() ? "record" : "role")
            .number("PEERS", ServiceStatus::getPeers)
            .number("ENDPOINTS", ServiceStatus::getEndpoints)
            .number("CLIENTS", ServiceStatus::getClients)
            .number("FINDINGS", ServiceStatus::getFindingsCount)
            .state("STATE", status -> status.getSummary().getState())
            .build();

    private static final TextTable<ServiceEndpoint> ENDPOINTS = TextTable.<ServiceEndpoint>builder()
            .name("PEER", ServiceEndpoint::getPeerId)
            .important("ADDRESS", ServiceEndpoint::getAddress)
            .important(
                    "PRIORITY",
                    endpoint -> endpoint.getLeftOut().isEmpty()
                            ? Integer.toString(endpoint.getPriority())
                            : exclusionReason(endpoint))
            .text("SUBSET", ServiceEndpoint::getSubset)
            .text("CLUSTER", ServiceEndpoint::getClusterId)
            .text("ZONE", ServiceEndpoint::getZone)
            .text("TRANSPORT", ServiceEndpoint::getTransport)
            .build();

    private ServiceTexts() {}

    public static void printStatus(GetServiceStatusResponse status, Streams streams) {
        STATUS.print(status.getServicesList(), streams);
        for (ServiceStatus service : status.getServicesList()) {
            Stream<String> downMessages = service.getDownList().stream().map(ServiceTexts::describeDown);
            printDetails(service.getName(), Stream.concat(messages(service.getFindingsList()), downMessages), streams);
            if (service.getClientsByPrincipalCount() > 0 && streams.rows() != Streams.Rows.NAMES) {
                streams.out().println("\nClients, without those that use DNS or poll:");
                new TreeMap<>(service.getClientsByPrincipalMap())
                        .forEach((principal, count) ->
                                streams.out().println("  " + Visible.escapeLine(principal) + ": " + count));
            }
        }
    }

    public static void printEndpoints(ResolveServiceResponse response, Streams streams) {
        // A name alone cannot show that its peer must not be called.
        List<ServiceEndpoint> endpoints = response.getEndpointsList().stream()
                .filter(endpoint -> streams.rows() != Streams.Rows.NAMES
                        || endpoint.getLeftOut().isEmpty())
                .toList();
        ENDPOINTS.print(endpoints, streams);
        printDetails(response.getService().getName(), messages(response.getFindingsList()), streams);
    }

    /**
     * Returns why an endpoint is excluded from discovery. If its peer is down ("left" or "suspect"), returns the
     * recorded cause instead, if there is one.
     */
    private static String exclusionReason(ServiceEndpoint endpoint) {
        return endpoint.hasDown() && List.of("left", "suspect").contains(endpoint.getLeftOut())
                ? DownReasons.describe(endpoint.getDown())
                : endpoint.getLeftOut();
    }

    private static String describeDown(ServiceEndpoint endpoint) {
        Instant since = Instant.ofEpochSecond(endpoint.getDown().getSince().getSeconds());
        return endpoint.getPeerId() + " is down since " + since + ": " + DownReasons.describe(endpoint.getDown());
    }

    private static Stream<String> messages(List<ServiceFinding> findings) {
        return findings.stream().map(ServiceFinding::getMessage);
    }

    private static void printDetails(String service, Stream<String> details, Streams streams) {
        List<String> lines = details.toList();
        if (!lines.isEmpty() && streams.rows() != Streams.Rows.NAMES) {
            streams.out().println("\n" + Visible.escapeLine(service) + ":");
            lines.forEach(line -> Prose.wrapAfter("  - ", Visible.escapeLine(line), streams.out()));
        }
    }
}
