package io.omnirelay.transport.policy;

import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.NegotiatedTransport.Style;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The transports that a transport policy can allow or forbid: REST over each HTTP version, and gRPC over HTTP/3 or
 * HTTP/2.
 */
public enum PolicyTransport {
    HTTP3("http3"),
    GRPC_H3("grpc-h3"),
    /** gRPC over HTTP/2. */
    GRPC("grpc"),
    HTTP2("http2"),
    HTTP1("http1");

    private final String label;

    PolicyTransport(String label) {
        this.label = label;
    }

    /** Returns the name used in policies, metric labels and events. */
    public String label() {
        return label;
    }

    /** Returns true for the gRPC transports, whose messages are always protobuf. */
    public boolean isGrpc() {
        return this == GRPC || this == GRPC_H3;
    }

    /** Returns true if this transport supports the encoding. */
    public boolean carries(Encoding encoding) {
        return !isGrpc() || encoding == Encoding.PROTOBUF;
    }

    /** Returns the transport that a call used. */
    public static PolicyTransport of(NegotiatedTransport negotiated) {
        boolean grpc = negotiated.style() == Style.GRPC;
        return switch (negotiated.protocol()) {
            case HTTP_3 -> grpc ? GRPC_H3 : HTTP3;
            case HTTP_2 -> grpc ? GRPC : HTTP2;
            case HTTP_1_1 -> HTTP1;
        };
    }

    /** Finds a transport by its label. */
    public static Optional<PolicyTransport> named(String label) {
        for (PolicyTransport kind : values()) {
            if (kind.label.equals(label)) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }

    /** Returns all labels, the most preferred first. */
    public static List<String> labels() {
        List<String> labels = new ArrayList<>();
        for (PolicyTransport kind : values()) {
            labels.add(kind.label);
        }
        return labels;
    }
}
