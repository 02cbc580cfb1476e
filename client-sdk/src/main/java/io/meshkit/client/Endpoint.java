package io.meshkit.client;

/**
 * The address at which one registry node serves clients.
 *
 * @param node the node's id, for example node-1
 * @param host its host name or IP address, against which TLS verifies its certificate
 * @param httpsPort the port for HTTP/3, HTTP/2 and HTTP/1.1, or 0 if it is unknown
 * @param grpcPort the port for gRPC over HTTP/2, 1–65535
 */
public record Endpoint(String node, String host, int httpsPort, int grpcPort) {

    public Endpoint {
        if (node.isEmpty() || host.isEmpty()) {
            throw new IllegalArgumentException("an endpoint needs a node id and a host");
        }
        checkPort(grpcPort, 1);
        checkPort(httpsPort, 0);
    }

    private static void checkPort(int port, int min) {
        if (port < min || port > 65_535) {
            throw new IllegalArgumentException("port " + port + " is outside the range " + min + " to 65535");
        }
    }

    @Override
    public String toString() {
        return node + " (" + host + ":" + grpcPort + ")";
    }
}
