package io.meshkit.server.security.access;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;

import com.google.common.collect.MapMaker;
import io.meshkit.domain.replication.CredentialCopies;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.raft.Replica;
import io.meshkit.server.security.access.AuthenticationProvider.RefusedException;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.SharedCredentials;
import io.meshkit.v1.SharedCredentials.Authority;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.transport.tls.PemMaterial;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trusts the workload CAs of other regions, so that a workload certificate issued in one region also works in this one.
 * The client ports trust these CAs while regions replicate their credentials.
 *
 * <p>Every node of those regions has its CA's key, so a signature alone proves nothing: this provider rejects such a
 * certificate unless the registry has a record with the same SPIFFE id and public key. It never authenticates a caller
 * itself, and must come before {@link MtlsProvider}. Thread-safe.
 */
public final class RegionAuthorities implements AuthenticationProvider {
    private static final Logger LOG = LoggerFactory.getLogger(RegionAuthorities.class);

    private final Replica replica;
    private final InstantSource clock;
    /** Every CA that was ever added. None is removed, because its connections may still be open. */
    private final Set<X509Certificate> everTrustedCas = new CopyOnWriteArraySet<>();
    /** Caches whether a certificate's chain leads to another region's CA. */
    private final Map<X509Certificate, Boolean> foreignByCertificate =
            new MapMaker().weakKeys().makeMap();

    private volatile SharedCredentials lastAddedCas = SharedCredentials.getDefaultInstance();

    public RegionAuthorities(Replica replica, InstantSource clock) {
        this.clock = clock;
        this.replica = replica;
    }

    /** Appends the other regions' unexpired CAs to the PEM text of {@code tls.client.ca}. */
    public String addTo(String configuredPem) {
        SharedCredentials storedCas = readStoredCas();
        StringBuilder pem = new StringBuilder(configuredPem);
        for (X509Certificate authority : certificates(storedCas)) {
            boolean hasExpired = authority.getNotAfter().toInstant().isBefore(clock.instant());
            // Skip CAs that the operator has configured, because their certificates are accepted without a record.
            if (!hasExpired && !List.of(PemMaterial.certificates(configuredPem)).contains(authority)) {
                everTrustedCas.add(authority);
                pem.append('\n').append(Pem.encode(authority));
            }
        }
        lastAddedCas = storedCas;
        return pem.toString();
    }

    /** Parses stored CAs, and leaves out any that is retired or damaged. */
    public static List<X509Certificate> certificates(SharedCredentials storedCas) {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Authority storedCa : storedCas.getAuthoritiesList()) {
            try {
                X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(storedCa.getCertificate().newInput());
                if (!isRetired(storedCas, storedCa.getQuorumId(), certificate)) {
                    certificates.add(certificate);
                }
            } catch (CertificateException e) {
                LOG.warn(
                        "Ignoring a workload CA copied from another region (quorum {}), because its"
                                + " certificate cannot be parsed:"
                                + " {}. Clients with certificates from that CA cannot authenticate in this region."
                                + " Give them a credential of this region, and report this as a bug",
                        storedCa.getQuorumId(),
                        e.getMessage());
            }
        }
        return certificates;
    }

    private static boolean isRetired(SharedCredentials storedCas, String quorumId, X509Certificate authority) {
        // Generation 0 marks a CA that the operator supplied, which a rotation leaves alone.
        int generation = QuorumAuthority.WORKLOADS.generation(quorumId, authority);
        return generation > 0
                && storedCas.getRetiredAuthoritiesList().stream()
                        .anyMatch(retired ->
                                retired.getQuorumId().equals(quorumId) && retired.getGeneration() >= generation);
    }

    /** Whether the stored CAs differ from those that {@link #addTo} last added. */
    public boolean hasChanged() {
        return !readStoredCas().equals(lastAddedCas);
    }

    private SharedCredentials readStoredCas() {
        return replica.read(CredentialCopies::authorities);
    }

    @Override
    public Optional<Caller> authenticate(PresentedCredentials credentials) throws RefusedException {
        PeerIdentity identity = credentials.certificate();
        if (identity != null
                && !everTrustedCas.isEmpty()
                && foreignByCertificate.computeIfAbsent(
                        identity.certificate(),
                        unused -> credentials.chain().stream().anyMatch(this::isForeign))
                && !isRecorded(identity)) {
            throw new RefusedException(
                    "the certificate is from the workload CA of another region, and this region has no record of it",
                    "Retry if it was just issued. To see whether the regions share credentials, run: omnirelay mesh"
                            + " replication status");
        }
        return Optional.empty();
    }

    private boolean isForeign(Certificate certificate) {
        return everTrustedCas.stream().anyMatch(authority -> {
            try {
                if (!certificate.getPublicKey().equals(authority.getPublicKey())) {
                    certificate.verify(authority.getPublicKey());
                }
                return true;
            } catch (GeneralSecurityException e) {
                return false;
            }
        });
    }

    /** Returns true if the registry has a matching record of a workload's (not a quorum member's) certificate. */
    private boolean isRecorded(PeerIdentity identity) {
        X509Certificate certificate = identity.certificate();
        try (StoreSnapshot view = replica.snapshot()) {
            WorkloadCertificate record = CERTIFICATE.get(
                    view, CERTIFICATE.ref(certificate.getSerialNumber().toString(16)));
            return record != null
                    && !record.hasMember()
                    && identity.spiffeId().equals(Optional.of(record.getSpiffeId()))
                    && MessageDigest.isEqual(
                            record.getPublicKeySha256().toByteArray(),
                            Bytes.sha256().digest(certificate.getPublicKey().getEncoded()));
        }
    }
}
