package io.omnirelay.cli.mesh.kinds;

import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.Service;
import io.omnirelay.cli.mesh.tables.ServiceTexts;
import io.omnirelay.cli.output.Names;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Services: the names that xDS and DNS resolve to peers. */
final class ServiceDescriptor extends RecordDescriptor<Service> {

    ServiceDescriptor() {
        key("name", "NAME", "The service's name.");

        verb("list", DiscoveryServiceGrpc::getListServicesMethod);
        verb("put", DiscoveryServiceGrpc::getPutServiceMethod);
        confirmed(
                "delete",
                "delete",
                DiscoveryServiceGrpc::getDeleteServiceMethod,
                "Deletes a service record; a peer role of the same name takes its place.");

        selector("Selector for the labels of the services themselves.");
        search("name");

        field("--cluster ID", "clusters", ServiceTexts.CLUSTER_HELP).repeatable();
        field("--selector SELECTOR", "label_selector", "Select peers by their labels.");
        field(
                        "--endpoint TRANSPORT",
                        "transport",
                        "The peer endpoint to use: grpc, http2, http, https or tcp. Default: the first of these that"
                                + " the peer"
                                + " has.")
                .clearable();
        field("--port PORT", "port", "Port to use instead of the endpoint's port.")
                .as(Integer.class);
        field("--locality NEAR", "locality", "Have clients prefer peers in their own zone or region.");
        field("--split VERSION=WEIGHT", "subsets", "Split traffic by peer version, for example 1.4=90,1.5=10.")
                .pairsOf(Integer.class)
                .commaSeparated()
                .setBy(ServiceDescriptor::setSplit);
        field(
                        "--shard-namespace NAMESPACE",
                        "shard_namespace",
                        "Route calls with the header x-meshkit-shard to the holder of that shard in this namespace.")
                .clearable();
        field(
                "--call-timeout DURATION",
                "timeout",
                "How long xDS clients wait for a call, including its retries. Default: no limit.");
        field("--retries COUNT", "retries", "How often xDS clients repeat a failed call: 0 to 4.")
                .as(Integer.class);
        field(
                        "--retry-on FAILURE",
                        "retry_on",
                        "The failures to retry. Default: connect-failure,refused-stream,unavailable.")
                .clearable()
                .commaSeparated();
        field(
                "--connect-timeout DURATION",
                "connect_timeout",
                "How long Envoy waits for a connection. Default: 5s, or down to 1s so that retries fit.");
        field(
                        "--max-concurrent-calls COUNT",
                        "max_concurrent_calls",
                        "How many calls each Envoy may have open at once. Default: 1024.")
                .as(Integer.class);
        field(
                        "--max-concurrent-retries COUNT",
                        "max_concurrent_retries",
                        "How many calls each Envoy may retry at once. Default: a quarter of the limit on calls.")
                .as(Integer.class);
        field("--host-header HOST", "host_header", "The Host header that Envoy sends. Default: the caller's header.")
                .clearable();
        field("--tls", "tls", "Have Envoy call the peers over TLS. The other --tls options imply this.")
                .setBy(ServiceDescriptor::setTls);
        field(
                        "--tls-server-name HOST",
                        "tls.server_name",
                        "The host name that Envoy sends in the handshake, and verifies unless --tls-san is given.")
                .clearable();
        field(
                        "--tls-san NAME",
                        "tls.subject_alt_names",
                        "A DNS name or SPIFFE ID that Envoy accepts in a peer's certificate. Repeatable.")
                .repeatable();
        field(
                        "--tls-ca-file PATH",
                        "tls.ca_file",
                        "The trusted CAs, as a file on the machine of each Envoy. Default: the registry's CA.")
                .clearable();
        field("--description TEXT", "description", "Free-text description.");
        labels("Label to set on the service itself. Repeatable.");

        columns.name("NAME", Service::getName)
                .text(
                        "ROLE",
                        service -> service.getRolesCount() > 0
                                ? String.join(",", service.getRolesList())
                                : service.getRole())
                .text("PEER-SELECTOR", Service::getLabelSelector)
                .text(
                        "SPLIT",
                        service -> service.getSubsetsList().stream()
                                .map(subset -> subset.getName() + "=" + subset.getWeight())
                                .collect(Collectors.joining(",")))
                .text("LOCALITY", service -> service.getLocalityValue() == 0 ? "" : Names.format(service.getLocality()))
                .text("SHARDS", Service::getShardNamespace)
                .number(
                        "REVISION",
                        service -> service.hasMeta()
                                ? Long.toString(service.getMeta().getModRevision())
                                : "")
                .text("FROM", service -> service.hasMeta() ? "record" : "role");
    }

    private static void setSplit(Service.Builder service, Map<String, Integer> weights) {
        service.clearSubsets();
        weights.forEach((version, weight) -> service.addSubsetsBuilder()
                .setName(version.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-"))
                .setMeshVersion(version)
                .setWeight(weight));
    }

    /** The presence of the message enables TLS. Any settings from the file are kept. */
    private static void setTls(Service.Builder service, Boolean isEnabled) {
        if (isEnabled) {
            service.setTls(service.getTls());
        }
    }
}
