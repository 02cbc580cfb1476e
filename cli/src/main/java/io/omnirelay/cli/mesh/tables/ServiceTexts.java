package io.omnirelay.cli.mesh.tables;

import io.meshkit.v1.GetServiceStatusResponse;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.ServiceFinding;
import io.meshkit.v1.ServiceStatus;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Prose;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Table;
import io.omnirelay.cli.output.Visible;
import java.util.List;
import java.util.stream.Collectors;

/** Services, as people see them. */
public final class ServiceTexts {
    public static final Table<Service> SERVICES = Table.<Service>builder()
            .name("NAME", Service::getName)
            .text("ROLE", Service::getRole)
            .text("PEER-SELECTOR", Service::getLabelSelector)
            .text(
                    "SPLIT",
                    service -> service.getSubsetsList().stream()
                            .map(subset -> subset.getName() + "=" + subset.getWeight())
                            .collect(Collectors.joining(",")))
            .text("LOCALITY", service -> service.getLocalityValue() == 0 ? "" : Names.of(service.getLocality()))
            .text("SHARDS", Service::getShardNamespace)
            .number(
                    "REVISION",
                    service ->
                            service.hasMeta() ? Long.toString(service.getMeta().getModRevision()) : "")
            .text("FROM", service -> service.hasMeta() ? "record" : "role")
            .build();

    private static final Table<ServiceStatus> STATUS = Table.<ServiceStatus>builder()
            .name("NAME", ServiceStatus::getName)
            .text("FROM", status -> status.getHasRecord() ? "record" : "role")
            .number("PEERS", ServiceStatus::getPeers)
            .number("ENDPOINTS", ServiceStatus::getEndpoints)
            .number("CLIENTS", ServiceStatus::getClients)
            .number("FINDINGS", ServiceStatus::getFindingsCount)
            .build();

    private static final Table<ServiceEndpoint> ENDPOINTS = Table.<ServiceEndpoint>builder()
            .name("PEER", ServiceEndpoint::getPeerId)
            .heavy("ADDRESS", ServiceEndpoint::getAddress)
            .heavy(
                    "PRIORITY",
                    endpoint -> endpoint.getLeftOut().isEmpty()
                            ? Integer.toString(endpoint.getPriority())
                            : endpoint.getLeftOut())
            .text("SUBSET", ServiceEndpoint::getSubset)
            .text("CLUSTER", ServiceEndpoint::getClusterId)
            .text("ZONE", ServiceEndpoint::getZone)
            .text("TRANSPORT", ServiceEndpoint::getTransport)
            .build();

    private ServiceTexts() {}

    public static void status(GetServiceStatusResponse status, Streams streams) {
        STATUS.print(status.getServicesList(), streams);
        status.getServicesList().forEach(service -> findings(service.getName(), service.getFindingsList(), streams));
    }

    public static void endpoints(ResolveServiceResponse response, Streams streams) {
        ENDPOINTS.print(response.getEndpointsList(), streams);
        findings(response.getService().getName(), response.getFindingsList(), streams);
    }

    private static void findings(String service, List<ServiceFinding> findings, Streams streams) {
        if (!findings.isEmpty() && streams.rows() != Streams.Rows.NAMES) {
            streams.out().println("\n" + service + ":");
            findings.forEach(finding -> Prose.beside("  - ", Visible.line(finding.getMessage()), streams.out()));
        }
    }
}
