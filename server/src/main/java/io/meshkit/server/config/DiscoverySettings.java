package io.meshkit.server.config;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings of xDS and DNS. */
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
                    "xDS streams of this node; beyond it OVERLOADED."),
            Setting.number(
                    "xds.stale-ms-max",
                    "ms",
                    10_000,
                    3_000,
                    DAY_MS,
                    "After so long without a majority the node ends its xDS streams. Their clients keep what they have,"
                            + " and try another node."),
            Setting.number("dns.port", "port", 0, 0, 65_535, "Where DNS is answered, on UDP and TCP.")
                    .zero("no DNS"),
            Setting.text("dns.host", "127.0.0.1", "The address on which DNS is answered.")
                    .hazard("DNS has no credentials: whoever reaches it can look up every service and peer"),
            Setting.text("dns.domain", "mesh.internal", "Names are `NAME.service.` and `ID.peer.` below it."),
            Setting.number(
                            "dns.ttl-seconds",
                            "s",
                            5,
                            0,
                            3_600,
                            "How long resolvers may keep an answer, also one without records.")
                    .zero("not at all"),
            Setting.number(
                            "dns.stale-ms-max",
                            "ms",
                            DAY_MS,
                            3_000,
                            365 * DAY_MS,
                            "So long a node without a majority answers what it last knew; then SERVFAIL.")
                    .hazard("low: no name resolves while the quorum is down"));

    static ServerConfig.Xds xds(Effective values) {
        return new ServerConfig.Xds(values.number("xds.streams-max"), values.number("xds.stale-ms-max"));
    }

    static ServerConfig.@Nullable Dns dns(Effective values, List<String> problems) {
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
                        values.number("dns.stale-ms-max"));
    }
}
