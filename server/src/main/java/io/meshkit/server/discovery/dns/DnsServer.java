package io.meshkit.server.discovery.dns;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.dns.DnsListener;
import io.meshkit.dns.DnsResponder;
import io.meshkit.server.discovery.Catalog;
import io.meshkit.server.discovery.CatalogFreshness;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.admission.Admission;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Rcode;

/** Serves the {@link MeshZone} of a node, and applies admission control to each query. */
public final class DnsServer {
    private static final Logger LOG = LoggerFactory.getLogger(DnsServer.class);

    private DnsServer() {}

    /**
     * Starts the server.
     *
     * @throws IOException if the port cannot be bound
     */
    public static DnsListener start(
            ServerConfig.Dns config,
            int connectionsMax,
            Admission admission,
            Catalog catalog,
            CatalogFreshness freshness,
            MetricRegistry metrics)
            throws IOException {
        DnsResponder responder = new DnsResponder(
                new MeshZone(catalog, config.domain(), config.ttlSeconds()),
                config.udpBytesMax(),
                () -> freshness.wasConfirmedWithin(config.staleMsMax()),
                code -> metrics.counter("meshkit_dns_queries_total{code=\"" + Rcode.string(code) + "\"}")
                        .inc());
        DnsListener listener = DnsListener.start(
                config.host(),
                config.port(),
                connectionsMax,
                Runnable::run,
                (query, isUdp, client, server) -> admission.tryAdmitDnsQuery(client)
                        ? responder.respond(query, isUdp, client, server)
                        : Optional.empty());
        LOG.info("Serving DNS for {} on {}:{}", config.domain(), config.host(), config.port());
        return listener;
    }
}
