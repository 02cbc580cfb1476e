package io.meshkit.server.runtime.config;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Declares the {@code xds.*} and {@code dns.*} settings of the two service discovery protocols, Envoy's xDS and DNS,
 * and reads their values into {@link ServerConfig}.
 *
 * <p>{@code Setting.number} takes the key, unit, default, minimum, maximum and description; {@code hazard} adds a
 * warning about risky values. In the descriptions, an identity is an authenticated client, and the reserves are extra
 * capacity beyond a limit, for other identities and administrators.
 */
final class DiscoverySettings {
    private static final Pattern DOMAIN =
            Pattern.compile("(?=.{1,100}$)[A-Za-z0-9-]{1,63}(\\.[A-Za-z0-9-]{1,63})*\\.?");
    private static final long DAY_MS = 86_400_000;

    private DiscoverySettings() {}

    static final List<Setting> ALL = List.of(
            Setting.number(
                    "xds.streams-max",
                    "streams",
                    10_000,
                    1,
                    1_000_000,
                    "Maximum xDS streams on this node, not counting reserved capacity."
                            + " One identity may use all of them."),
            Setting.number(
                    "xds.stale-ms-max",
                    "ms",
                    10_000,
                    3_000,
                    DAY_MS,
                    "Time without a majority after which the node closes its xDS streams. Clients keep their resources"
                            + " and try another node."),
            Setting.number("dns.port", "port", 0, 0, 65_535, "Port of the DNS server, on UDP and TCP.")
                    .zeroMeans("no DNS"),
            Setting.text("dns.host", "127.0.0.1", "Address that the DNS server binds.")
                    .hazard("DNS is unauthenticated: anyone who can reach it can look up every service and peer"),
            Setting.text(
                    "dns.domain",
                    "mesh.internal",
                    "DNS domain. Names have the form `NAME.service.` or `ID.peer.`," + " followed by this domain."),
            Setting.number(
                            "dns.ttl-seconds",
                            "s",
                            5,
                            0,
                            3_600,
                            "How long resolvers may cache an answer, including a negative one.")
                    .zeroMeans("no caching"),
            Setting.number(
                            "dns.udp-bytes-max",
                            "bytes",
                            8_192,
                            512,
                            16_384,
                            "Largest response over UDP, for a client that advertises at least this size with EDNS.")
                    .hazard("above 1232: some networks drop fragments, and a query with a forged source address"
                            + " causes more traffic"),
            Setting.number(
                            "dns.stale-ms-max",
                            "ms",
                            DAY_MS,
                            3_000,
                            365 * DAY_MS,
                            "How long a node without a majority answers from its last known state; after that it"
                                    + " answers SERVFAIL.")
                    .hazard("low: no name resolves while the quorum is down"));

    static ServerConfig.Xds xds(ResolvedSettings values) {
        return new ServerConfig.Xds(values.number("xds.streams-max"), values.number("xds.stale-ms-max"));
    }

    static ServerConfig.@Nullable Dns dns(ResolvedSettings values, List<String> problems) {
        String domain = values.text("dns.domain");
        if (!DOMAIN.matcher(domain).matches()) {
            problems.add("dns.domain: must be a domain name of at most 100 characters, such as mesh.internal");
        }
        int port = (int) values.number("dns.port");
        return port == 0
                ? null
                : new ServerConfig.Dns(
                        values.text("dns.host"),
                        port,
                        domain,
                        values.number("dns.ttl-seconds"),
                        (int) values.number("dns.udp-bytes-max"),
                        values.number("dns.stale-ms-max"));
    }
}
