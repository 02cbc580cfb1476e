package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import com.google.protobuf.ByteString;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.QuorumKeyRow;
import io.meshkit.v1.RenewalCheck;
import io.meshkit.v1.WorkloadCertificate;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Supports disaster recovery of workload certificates (docs/adr/disaster-recovery.md). A quorum that is recovered from
 * an older copy of the state has no record of the certificates that were renewed after that copy was made. This class
 * lets it accept them.
 *
 * <p>The signature of the workload CA is not enough, because its key may have been stolen. The serial number of a
 * renewed certificate therefore ends with an HMAC of its identity and public key, under a key from the replicated
 * state. A recovery keeps that key, and extends the expiry of each workload's newest certificate record. A certificate
 * with a valid HMAC but no record is then treated as that recorded one, so the same revocations and limits apply.
 */
public final class LostRenewals {
    private static final byte[] RENEWAL_CHECK_KEY = "renewal-check".getBytes(StandardCharsets.US_ASCII);
    private static final String ALGORITHM = "HmacSHA256";
    private static final int RANDOM_DIGITS = 12;
    private static final int MAC_BYTES = 10;

    private LostRenewals() {}

    /** Returns the HMAC key, or an empty one if the quorum is below feature level 4 or has no secret key yet. */
    public static ByteString hmacKey(StoreView view) {
        if (FeatureLevel.of(StateRows.read(view)) < FeatureLevel.VERIFIABLE_RENEWALS) {
            return ByteString.EMPTY;
        }
        ByteString recoveredKey = readRenewalCheck(view).getKey();
        byte[] quorumKey = view.get(Tables.META, PositionTokens.keyRow());
        if (!recoveredKey.isEmpty() || quorumKey == null) {
            return recoveredKey;
        }
        // The HMAC key goes into backups, so it is derived from the quorum's key and does not reveal it.
        return ByteString.copyFrom(
                mac(Bytes.parse(QuorumKeyRow.parser(), quorumKey).getKey(), "renewal key"));
    }

    /**
     * Returns the serial number of a renewed certificate: a random prefix followed by the HMAC. Without a key, and for
     * the certificates of Raft members, it is the plain random serial number.
     */
    static String renewalSerial(
            StoreView view, String randomSerial, WorkloadCertificate current, ByteString publicKeySha256) {
        ByteString key = hmacKey(view);
        return key.isEmpty() || current.hasMember()
                ? randomSerial
                : renewalSerial(key, randomSerial, current, publicKeySha256);
    }

    private static String renewalSerial(
            ByteString key, String randomSerial, WorkloadCertificate current, ByteString publicKeySha256) {
        String randomPrefix = randomSerial.substring(0, RANDOM_DIGITS);
        String publicKey = HexFormat.of().formatHex(publicKeySha256.toByteArray());
        byte[] mac = mac(key, String.join("\n", randomPrefix, current.getSpiffeId(), current.getTokenId(), publicKey));
        return randomPrefix + HexFormat.of().formatHex(mac, 0, MAC_BYTES);
    }

    /**
     * Returns the recorded certificate that stands in for one whose record was lost. The result may be revoked.
     *
     * @param presentedCertificate the serial number, SPIFFE id, public key and times of a certificate signed by the workload CA
     */
    public static Optional<WorkloadCertificate> findPredecessor(
            StoreView view, WorkloadCertificate presentedCertificate) {
        RenewalCheck renewalCheck = readRenewalCheck(view);
        if (renewalCheck.getAccept() == RenewalCheck.Accept.ACCEPT_UNSPECIFIED
                || !Certificates.isSerial(presentedCertificate.getSerial())) {
            return Optional.empty();
        }
        // Only a record that the recovery has extended (it has an original expiry) can stand in.
        return IndexScans.names(view, CertificateKind.bySpiffePrefix(presentedCertificate.getSpiffeId())).stream()
                .map(serial -> Objects.requireNonNull(CERTIFICATE.get(view, CERTIFICATE.ref(serial))))
                .filter(candidate -> candidate.hasOriginalExpiresAt()
                        && candidate.getIssuedAt().getSeconds()
                                <= presentedCertificate.getIssuedAt().getSeconds()
                        && candidate.getExpiresAt().getSeconds()
                                >= presentedCertificate.getExpiresAt().getSeconds())
                .filter(candidate -> renewalCheck.getAccept() == RenewalCheck.Accept.ACCEPT_ALL
                        || hasValidHmac(renewalCheck, candidate, presentedCertificate))
                .max(Comparator.comparingLong(candidate -> Times.unixMs(candidate.getIssuedAt())));
    }

    private static boolean hasValidHmac(
            RenewalCheck renewalCheck,
            WorkloadCertificate recordedCertificate,
            WorkloadCertificate presentedCertificate) {
        return !renewalCheck.getKey().isEmpty()
                && MessageDigest.isEqual(
                        renewalSerial(
                                        renewalCheck.getKey(),
                                        presentedCertificate.getSerial(),
                                        recordedCertificate,
                                        presentedCertificate.getPublicKeySha256())
                                .getBytes(StandardCharsets.US_ASCII),
                        presentedCertificate.getSerial().getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the newest certificate of each workload that was valid at the given time. */
    public static List<WorkloadCertificate> newestCertificates(StoreView view, long timeMs) {
        List<WorkloadCertificate> validCertificates = new ArrayList<>();
        TreeSet<String> renewedSerials = new TreeSet<>();
        CERTIFICATE.forEach(view, candidate -> {
            if (!candidate.hasMember()
                    && Times.unixMs(candidate.getExpiresAt()) > timeMs
                    && REVOCATION.findRevocation(view, candidate) == null) {
                validCertificates.add(candidate);
                renewedSerials.add(candidate.getRenewedFrom());
            }
        });
        return validCertificates.stream()
                .filter(candidate -> !renewedSerials.contains(candidate.getSerial()))
                .toList();
    }

    /**
     * Returns the batch that prepares an offline, recovered store to accept lost renewals.
     *
     * @param renewalCheck the HMAC key, and whether certificates are accepted without a valid HMAC
     * @param newestCertificates the result of {@link #newestCertificates} for the last revision of the recovered copy
     * @param nowMs the time of the recovery, after which the lost quorum has renewed nothing
     */
    public static WriteBatch prepareRecoveredStore(
            StoreView view, RenewalCheck renewalCheck, List<WorkloadCertificate> newestCertificates, long nowMs) {
        WriteBatch batch = new WriteBatch();
        batch.put(Tables.META, RENEWAL_CHECK_KEY, Bytes.of(renewalCheck));
        if (renewalCheck.getAccept() != RenewalCheck.Accept.ACCEPT_ALL
                && renewalCheck.getKey().isEmpty()) {
            return batch;
        }
        for (WorkloadCertificate originalRecord : newestCertificates) {
            long extendedExpiryMs = nowMs + Certificates.lifetimeMaxMs(originalRecord);
            // Never shorten a validity. Also skip a certificate whose batch of join tokens was revoked, because it
            // cannot have been renewed.
            if (extendedExpiryMs < Times.unixMs(originalRecord.getExpiresAt())
                    || REVOCATION.exists(view, REVOCATION.refForBatch(originalRecord.getBatchId()))) {
                continue;
            }
            WorkloadCertificate extendedRecord = originalRecord.toBuilder()
                    .setOriginalExpiresAt(Certificates.originalExpiry(originalRecord))
                    .setExpiresAt(Certificates.expiryTimestamp(extendedExpiryMs))
                    .build();
            batch.put(Tables.RECORDS, CERTIFICATE.refOf(extendedRecord).key(), Bytes.of(extendedRecord));
            CERTIFICATE.indexKeys(originalRecord).forEach(key -> batch.delete(Tables.INDEX, key));
            CERTIFICATE.indexKeys(extendedRecord).forEach(key -> batch.put(Tables.INDEX, key, Bytes.NONE));
        }
        return batch;
    }

    private static RenewalCheck readRenewalCheck(StoreView view) {
        byte[] row = view.get(Tables.META, RENEWAL_CHECK_KEY);
        return row == null ? RenewalCheck.getDefaultInstance() : Bytes.parse(RenewalCheck.parser(), row);
    }

    private static byte[] mac(ByteString key, String text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.toByteArray(), ALGORITHM));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support " + ALGORITHM, e);
        }
    }
}
