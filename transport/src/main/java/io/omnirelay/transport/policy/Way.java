package io.omnirelay.transport.policy;

import io.omnirelay.transport.NegotiatedTransport.Encoding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A "way" to call an endpoint: a combination of a transport and an encoding, such as {@code http2+json}. It is the unit
 * that a transport policy allows or forbids. Sets of ways are bit masks, because the policy is consulted on every call.
 */
public record Way(PolicyTransport transport, Encoding encoding) {
    private static final int ENCODING_COUNT = Encoding.values().length;

    int mask() {
        return 1 << (transport.ordinal() * ENCODING_COUNT + encoding.ordinal());
    }

    /** Returns the mask of all valid combinations; gRPC carries only protobuf. */
    static int maskOf(Collection<PolicyTransport> transports, Collection<Encoding> encodings) {
        int mask = 0;
        for (PolicyTransport transport : transports) {
            for (Encoding encoding : encodings) {
                if (transport.carries(encoding)) {
                    mask |= new Way(transport, encoding).mask();
                }
            }
        }
        return mask;
    }

    /** Returns the ways in the mask, ordered by transport and then by encoding. */
    static List<Way> fromMask(int mask) {
        List<Way> ways = new ArrayList<>();
        for (PolicyTransport transport : PolicyTransport.values()) {
            for (Encoding encoding : Encoding.values()) {
                Way way = new Way(transport, encoding);
                if ((mask & way.mask()) != 0) {
                    ways.add(way);
                }
            }
        }
        return ways;
    }

    /** Returns a label such as {@code http2+json}. */
    @Override
    public String toString() {
        return transport.label() + "+" + encoding.label();
    }
}
