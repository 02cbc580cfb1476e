package io.omnirelay.cli.ops.supervise;

import io.meshkit.probes.ProbeParams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The certificate authorities that a check over TLS trusts.
 *
 * @param file a PEM file, which is read at each run because it may be rotated; empty: the system's authorities
 */
record CheckTrust(String file) {
    static CheckTrust of(ProbeParams params) {
        String file = params.text("ca", "");
        if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
            throw new IllegalArgumentException("params.ca: cannot read " + file);
        }
        return new CheckTrust(file);
    }

    TrustManager[] managers() throws IOException, GeneralSecurityException {
        KeyStore authorities = null;
        if (!file.isEmpty()) {
            authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            try (InputStream pem = Files.newInputStream(Path.of(file))) {
                for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                    authorities.setCertificateEntry("ca-" + authorities.size(), one);
                }
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(authorities);
        return factory.getTrustManagers();
    }
}
