package io.omnirelay.transport.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.omnirelay.transport.Refusal;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;

/**
 * Classifies a TLS handshake that failed on the server as a {@link Refusal}, for metrics and logs, by examining the
 * exceptions and error texts of the JDK and BoringSSL.
 */
public final class TlsFailures {
    private TlsFailures() {}

    /**
     * Returns the most specific reason among the failure's causes. HANDSHAKE and BAD_CERTIFICATE are the generic ones.
     */
    public static Refusal refusal(Throwable failure) {
        Refusal fallback = Refusal.HANDSHAKE;
        for (Throwable t = failure; t != null; t = t.getCause()) {
            Refusal causeRefusal = classifyCause(t);
            if (causeRefusal != Refusal.HANDSHAKE && causeRefusal != Refusal.BAD_CERTIFICATE) {
                return causeRefusal;
            }
            fallback = causeRefusal == Refusal.BAD_CERTIFICATE ? causeRefusal : fallback;
        }
        return fallback;
    }

    private static Refusal classifyCause(Throwable failure) {
        if (failure instanceof SslHandshakeTimeoutException) {
            return Refusal.TIMEOUT;
        }
        if (failure instanceof NotSslRecordException) {
            return Refusal.NOT_TLS;
        }
        if (failure instanceof CertificateExpiredException || failure instanceof CertificateNotYetValidException) {
            return Refusal.EXPIRED_CERTIFICATE;
        }
        if (failure instanceof CertPathValidatorException validationError
                && validationError.getReason() == CertPathValidatorException.BasicReason.EXPIRED) {
            return Refusal.EXPIRED_CERTIFICATE;
        }
        if (failure instanceof CertPathBuilderException) {
            return Refusal.UNKNOWN_CA;
        }
        if (failure instanceof CertificateException) {
            return Refusal.BAD_CERTIFICATE;
        }
        return classifyMessage(String.valueOf(failure.getMessage()).toUpperCase(Locale.ROOT));
    }

    /**
     * Classifies BoringSSL's error texts. A certificate alert means that the client rejected the server's certificate.
     */
    private static Refusal classifyMessage(String text) {
        if (text.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
            return Refusal.NO_CERTIFICATE;
        }
        if (text.contains("CERTIFICATE_VERIFY_FAILED")) {
            return Refusal.BAD_CERTIFICATE;
        }
        if (text.contains("UNSUPPORTED_PROTOCOL") || text.contains("PROTOCOL_VERSION")) {
            return Refusal.TLS_VERSION;
        }
        if (text.contains("WRONG_VERSION_NUMBER") || text.contains("HTTP_REQUEST")) {
            return Refusal.NOT_TLS;
        }
        if (text.contains("ALERT") && (text.contains("CERTIFICATE") || text.contains("UNKNOWN_CA"))) {
            return Refusal.DISTRUSTED;
        }
        return Refusal.HANDSHAKE;
    }

    /** Returns the message of the root cause. */
    public static String detail(Throwable failure) {
        Throwable rootCause = failure;
        while (rootCause.getCause() != null && rootCause.getCause() != rootCause) {
            rootCause = rootCause.getCause();
        }
        String message = rootCause.getMessage();
        return message == null ? rootCause.getClass().getSimpleName() : message;
    }
}
