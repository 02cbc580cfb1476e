package io.omnirelay.agent.supervise;

import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A health check that passes if the host accepts a TCP connection and, with {@code params.tls}, a TLS handshake. */
final class TcpCheck implements Probe {
    private final CheckTarget target;
    private final @Nullable CheckTrust trust;

    TcpCheck(ProbeParams params) {
        target = CheckTarget.ofAddress(params);
        trust = CheckTrust.ifEnabled(params);
    }

    @Override
    public Outcome run() throws IOException, GeneralSecurityException, InterruptedException {
        try (Socket socket = target.connect()) {
            if (trust != null) {
                try (SSLSocket secured = trust.startTls(socket, target.host())) {
                    secured.startHandshake();
                }
            }
        }
        return Outcome.of(true, "connected");
    }
}
