package io.omnirelay.transport.internal;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The reasons why a client's TLS handshake fails, each with a message and a hint. They are recognized from the exceptions
 * and error texts of the JDK and BoringSSL.
 */
public enum ClientTlsFailure {
    CERTIFICATE_MISSING(
            "the server requires a client certificate",
            "Configure a client certificate and its key. The certificate is sent only if the server trusts its CA."),
    CERTIFICATE_EXPIRED("the server says that the client certificate has expired", "Renew the client certificate."),
    CERTIFICATE_REFUSED(
            "the server does not accept the client certificate",
            "Use a currently valid certificate that is signed by the server's client CA."),
    SERVER_EXPIRED(
            "the server's certificate has expired or is not yet valid",
            "Renew the server's certificate, or correct this machine's clock."),
    SERVER_UNKNOWN_CA(
            "no trusted CA has signed the server's certificate",
            "Check that the client's CA file contains the CA of the server's certificate."),
    SERVER_NAME_MISMATCH(
            "the server's certificate was issued for another host name",
            "Connect with a host name that the certificate lists, or reissue it with this name."),
    /** Used for QUIC, which does not report why the verification failed. */
    SERVER_UNVERIFIED(
            "the server's certificate failed verification: it is from an untrusted CA, is for"
                    + " another host name, has expired or is not yet valid",
            "Check the client's CA file, the host name of the endpoint, and the clocks of both machines."),

    NO_TLS("the server does not use TLS on this port", "Check the port of the endpoint."),
    TLS_VERSION("the server does not support TLS 1.3", "Only TLS 1.3 is supported; check the port of the endpoint.");

    private final String message;
    private final String hint;

    ClientTlsFailure(String message, String hint) {
        this.message = message;
        this.hint = hint;
    }

    public String message() {
        return message;
    }

    public String hint() {
        return hint;
    }

    /** Classifies the failure, or returns null if it is not a recognized TLS failure. */
    public static @Nullable ClientTlsFailure of(@Nullable Throwable failure) {
        ClientTlsFailure reason = null;
        for (Throwable t = failure; t != null; t = t.getCause()) {
            ClientTlsFailure causeReason = ofCause(t);
            // The innermost cause is the most specific.
            reason = causeReason == null ? reason : causeReason;
        }
        return reason;
    }

    private static @Nullable ClientTlsFailure ofCause(Throwable failure) {
        if (failure instanceof AlertException alert) {
            return ofAlert(alert.name.toUpperCase(Locale.ROOT));
        }
        if (failure instanceof NotSslRecordException) {
            return NO_TLS;
        }
        if (failure instanceof CertificateExpiredException || failure instanceof CertificateNotYetValidException) {
            return SERVER_EXPIRED;
        }
        if (failure instanceof CertPathValidatorException validationError) {
            return validationError.getReason() == CertPathValidatorException.BasicReason.EXPIRED
                    ? SERVER_EXPIRED
                    : null;
        }
        if (failure instanceof CertPathBuilderException) {
            return SERVER_UNKNOWN_CA;
        }
        String text = String.valueOf(failure.getMessage());
        if (failure instanceof CertificateException) {
            // The JDK's host name errors begin like "No name matching" or "No subject alternative names".
            return text.startsWith("No ") || text.contains("doesn't match") ? SERVER_NAME_MISMATCH : null;
        }
        return failure instanceof SSLException ? ofBoringSslMessage(text.toUpperCase(Locale.ROOT)) : null;
    }

    /** Recognizes the error texts of BoringSSL. */
    private static @Nullable ClientTlsFailure ofBoringSslMessage(String text) {
        if (text.contains("CERTIFICATE_VERIFY_FAILED")) {
            return SERVER_UNVERIFIED;
        }
        if (text.contains("WRONG_VERSION_NUMBER")) {
            return NO_TLS;
        }
        return text.contains("ALERT") ? ofAlert(text) : null;
    }

    /** Recognizes the name of a TLS alert (RFC 8446 §6) in an upper-case text. */
    private static @Nullable ClientTlsFailure ofAlert(String text) {
        if (text.contains("CERTIFICATE_REQUIRED")) {
            return CERTIFICATE_MISSING;
        }
        if (text.contains("CERTIFICATE_EXPIRED")) {
            return CERTIFICATE_EXPIRED;
        }
        if (text.contains("CERTIFICATE") || text.contains("UNKNOWN_CA")) {
            return CERTIFICATE_REFUSED;
        }
        return text.contains("PROTOCOL_VERSION") ? TLS_VERSION : null;
    }

    /** A TLS alert with which the server closed the connection. */
    public static final class AlertException extends SSLException {
        private static final long serialVersionUID = 1L;

        private final String name;

        public AlertException(String name) {
            super("TLS alert received: " + name);
            this.name = name;
        }
    }
}
