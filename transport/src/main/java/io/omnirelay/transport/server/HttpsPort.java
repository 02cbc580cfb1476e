package io.omnirelay.transport.server;

import io.omnirelay.transport.BindFailedException;
import io.omnirelay.transport.http.HttpsListener;
import io.omnirelay.transport.http3.Http3Listener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP and UDP listeners of the HTTPS port.
 *
 * @param udp null if HTTP/3 is not served
 */
public record HttpsPort(HttpsListener tcp, @Nullable Http3Listener udp) {
    private static final Logger LOG = LoggerFactory.getLogger(HttpsPort.class);
    private static final int ATTEMPTS_MAX = 20;

    /** Starts a listener on a port. */
    public interface Binder<L> {
        L bind(int port) throws BindFailedException;
    }

    /**
     * Binds both listeners, or logs why HTTP/3 cannot be served and binds only the one for TCP.
     *
     * @param port 0 for any port that is free for both protocols
     */
    public static HttpsPort bind(int port, Binder<HttpsListener> tcp, Binder<Http3Listener> udp)
            throws BindFailedException {
        String unavailability = Http3Listener.unavailability();
        if (unavailability != null) {
            return withoutHttp3(tcp.bind(port), unavailability);
        }
        for (int attempt = 1; ; attempt++) {
            HttpsListener https = tcp.bind(port);
            try {
                return new HttpsPort(https, udp.bind(https.port()));
            } catch (BindFailedException e) {
                if (port != 0 || attempt == ATTEMPTS_MAX) {
                    return withoutHttp3(https, e.getMessage());
                }
                // The system chooses a TCP port without regard to the UDP port of the same number.
                https.drain();
            }
        }
    }

    private static HttpsPort withoutHttp3(HttpsListener https, @Nullable String reason) {
        LOG.warn(
                "Failed to start HTTP/3; the HTTPS port serves only HTTP/2 and HTTP/1.1: {}."
                        + " To serve HTTP/3, fix the cause and restart the server",
                reason);
        return new HttpsPort(https, null);
    }
}
