package io.meshkit.server.quorum.certificates;

import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.Fingerprints;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the signing keys of one kind of certificate authority (CA) that this node has received from other members, so
 * that it can issue certificates too. Each key is stored with the CA's certificate in a file with mode 0600, next to
 * the node's own key. Files that the operator has configured are never written. Thread-safe.
 */
final class ReceivedKeys {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedKeys.class);
    private static final int FINGERPRINT_DIGITS_IN_NAME = 16;

    private final ServerConfig config;
    private final CaKind kind;
    private final Path directory;
    private final String prefix;

    record Key(Path file, X509Certificate certificate) {}

    ReceivedKeys(ServerConfig config, CaKind kind) {
        this.config = config;
        this.kind = kind;
        this.directory =
                Objects.requireNonNull(config.raftTls().key().toAbsolutePath().getParent());
        this.prefix = "issuing-" + kind.label() + "-";
    }

    /** Returns the CA's index in this node's trust file, where higher means newer, or −1 if it is not trusted. */
    int position(X509Certificate authority) {
        return kind.trustFile(config).indexOfSelfOrIssuer(authority);
    }

    /**
     * Returns the CAs of this kind that this node trusts and that belong to the quorum. Those have a generation, which
     * starts at 1 and grows with each rotation.
     */
    List<X509Certificate> trustedCas() {
        return kind.trustFile(config).certificates().stream()
                .filter(ca -> kind.generation(config, ca) > 0)
                .toList();
    }

    /** Whether a rotation has removed the CA from this node's trust. */
    boolean isRetired(X509Certificate authority) {
        int generation = kind.generation(config, authority);
        List<X509Certificate> trustedCas = trustedCas();
        return generation > 0
                && !trustedCas.contains(authority)
                && trustedCas.stream().anyMatch(ca -> kind.generation(config, ca) > generation);
    }

    /** Returns the stored key of the newest CA that this node trusts. */
    Optional<Key> newest() throws IOException {
        return readKeys().stream()
                .filter(key -> position(key.certificate()) >= 0)
                .max(Comparator.comparingInt(key -> position(key.certificate())));
    }

    /**
     * Stores a key.
     *
     * @throws GeneralSecurityException if the key does not belong to the certificate
     */
    void store(String certificatePem, String keyPem) throws IOException, GeneralSecurityException {
        Credential root = CertificateAuthority.load(certificatePem, keyPem).root();
        String name = prefix + Fingerprints.sha256(List.of(root.certificate())).substring(0, FINGERPRINT_DIGITS_IN_NAME)
                + ".key";
        SecretFiles.write(directory.resolve(name), certificatePem.stripTrailing() + "\n" + root.privateKeyPem());
        LOG.info(
                "Stored the key of {} in {}",
                root.certificate().getSubjectX500Principal().getName(),
                directory.resolve(name));
    }

    void deleteRetired() throws IOException {
        for (Key key : readKeys()) {
            if (isRetired(key.certificate())) {
                Files.deleteIfExists(key.file());
            }
        }
    }

    private List<Key> readKeys() throws IOException {
        List<Key> keys = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, prefix + "*.key")) {
            for (Path file : files) {
                try {
                    keys.add(new Key(file, Pem.certificate(TextFiles.read(file))));
                } catch (IOException | CertificateException e) {
                    // Skip an unreadable key. The node then fetches it from another member again.
                    LOG.debug("Ignoring {}: {}", file, e.getMessage());
                }
            }
        }
        return keys;
    }
}
