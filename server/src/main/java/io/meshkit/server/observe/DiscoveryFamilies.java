package io.meshkit.server.observe;

import static io.meshkit.server.observe.MetricFamily.counter;
import static io.meshkit.server.observe.MetricFamily.gauge;

import java.util.List;

/**
 * Declares the name, type, labels and help text of the Prometheus metrics about service discovery (xDS and DNS), and
 * about the reports in which clients state which version of a config document they have applied.
 */
final class DiscoveryFamilies {
    private DiscoveryFamilies() {}

    /**
     * The metrics. meshkit_services counts the explicit service records and the services that are implied by the role
     * of a registered instance. It is 0 until a service record exists or a client looks up a service on this node.
     */
    static final List<MetricFamily> ALL = List.of(
            gauge(
                    "meshkit_services",
                    "Discoverable services, including peer roles; 0 until a service is defined or looked up."),
            gauge("meshkit_service_endpoints", "Endpoints that accept calls, summed over all services."),
            gauge(
                            "meshkit_service_findings",
                            "Services for which `mesh services status` reports a finding of this" + " kind.")
                    .withLabels("kind"),
            gauge("meshkit_xds_streams", "Open xDS streams."),
            counter("meshkit_xds_responses_total", "xDS responses sent.").withLabels("type"),
            counter("meshkit_xds_sent_bytes_total", "Size of the xDS responses sent.")
                    .withLabels("type"),
            counter("meshkit_xds_refusals_total", "xDS responses that a client has refused (NACK).")
                    .withLabels("type"),
            counter("meshkit_dns_queries_total", "DNS queries answered.").withLabels("code"),
            gauge(
                    "meshkit_config_reports_bytes",
                    "Memory used by clients' reports of their applied config versions; 0 on followers."),
            counter(
                    "meshkit_config_reports_dropped_total",
                    "Clients' reports of their applied config versions that were dropped for lack of memory."));
}
