package io.omnirelay.transport.tls;

import io.omnirelay.transport.internal.ClientTlsFailure;
import javax.net.ssl.SSLException;

/** Translates the alert that ended a client's TLS handshake over QUIC into an exception. */
public final class ClientTlsFailures {
    private ClientTlsFailures() {}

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
