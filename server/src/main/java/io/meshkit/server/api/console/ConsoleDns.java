package io.meshkit.server.api.console;

import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;

/** The HTTP route from which the web console reads this node's DNS domain and port, to show a service's DNS names. */
public final class ConsoleDns {
    private static final String PATH = "/console/dns";

    private ConsoleDns() {}

    /** Returns the route. Its response omits the domain and the port if DNS is disabled. */
    public static Route route(ServerConfig config) {
        Mapping json = Mapping.of("node", config.node());
        ServerConfig.Dns dns = config.dns();
        if (dns != null) {
            json.put("domain", dns.domain());
            json.put("port", dns.port());
        }
        String body = JsonWriter.compact(json) + "\n";
        return new Route(PATH, request -> Route.Response.json(200, body));
    }
}
