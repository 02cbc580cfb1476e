package io.omnirelay.internal.https;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Loads the certificate authorities (CAs) that calls to other systems trust, such as health checks and those to an issuer of JWTs. Thread-safe. */
public final class HostAuthorities {
    /** Where Debian, Red Hat, SUSE and Alpine keep the host's CAs, of which a bundled JDK knows nothing. */
    private static final List<String> BUNDLES = List.of(
            "/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem",
            "/etc/ssl/cert.pem");

    /** The system has hundreds of CAs, which are too many to parse for each connection. */
    private static final long RELOAD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static @Nullable X509TrustManager system;
    private static long loadedNanos;

    private HostAuthorities() {}

    public static X509TrustManager ofFile(Path file) throws IOException, GeneralSecurityException {
        Collection<? extends Certificate> authorities = read(file);
        if (authorities.isEmpty()) {
            throw new CertificateException(file + " holds no certificate");
        }
        return trusting(authorities);
    }

    /** Returns the CAs of the JDK, of the host, and of OpenSSL's variables SSL_CERT_FILE and SSL_CERT_DIR. */
    public static synchronized X509TrustManager ofSystem() throws IOException, GeneralSecurityException {
        if (system == null || System.nanoTime() - loadedNanos > RELOAD_NANOS) {
            system = trusting(readSystem(System.getenv()));
            loadedNanos = System.nanoTime();
        }
        return system;
    }

    private static Set<Certificate> readSystem(Map<String, String> environment)
            throws IOException, GeneralSecurityException {
        List<Path> files = new ArrayList<>();
        Stream.concat(BUNDLES.stream(), Stream.ofNullable(environment.get("SSL_CERT_FILE")))
                .map(Path::of)
                .forEach(files::add);
        for (String directory : environment.getOrDefault("SSL_CERT_DIR", "").split(File.pathSeparator, -1)) {
            if (!directory.isEmpty() && Files.isDirectory(Path.of(directory))) {
                try (Stream<Path> entries = Files.list(Path.of(directory))) {
                    entries.forEach(files::add);
                }
            }
        }
        Set<Certificate> authorities = new HashSet<>(List.of(manager(null).getAcceptedIssuers()));
        for (Path file : files.stream().filter(Files::isRegularFile).toList()) {
            try {
                authorities.addAll(read(file));
            } catch (AccessDeniedException | CertificateException e) {
                // Such directories also hold keys. A call that needed the file fails with a certificate error.
            }
        }
        return authorities;
    }

    private static Collection<? extends Certificate> read(Path file) throws IOException, CertificateException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(Files.readAllBytes(file)));
    }

    private static X509TrustManager trusting(Collection<? extends Certificate> authorities)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate authority : authorities) {
            store.setCertificateEntry("ca-" + store.size(), authority);
        }
        return manager(store);
    }

    /** Without a store, it trusts the CAs of the JDK. */
    private static X509TrustManager manager(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }
}
