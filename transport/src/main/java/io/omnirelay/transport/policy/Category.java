package io.omnirelay.transport.policy;

import io.omnirelay.transport.NegotiatedTransport.Encoding;
import java.util.List;

/**
 * A group of endpoints in the transport policy, with the transports and encodings that they allow and prefer. A call
 * that uses an allowed but not preferred combination is served, but counted in the metrics as a downgrade.
 *
 * @param name lower-case words joined by hyphens
 * @param transports the allowed transports, including the preferred ones
 * @param preferredTransports at least one transport
 * @param encodings the allowed encodings, including the preferred ones
 * @param preferredEncodings at least one encoding
 * @param exceptions whether an operator may temporarily allow other transports or encodings for this category
 */
public record Category(
        String name,
        List<PolicyTransport> transports,
        List<PolicyTransport> preferredTransports,
        List<Encoding> encodings,
        List<Encoding> preferredEncodings,
        boolean exceptions) {
    /** Throws IllegalArgumentException if a preferred list is empty, or has an entry that is not allowed. */
    public Category {
        transports = List.copyOf(transports);
        preferredTransports = List.copyOf(preferredTransports);
        encodings = List.copyOf(encodings);
        preferredEncodings = List.copyOf(preferredEncodings);
        if (preferredTransports.isEmpty()
                || preferredEncodings.isEmpty()
                || !transports.containsAll(preferredTransports)
                || !encodings.containsAll(preferredEncodings)) {
            throw new IllegalArgumentException(
                    "category " + name + " must have preferred transports and encodings, all of which it allows");
        }
    }
}
