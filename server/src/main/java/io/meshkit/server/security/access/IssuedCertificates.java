package io.meshkit.server.security.access;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;

import com.google.protobuf.ByteString;
import io.meshkit.domain.bootstrap.LostRenewals;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a client certificate signed by the workload CA (the CA with which the registry issues certificates to
 * applications) has a matching record in the registry. The CA's key is on every node that issues certificates: without
 * this check, anyone who copied it could sign a certificate with an administrator's name. Certificates of other CAs
 * need no record. Thread-safe.
 */
public final class IssuedCertificates {
    /** The cache of accepted certificates is cleared when it reaches this size. */
    private static final int CACHED_MAX = 10_000;

    private final String quorumId;
    private final @Nullable Path workloadCaFile;
    private final boolean recordRequired;
    private final Function<WorkloadCertificate, Optional<String>> recordLookup;
    private final Set<X509Certificate> acceptedCertificates = ConcurrentHashMap.newKeySet();

    /**
     * @param workloadCaFile the workload CA's PEM file, reread for each new certificate so that it can be replaced;
     *     null if none is configured
     * @param recordRequired if false, a certificate without a record is accepted too
     * @param recordLookup looks up a certificate's record, as {@link #findRecordedSerial} does
     */
    public IssuedCertificates(
            String quorumId,
            @Nullable Path workloadCaFile,
            boolean recordRequired,
            Function<WorkloadCertificate, Optional<String>> recordLookup) {
        this.quorumId = quorumId;
        this.workloadCaFile = workloadCaFile;
        this.recordRequired = recordRequired;
        this.recordLookup = recordLookup;
    }

    /**
     * Returns the serial number of the certificate's record or, if a disaster recovery lost that record, of the
     * certificate that it renewed.
     */
    static Optional<String> findRecordedSerial(StoreView view, WorkloadCertificate presented) {
        // The record that is stored under the certificate's own serial number.
        WorkloadCertificate ownRecord = CERTIFICATE.get(view, CERTIFICATE.ref(presented.getSerial()));
        if (ownRecord == null) {
            return LostRenewals.findPredecessor(view, presented).map(WorkloadCertificate::getSerial);
        }
        // Serial numbers are no secret, so the key must match too.
        return ownRecord.getSpiffeId().equals(presented.getSpiffeId())
                        && ownRecord.getPublicKeySha256().equals(presented.getPublicKeySha256())
                ? Optional.of(ownRecord.getSerial())
                : Optional.empty();
    }

    /** Returns the serial number under which the certificate is accepted, or empty if it is rejected. */
    Optional<String> acceptedSerial(X509Certificate certificate, String spiffeId) {
        Optional<String> ownSerial = Optional.of(certificate.getSerialNumber().toString(16));
        if (acceptedCertificates.contains(certificate)) {
            return ownSerial;
        }
        if (isSignedByWorkloadCa(certificate)) {
            Optional<String> recordedSerial = recordLookup.apply(toRecord(certificate, spiffeId));
            // The certificate has no record of its own. The result is empty (rejected), or the serial number of the
            // certificate that it renewed. Neither is cached, because its own record may yet be replicated to this
            // node.
            if (!recordedSerial.equals(ownSerial) && (recordRequired || recordedSerial.isPresent())) {
                return recordedSerial;
            }
        }
        if (acceptedCertificates.size() >= CACHED_MAX) {
            acceptedCertificates.clear();
        }
        acceptedCertificates.add(certificate);
        return ownSerial;
    }

    private static WorkloadCertificate toRecord(X509Certificate certificate, String spiffeId) {
        return WorkloadCertificate.newBuilder()
                .setSerial(certificate.getSerialNumber().toString(16))
                .setSpiffeId(spiffeId)
                .setPublicKeySha256(ByteString.copyFrom(
                        Bytes.sha256().digest(certificate.getPublicKey().getEncoded())))
                .setIssuedAt(Times.timestamp(
                        certificate.getNotBefore().getTime() + CertificateRequest.BEGINS_BEFORE.toMillis()))
                .setExpiresAt(Times.timestamp(certificate.getNotAfter().getTime()))
                .build();
    }

    private boolean isSignedByWorkloadCa(X509Certificate certificate) {
        // After a CA rotation, or with a shared key, the issuer may not be in the configured file, so also match by the
        // issuer's name. That is safe: the handshake has verified the signature, and a match only makes the check
        // stricter.
        if (QuorumAuthority.WORKLOADS.quorumId(certificate).equals(Optional.of(quorumId))) {
            return true;
        }
        if (workloadCaFile == null) {
            return false;
        }
        try {
            List<X509Certificate> chain = Pem.certificates(TextFiles.readPem(workloadCaFile));
            if (!chain.get(0).getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
                return false;
            }
            certificate.verify(chain.get(0).getPublicKey());
            return true;
        } catch (IOException e) {
            // The issuer cannot be determined, so require a record.
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
