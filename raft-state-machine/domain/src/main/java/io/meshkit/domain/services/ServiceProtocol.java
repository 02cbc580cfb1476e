package io.meshkit.domain.services;

/**
 * The application protocol of a service's peers (its instances). A client cannot derive the protocol from an address,
 * so all peers of a service must use the same one.
 */
public enum ServiceProtocol {
    HTTP2("grpc or http2"),
    HTTP("http"),
    HTTPS("https"),
    TCP("tcp");

    /** The transport names of this protocol, as text for messages. */
    private final String transports;

    ServiceProtocol(String transports) {
        this.transports = transports;
    }

    /** Returns the protocol for an endpoint's transport name. All other names, such as grpc and http3, map to HTTP2. */
    static ServiceProtocol forTransport(String transport) {
        return switch (transport) {
            case "http" -> HTTP;
            case "https" -> HTTPS;
            case "tcp" -> TCP;
            default -> HTTP2;
        };
    }

    String transports() {
        return transports;
    }
}
