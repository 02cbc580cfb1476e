package io.meshkit.server.node;

import io.meshkit.server.discovery.Catalog;
import io.meshkit.server.discovery.CatalogFreshness;
import io.meshkit.server.discovery.Discovery;
import io.meshkit.server.discovery.PrometheusTargets;
import io.meshkit.server.discovery.ServiceStatuses;
import io.meshkit.server.discovery.dns.DnsServer;
import io.meshkit.server.discovery.xds.XdsService;
import io.meshkit.server.runtime.config.DiscoverySettings;
import io.meshkit.server.runtime.config.ServerConfig;
import java.io.IOException;

/**
 * Wires service discovery into the client API when a node starts: the xDS service, the DNS server, Prometheus's HTTP
 * service discovery, and the RPCs that report the status of services. All of them read one in-memory catalog of
 * services.
 */
final class DiscoveryFeature {
    private DiscoveryFeature() {}

    static void register(FeatureContext api) throws IOException {
        NodeContext node = api.node;
        Discovery discovery = api.clientState.discovery();
        Catalog catalog = discovery.catalog();
        // Tracks when the catalog was last confirmed to be current, so that a partitioned node does not serve it as
        // such.
        CatalogFreshness freshness = new CatalogFreshness(discovery, api.nodeServices.barrier());
        XdsService xds = new XdsService(
                catalog, freshness, node.config().get(DiscoverySettings.XDS_STALE_MS_MAX), node.metrics());
        ServerConfig.Dns dns = node.config().dns();
        node.shutdownStack().add("services", discovery.start(xds::onServicesChanged));
        node.shutdownStack()
                .add(
                        "freshness of services",
                        freshness.start(() -> dns != null || xds.hasStreams(), xds::recheckStreams));
        if (dns != null) {
            int socketsMax = ConnectionLimits.of(node.config()).dnsSocketsMax();
            node.shutdownStack()
                    .add(
                            "DNS port",
                            DnsServer.start(dns, socketsMax, api.admission, catalog, freshness, node.metrics()));
        }
        ServiceStatuses statuses = new ServiceStatuses(
                node.config().node(),
                catalog,
                freshness,
                xds::clients,
                api.clientState.hub().peerWatches(),
                api.leases::summary);
        statuses.register(node.metrics());
        statuses.addTo(api.rpcs);
        api.addStreams("xDS streams", xds.bind(), xds);
        api.routes.add(new PrometheusTargets(discovery, freshness, api.clientState.access()).route(api.authenticator));
    }
}
