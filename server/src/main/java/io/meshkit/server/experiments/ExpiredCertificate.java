package io.meshkit.server.experiments;

import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which certificates the client ports present: the real ones, or for an experiment one that has expired. A node
 * has no key of the real CA, so clients may call that one untrusted rather than expired. Thread: any number.
 */
public final class ExpiredCertificate implements ExperimentWatch.Action {
    private final Consumer<ServerTls> ports;
    private @Nullable ServerTls real;
    private boolean shown;

    public ExpiredCertificate(Consumer<ServerTls> ports) {
        this.ports = ports;
    }

    /** A renewed certificate ends the fault, as it would a real one. */
    public synchronized void use(ServerTls tls) {
        ports.accept(tls);
        real = tls;
        shown = false;
    }

    @Override
    public synchronized boolean begin() {
        Duration moment = Duration.ofMillis(1);
        Credential expired = CertificateAuthority.create("experiment", Duration.ofHours(1))
                .issue(CertificateRequest.forServer("expired for an experiment", List.of("localhost"), null, moment));
        ports.accept(ServerTls.of(new TlsMaterial(
                expired.certificatePem(),
                expired.privateKeyPem(),
                Objects.requireNonNull(real).main().trustedCaPem())));
        shown = true;
        return true;
    }

    @Override
    public synchronized void end() {
        if (shown) {
            use(Objects.requireNonNull(real));
        }
    }
}
