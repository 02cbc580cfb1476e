package io.meshkit.bench.run.transports;

import io.meshkit.bench.systems.Labeled;

/**
 * The combinations of protocol, HTTP version and port that {@code bench transports} compares. "Bridge" in the
 * descriptions means the registry's own implementation of gRPC on its HTTPS port.
 */
public enum TransportVariant implements Labeled {
    GRPC_H2("gRPC over HTTP/2, gRPC port (grpc-java on both sides)"),
    GRPC_H2_HTTPS("gRPC over HTTP/2, HTTPS port (our bridge, grpc-java's client)"),
    GRPC_H3("gRPC over HTTP/3 (our bridge and client)"),
    REST_H2("REST+JSON over HTTP/2 (the JDK's client)"),
    REST_H3("REST+JSON over HTTP/3 (Netty's client)");

    private final String description;

    TransportVariant(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }
}
