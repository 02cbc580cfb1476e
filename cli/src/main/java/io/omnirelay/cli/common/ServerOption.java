package io.omnirelay.cli.common;

import io.meshkit.client.Endpoint;
import io.omnirelay.cli.input.OptionValues;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the {@code --server} option, which gives the addresses of registry nodes directly, so that the CLI needs no
 * client.yaml (its connection file).
 */
public final class ServerOption {
    /** Matches {@code [IPv6 address]:port} or {@code host:port}. */
    private static final Pattern SERVER = Pattern.compile("(?:\\[([0-9A-Fa-f:.]+)]|([A-Za-z0-9._-]+)):(\\d{1,5})");

    private static final int PORT_MAX = 65_535;

    private ServerOption() {}

    /** Parses {@code host:port} values. The port is used for both HTTPS and gRPC, as the HTTPS port serves both. */
    public static List<Endpoint> endpoints(List<String> servers) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String server : servers) {
            Matcher matcher = SERVER.matcher(server);
            int port = matcher.matches() ? Integer.parseInt(matcher.group(3)) : 0;
            if (port < 1 || port > PORT_MAX) {
                throw OptionValues.invalid("--server", server, "host:port, for example registry-1.example:9440");
            }
            String host = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
            endpoints.add(new Endpoint("server-" + (endpoints.size() + 1), host, port, port));
        }
        return endpoints;
    }
}
