package io.omnirelay.transport.policy;

import io.omnirelay.transport.NegotiatedTransport.Encoding;
import java.util.List;

/**
 * Something that the server exposes: a gRPC service ({@code meshkit.v1.PeerService}), a plain HTTP path
 * ({@code /metrics}), or a port that the registry's servers use among themselves ({@code raft}, {@code node}). The
 * transport policy assigns each endpoint to a category, which determines the transports and encodings that callers may
 * use for it.
 *
 * @param category the name of its {@link Category}
 * @param transports the transports on which it is served
 * @param encodings the encodings that it supports
 */
public record PolicyEndpoint(String name, String category, List<PolicyTransport> transports, List<Encoding> encodings) {
    public PolicyEndpoint {
        transports = List.copyOf(transports);
        encodings = List.copyOf(encodings);
    }

    /**
     * Returns a bit mask with one bit for each pair of transport and encoding (a {@link Way}) that the endpoint
     * supports.
     */
    int servedWaysMask() {
        return Way.maskOf(transports, encodings);
    }
}
