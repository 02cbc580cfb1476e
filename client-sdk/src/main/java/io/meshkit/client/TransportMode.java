package io.meshkit.client;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Selects the transport with which a client calls the registry. All of them carry gRPC with protobuf over TLS 1.3. */
public enum TransportMode {
    /** Prefers HTTP/3, and falls back to HTTP/2 for a node while HTTP/3 cannot reach it. */
    AUTO("auto"),
    /** gRPC over HTTP/3 on the HTTPS port (UDP), and nothing else. */
    HTTP3("http3"),
    /** gRPC over HTTP/2 on the HTTPS port (TCP), and nothing else. */
    HTTP2("http2"),
    /** gRPC over HTTP/2 on the gRPC port (TCP), and nothing else. */
    GRPC("grpc");

    /** An alias of {@link #HTTP3}, because the SDK uses gRPC over HTTP/3. */
    private static final String GRPC_H3 = "grpc-h3";

    private final String label;

    TransportMode(String label) {
        this.label = label;
    }

    /** Returns the name that is used in files, options and metrics. */
    public String label() {
        return label;
    }

    /** Parses a label, or the alias {@code grpc-h3}. Throws {@link IllegalArgumentException} for any other text. */
    public static TransportMode parse(String word) {
        String lowerCaseLabel = word.toLowerCase(Locale.ROOT);
        if (lowerCaseLabel.equals(GRPC_H3)) {
            return HTTP3;
        }
        for (TransportMode mode : values()) {
            if (mode.label.equals(lowerCaseLabel)) {
                return mode;
            }
        }
        throw new IllegalArgumentException("transport must be one of "
                + Arrays.stream(values()).map(TransportMode::label).collect(Collectors.joining(", ")) + ", " + GRPC_H3
                + ", but got " + word);
    }

    @Override
    public String toString() {
        return label;
    }
}
