package io.meshkit.server.observe.experiments;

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
 * The chaos fault that makes the client ports present an expired TLS certificate. All certificate updates pass through
 * this class, so that it can restore the real one afterwards. The expired certificate comes from a throwaway CA, so
 * clients may report it as untrusted rather than expired. Thread-safe.
 */
public final class ExpiredCertificate implements ExperimentWatch.Action {
    private final Consumer<ServerTls> installOnPorts;
    private @Nullable ServerTls realTls;
    private boolean injected;

    public ExpiredCertificate(Consumer<ServerTls> installOnPorts) {
        this.installOnPorts = installOnPorts;
    }

    /** Installs the real certificate. A renewal therefore ends the fault, as it would end a real expiry. */
    public synchronized void install(ServerTls tls) {
        installOnPorts.accept(tls);
        realTls = tls;
        injected = false;
    }

    @Override
    public synchronized boolean begin() {
        Duration validity = Duration.ofMillis(1);
        Credential expired = CertificateAuthority.create("experiment", Duration.ofHours(1))
                .issue(CertificateRequest.forServer("expired for an experiment", List.of("localhost"), null, validity));
        installOnPorts.accept(ServerTls.of(new TlsMaterial(
                expired.certificatePem(),
                expired.privateKeyPem(),
                Objects.requireNonNull(realTls).main().trustedCaPem())));
        injected = true;
        return true;
    }

    @Override
    public synchronized void end() {
        if (injected) {
            install(Objects.requireNonNull(realTls));
        }
    }
}
