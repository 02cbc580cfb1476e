package io.meshkit.domain.services;

/** What the peers of a service speak. A client cannot tell from an address, so it must be the same for all of them. */
public enum ServiceProtocol {
    HTTP2("grpc or http2"),
    HTTP("http"),
    HTTPS("https"),
    TCP("tcp");

    private final String transports;

    ServiceProtocol(String transports) {
        this.transports = transports;
    }

    /** An http3 endpoint only gives its host to a service that names the port of an HTTP/2 server there. */
    static ServiceProtocol of(String transport) {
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
