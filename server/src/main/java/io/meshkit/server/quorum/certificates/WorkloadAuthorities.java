package io.meshkit.server.quorum.certificates;

import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists the CAs that sign the certificates of this quorum's workloads (application processes), so that they can be
 * shared with other regions.
 */
public final class WorkloadAuthorities {
    private WorkloadAuthorities() {}

    /** Returns the configured CA and those added by rotations, skipping retired and unreadable ones. */
    public static List<X509Certificate> list(ServerConfig config) {
        ReceivedKeys keys = new ReceivedKeys(config, CaKind.WORKLOAD);
        try {
            return Stream.concat(configuredCa(config).filter(ca -> !keys.isRetired(ca)), keys.trustedCas().stream())
                    .distinct()
                    .toList();
        } catch (RegistryException e) {
            // Do not fail: these CAs are replicated together with revocations, which an unreadable file must not delay.
            return configuredCa(config).toList();
        }
    }

    private static Stream<X509Certificate> configuredCa(ServerConfig config) {
        Path file = config.bootstrap().issuerCertificate();
        try {
            return file == null
                    ? Stream.empty()
                    : Pem.certificates(TextFiles.readPem(file)).stream().limit(1);
        } catch (IOException | CertificateException e) {
            // The error is reported when the node next tries to issue a certificate.
            return Stream.empty();
        }
    }
}
