package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Section.DAY_MS;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@code xds.*} and {@code dns.*} settings of the two service discovery protocols. */
public final class DiscoverySettings {
    private static final Pattern DOMAIN =
            Pattern.compile("(?=.{1,100}$)[A-Za-z0-9-]{1,63}(\\.[A-Za-z0-9-]{1,63})*\\.?");

    static final Section ALL = new Section();

    public static final Setting<Long> XDS_STREAMS_MAX = ALL.number("xds.streams-max", "streams", 10_000, 1, 1_000_000)
            .means("Maximum xDS streams on this node, not counting reserved capacity. One identity may use all of"
                    + " them.");
    public static final Setting<Long> XDS_STALE_MS_MAX = ALL.number("xds.stale-ms-max", "ms", 10_000, 3_000, DAY_MS)
            .means("Time without a majority after which the node closes its xDS streams. Clients keep their resources"
                    + " and try another node.");
    public static final Setting<Integer> DNS_PORT = ALL.integer("dns.port", "port", 0, 0, 65_535)
            .means("Port of the DNS server, on UDP and TCP.")
            .zeroMeans("no DNS");
    public static final Setting<String> DNS_HOST = ALL.text("dns.host", "127.0.0.1")
            .means("Address that the DNS server binds.")
            .hazard("DNS is unauthenticated: anyone who can reach it can look up every service and peer");
    public static final Setting<String> DNS_DOMAIN = ALL.text("dns.domain", "mesh.internal")
            .means("DNS domain. Names have the form `NAME.service.` or `ID.peer.`, followed by this domain.");
    public static final Setting<Long> DNS_TTL_SECONDS = ALL.number("dns.ttl-seconds", "s", 5, 0, 3_600)
            .means("How long resolvers may cache an answer, including a negative one.")
            .zeroMeans("no caching");
    public static final Setting<Integer> DNS_UDP_BYTES_MAX = ALL.integer(
                    "dns.udp-bytes-max", "bytes", 8_192, 512, 16_384)
            .means("Largest response over UDP, for a client that advertises at least this size with EDNS.")
            .hazard("above 1232: some networks drop fragments, and a query with a forged source address causes more"
                    + " traffic");
    public static final Setting<Long> DNS_STALE_MS_MAX = ALL.number(
                    "dns.stale-ms-max", "ms", DAY_MS, 3_000, 365 * DAY_MS)
            .means("How long a node without a majority answers from its last known state; after that it answers"
                    + " SERVFAIL.")
            .hazard("low: no name resolves while the quorum is down");

    private DiscoverySettings() {}

    static ServerConfig.@Nullable Dns dns(ResolvedSettings values, List<String> problems) {
        String domain = values.get(DNS_DOMAIN);
        if (!DOMAIN.matcher(domain).matches()) {
            problems.add("dns.domain: must be a domain name of at most 100 characters, such as mesh.internal");
        }
        int port = values.get(DNS_PORT);
        return port == 0
                ? null
                : new ServerConfig.Dns(
                        values.get(DNS_HOST),
                        port,
                        domain,
                        values.get(DNS_TTL_SECONDS),
                        values.get(DNS_UDP_BYTES_MAX),
                        values.get(DNS_STALE_MS_MAX));
    }
}
