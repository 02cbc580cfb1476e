package io.meshkit.server.quorum.certificates;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.internal.files.PlatformFiles;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Provides the CA key with which this node signs certificates for workloads or for members. The key comes from the
 * configuration, or from another member that has shared it; a node may have none. The files are read on each use, so
 * that they can be replaced while the node runs. Thread-safe.
 */
public final class Issuer {
    private static final Set<PosixFilePermission> NON_OWNER_PERMISSIONS = Set.of(
            PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_WRITE,
            PosixFilePermission.OTHERS_READ,
            PosixFilePermission.OTHERS_WRITE);

    private final String settingPrefix;
    private final String keyName;
    private final @Nullable Path certificate;
    private final @Nullable Path key;
    private final @Nullable ReceivedKeys receivedKeys;

    /**
     * Certificate and key are both null if none is configured.
     *
     * @param settingPrefix prefix of the settings that name the files
     * @param keyName    name of the key in error messages
     */
    private Issuer(
            String settingPrefix,
            String keyName,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable ReceivedKeys receivedKeys) {
        this.receivedKeys = receivedKeys;
        this.settingPrefix = settingPrefix;
        this.keyName = keyName;
        this.certificate = certificate;
        this.key = key;
    }

    public static Issuer ofWorkloads(@Nullable Path certificate, @Nullable Path key) {
        return new Issuer("bootstrap.issuer", "issuing key", certificate, key, null);
    }

    public static Issuer ofMembers(@Nullable Path certificate, @Nullable Path key) {
        return new Issuer("bootstrap.member-issuer", "issuing key for members", certificate, key, null);
    }

    /** Creates an issuer that uses the configured key or one shared by another member, whichever has the newer CA. */
    static Issuer of(ServerConfig config, CaKind kind) {
        ServerConfig.Bootstrap settings = config.bootstrap();
        Issuer configured = kind == CaKind.MEMBER
                ? ofMembers(settings.memberIssuerCertificate(), settings.memberIssuerKey())
                : ofWorkloads(settings.issuerCertificate(), settings.issuerKey());
        return new Issuer(
                configured.settingPrefix,
                configured.keyName,
                configured.certificate,
                configured.key,
                new ReceivedKeys(config, kind));
    }

    /** Returns the PEM of the CAs with which workloads verify each other. During a rotation there are two. */
    String trustPem(SigningKey signingKey) {
        X509Certificate signingCa = signingKey.authority().root().certificate();
        return receivedKeys == null
                ? signingKey.pem()
                : receivedKeys.trustedCas().stream()
                        .filter(ca -> !ca.equals(signingCa))
                        .map(Pem::encode)
                        .collect(Collectors.joining("", signingKey.pem(), ""));
    }

    /**
     * A loaded CA key.
     *
     * @param pem the CA's certificate and its issuers
     */
    record SigningKey(CertificateAuthority authority, String pem) {
        /**
         * Signs the certificate that the state machine has recorded, and returns its PEM chain.
         *
         * @param previousCertificate a member's previous certificate, or null. The new certificate inherits its start
         *     of validity. If the clocks were ahead at issuance, it would otherwise not be valid yet after they are
         *     corrected, and the member would be unreachable.
         */
        String sign(PublicKey publicKey, WorkloadCertificate record, @Nullable X509Certificate previousCertificate) {
            Instant issuedAt = Instant.ofEpochMilli(Times.unixMs(record.getIssuedAt()));
            Instant expiresAt = Instant.ofEpochMilli(Times.unixMs(record.getExpiresAt()));
            X509Certificate signedCertificate = authority.certify(
                    publicKey,
                    request(record, Duration.between(issuedAt, expiresAt)),
                    new BigInteger(record.getSerial(), 16),
                    previousCertificate == null
                            ? issuedAt
                            : previousCertificate.getNotBefore().toInstant().plus(CertificateRequest.BEGINS_BEFORE),
                    issuedAt,
                    expiresAt);
            X509Certificate root = authority.root().certificate();
            boolean selfSigned = root.getSubjectX500Principal().equals(root.getIssuerX500Principal());
            return Pem.encode(signedCertificate) + (selfSigned ? "" : pem);
        }

        private static CertificateRequest request(WorkloadCertificate record, Duration validity) {
            return record.hasMember()
                    ? CertificateRequest.forNode(
                            record.getMember().getNode(),
                            record.getMember().getHostsList(),
                            record.getSpiffeId(),
                            validity)
                    : CertificateRequest.forClient(record.getRole(), record.getSpiffeId(), validity);
        }
    }

    /** Returns why the configured key is unusable, or empty if it works or none is configured. */
    public Optional<String> configurationError() {
        if (certificate == null || key == null) {
            return Optional.empty();
        }
        try {
            signingKey();
            return Optional.empty();
        } catch (RegistryException e) {
            return Optional.of(settingPrefix + ": " + e.getMessage());
        }
    }

    /**
     * Loads the key.
     *
     * @throws RegistryException PRECONDITION_FAILED if this node cannot issue; another node may be able to
     */
    SigningKey signingKey() {
        if (receivedKeys == null || isWithheld()) {
            return load(certificate, key);
        }
        Optional<ReceivedKeys.Key> newestKey;
        try {
            newestKey = receivedKeys.newest();
        } catch (IOException e) {
            // If the shared keys cannot be read, fall back to the configured key.
            newestKey = Optional.empty();
        }
        // A later position in the file of trusted CAs means a newer CA. A shared key's file also holds its certificate.
        if (newestKey.isPresent()
                && receivedKeys.position(newestKey.get().certificate()) >= configuredPosition(receivedKeys)) {
            return load(newestKey.get().file(), newestKey.get().file());
        }
        SigningKey signingKey = load(certificate, key);
        if (receivedKeys.isRetired(signingKey.authority().root().certificate())) {
            throw BootstrapErrors.cannotIssue(
                    this,
                    "this node's " + this.keyName() + " belongs to a retired CA",
                    "Retry on another node. " + BootstrapErrors.CA_STATUS_HINT);
        }
        return signingKey;
    }

    /** Whether the configuration names a key that the operator has deleted, to keep it off this node. */
    boolean isWithheld() {
        return key != null && Files.notExists(key);
    }

    /** Returns the configured CA's position in the file of trusted CAs, or -1 if its certificate cannot be read. */
    private int configuredPosition(ReceivedKeys keys) {
        try {
            return certificate == null ? -1 : keys.position(Pem.certificate(TextFiles.read(certificate)));
        } catch (IOException | CertificateException e) {
            return -1;
        }
    }

    private SigningKey load(@Nullable Path certificateFile, @Nullable Path keyFile) {
        if (certificateFile == null || keyFile == null) {
            throw BootstrapErrors.cannotIssue(
                    this,
                    "this node has no " + this.keyName(),
                    "Retry on another node, or set " + this.settingPrefix() + ".certificate and " + this.settingPrefix()
                            + ".key. " + BootstrapErrors.CA_STATUS_HINT);
        }
        try {
            // Only the testkit's registry runs on Windows, with keys that it has written itself.
            Set<PosixFilePermission> mode =
                    PlatformFiles.isPosix(keyFile) ? Files.getPosixFilePermissions(keyFile) : Set.of();
            for (PosixFilePermission permission : mode) {
                if (NON_OWNER_PERMISSIONS.contains(permission)) {
                    throw BootstrapErrors.cannotIssue(
                            this,
                            "this node cannot use its " + this.keyName()
                                    + ", because other users can access the key file",
                            "Run chmod 600 on the file "
                                    + (keyFile.equals(key)
                                            ? "of " + settingPrefix + ".key"
                                            : String.valueOf(keyFile.getFileName()))
                                    + ", or retry on another node.");
                }
            }
            // Re-encode only the certificates, because the file may also contain the key and this text is sent to
            // callers.
            String pem = Pem.certificates(TextFiles.read(certificateFile)).stream()
                    .map(Pem::encode)
                    .collect(Collectors.joining());
            return new SigningKey(SignatureChecks.loadAuthority(pem, TextFiles.read(keyFile)), pem);
        } catch (IOException | GeneralSecurityException e) {
            throw new RegistryException(
                    BootstrapErrors.cannotIssue(
                                    this,
                                    "this node failed to load its " + this.keyName(),
                                    "Check the files of " + this.settingPrefix() + ".certificate and "
                                            + this.settingPrefix() + ".key, or retry on another node.")
                            .detail(),
                    e);
        }
    }

    String settingPrefix() {
        return settingPrefix;
    }

    String keyName() {
        return keyName;
    }
}
