package io.omnirelay.transport.tls;

import io.omnirelay.transport.internal.ClientTlsFailure;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Translates a client's failed TLS handshake into a readable message and a hint. */
public final class ClientTlsFailures {
    private ClientTlsFailures() {}

    /** A description of the failure, and a hint on how to fix it. */
    public record Explanation(String message, String hint) {}

    /** Explains the failure, or returns null if it is not a recognized TLS failure. */
    public static @Nullable Explanation explain(@Nullable Throwable failure) {
        ClientTlsFailure reason = ClientTlsFailure.of(failure);
        return reason == null ? null : new Explanation(reason.message(), reason.hint());
    }

    /** Returns an exception for the TLS alert with which the peer closed a QUIC connection (RFC 9001 §4.8). */
    public static SSLException received(int alert) {
        String name = switch (alert) {
            case 42 -> "bad_certificate";
            case 43 -> "unsupported_certificate";
            case 44 -> "certificate_revoked";
            case 45 -> "certificate_expired";
            case 46 -> "certificate_unknown";
            case 48 -> "unknown_ca";
            case 70 -> "protocol_version";
            case 116 -> "certificate_required";
            default -> Integer.toString(alert);
        };
        return new ClientTlsFailure.AlertException(name);
    }
}
