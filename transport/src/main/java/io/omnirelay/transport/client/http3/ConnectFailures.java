package io.omnirelay.transport.client.http3;

import io.netty.handler.codec.quic.QuicClosedChannelException;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.omnirelay.transport.client.http3.Http3ConnectException.Kind;
import io.omnirelay.transport.tls.ClientTlsFailures;
import java.net.ConnectException;
import java.net.PortUnreachableException;
import java.net.UnknownHostException;
import java.util.Locale;
import javax.net.ssl.SSLException;

/**
 * Classifies the exception from a failed HTTP/3 connection attempt (from the kernel, QUIC or BoringSSL) as an
 * {@link Http3ConnectException} with a kind and a readable message.
 */
final class ConnectFailures {
    /** TLS alert no_application_protocol. Source: RFC 7301 §3.2. */
    private static final int ALERT_NO_APPLICATION_PROTOCOL = 120;

    private ConnectFailures() {}

    static Http3ConnectException classify(Throwable cause) {
        if (cause instanceof Http3ConnectException classifiedException) {
            return classifiedException;
        }
        if (cause instanceof QuicClosedChannelException closed) {
            QuicConnectionCloseEvent event = closed.event();
            if (event != null && event.isTlsError()) {
                int alert = QuicConnectionCloseEvent.extractTlsError(event.error());
                Kind kind = alert == ALERT_NO_APPLICATION_PROTOCOL ? Kind.ALPN : Kind.TLS;
                SSLException received = ClientTlsFailures.received(alert);
                return new Http3ConnectException(kind, describe(kind, received), received);
            }
        }
        Kind kind = kindOf(cause);
        return new Http3ConnectException(kind, describe(kind, cause), cause);
    }

    /** Returns true if the host reported that nothing listens on the port. */
    static boolean isRefusal(Throwable cause) {
        return cause instanceof PortUnreachableException || cause instanceof ConnectException;
    }

    private static Kind kindOf(Throwable cause) {
        if (cause instanceof UnknownHostException) {
            return Kind.UNKNOWN_HOST;
        }
        if (isRefusal(cause)) {
            return Kind.REFUSED;
        }
        String message = String.valueOf(cause.getMessage()).toUpperCase(Locale.ROOT);
        if (cause instanceof SSLException) {
            // BoringSSL reports the reason only in the message text.
            return message.contains("CERTIFICATE_VERIFY_FAILED")
                    ? Kind.UNTRUSTED
                    : message.contains("NO_APPLICATION_PROTOCOL") ? Kind.ALPN : Kind.TLS;
        }
        return Kind.OTHER;
    }

    private static String describe(Kind kind, Throwable cause) {
        if (kind == Kind.UNKNOWN_HOST) {
            return "the host name cannot be resolved";
        }
        if (kind == Kind.REFUSED) {
            return "the UDP port is closed";
        }
        String message = cause.getMessage();
        return message == null ? cause.getClass().getSimpleName() : message;
    }
}
