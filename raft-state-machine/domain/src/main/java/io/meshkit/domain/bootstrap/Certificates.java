package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.LogTime;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.WorkloadCertificate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Shared logic for issuing a certificate to a workload or quorum member, when it joins or renews: validation, limits on
 * the number of certificates, and cleanup of expired ones. The state machine stores only a record of each certificate;
 * the node that received the request signs it.
 */
final class Certificates {
    private static final int SHA256_BYTES = 32;
    private static final Pattern SERIAL = Pattern.compile("[1-9a-f][0-9a-f]{15,39}");

    private Certificates() {}

    /** Validates the serial number and key hash, which the node that received the request fills in. */
    static void checkGeneratedFields(String serial, ByteString publicKeySha256, Check check) {
        check.that(isSerial(serial), () -> invalidSerial("serial", serial))
                .that(
                        publicKeySha256.size() == SHA256_BYTES,
                        () -> Errors.invalidGeneratedHash("publicKeySha256", publicKeySha256));
    }

    /** Returns an error if the serial number is taken or a certificate limit is reached, otherwise null. */
    static @Nullable ErrorDetail checkIssuable(CommandContext context, String serial, String spiffeId) {
        if (CERTIFICATE.exists(context.view(), CERTIFICATE.ref(serial))) {
            return Errors.of(
                    ErrorCode.ALREADY_EXISTS,
                    "certificate " + serial + " already exists",
                    "Retry the request to generate another serial number.");
        }
        // From the feature level (cluster-wide version) AUTHORITIES on, quorum members have their own limit.
        int maxValidPerIdentity =
                context.featureLevel() >= FeatureLevel.AUTHORITIES && SpiffeIds.memberNodeId(spiffeId) != null
                        ? DomainLimits.CERTIFICATES_PER_MEMBER_MAX
                        : DomainLimits.CERTIFICATES_PER_IDENTITY_MAX;
        if (validCertificates(context, spiffeId).size() >= maxValidPerIdentity) {
            return Errors.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    spiffeId + " has reached the limit of " + maxValidPerIdentity + " valid certificates",
                    "Use an existing certificate, revoke some, or wait until some expire.");
        }
        long countMax = CERTIFICATE.countMax(context.limits());
        // Only issuing a certificate removes expired ones, so a full registry would otherwise stay full.
        boolean hasRoom = context.count(CERTIFICATE) < countMax
                || (context.featureLevel() >= FeatureLevel.UNUSED_RECORDS
                        && ExpiredRecordSweeper.earliestExpiryMs(context.view(), RowKeys.CERTIFICATES_BY_EXPIRY)
                                < removableBeforeMs(context));
        return hasRoom
                ? null
                : Errors.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the registry has reached its limit of " + countMax + " certificates",
                        "Wait until some expire. Shorter lifetimes reduce the number of stored certificates. To allow"
                                + " more, raise limits.peers-max on every node.");
    }

    /** Stores a certificate that has passed {@link #checkIssuable}, removes some expired ones, and returns the response. */
    static HandlerReply issue(CommandContext context, WorkloadCertificate certificate) {
        RecordRef<WorkloadCertificate> ref = CERTIFICATE.ref(certificate.getSerial());
        context.create(ref, certificate);
        removeExpired(context);
        return new HandlerReply.Accepted(
                JoinResponse.newBuilder().setCertificate(CERTIFICATE.get(context.view(), ref)),
                HandlerReply.NO_ETAG,
                context.nextRevision());
    }

    /** Removes a few certificates whose retention period after expiry has passed. */
    static void removeExpired(CommandContext context) {
        ExpiredRecordSweeper.sweep(context, RowKeys.CERTIFICATES_BY_EXPIRY, removableBeforeMs(context), CERTIFICATE);
    }

    private static long removableBeforeMs(CommandContext context) {
        // Use the state machine's clock without its largest recent forward jump. The jump may be a clock error, and
        // repairing the clock would not bring deleted records back.
        return LogTime.timeWithoutRecentJumpMs(context) - DomainLimits.CERTIFICATE_KEPT_MS;
    }

    static boolean isSerial(String serial) {
        return SERIAL.matcher(serial).matches();
    }

    /** Returns the valid certificates of the SPIFFE id, sorted by serial number. */
    static List<WorkloadCertificate> validCertificates(CommandContext context, String spiffeId) {
        List<WorkloadCertificate> validCertificates = new ArrayList<>();
        for (String serial : IndexScans.names(context.view(), CertificateKind.bySpiffePrefix(spiffeId))) {
            WorkloadCertificate certificate = CERTIFICATE.get(context.view(), CERTIFICATE.ref(serial));
            if (certificate != null
                    && context.timeMs() < Times.unixMs(certificate.getExpiresAt())
                    && REVOCATION.findRevocation(context.view(), certificate) == null) {
                validCertificates.add(certificate);
            }
        }
        return validCertificates;
    }

    /** Returns the expiry in the signed certificate. A disaster recovery may have given its record a later one. */
    static Timestamp originalExpiry(WorkloadCertificate certificate) {
        return certificate.hasOriginalExpiresAt() ? certificate.getOriginalExpiresAt() : certificate.getExpiresAt();
    }

    /** Returns the lifetime, computed from whole seconds so that it stays the same across renewals. */
    static long lifetimeMs(WorkloadCertificate certificate) {
        return (originalExpiry(certificate).getSeconds()
                        - certificate.getIssuedAt().getSeconds())
                * 1000;
    }

    /** Returns the maximum lifetime of a renewed certificate, which defaults to this certificate's lifetime. */
    static long lifetimeMaxMs(WorkloadCertificate certificate) {
        return certificate.hasLifetimeMax() ? Times.ms(certificate.getLifetimeMax()) : lifetimeMs(certificate);
    }

    /** Truncates the time to whole seconds, the precision of a certificate. */
    static Timestamp expiryTimestamp(long unixMs) {
        return Timestamp.newBuilder().setSeconds(Math.floorDiv(unixMs, 1000L)).build();
    }

    static ErrorDetail invalidSerial(String field, String serial) {
        return Errors.invalid(
                field,
                "invalid serial number " + Check.quote(serial),
                "Use 16 to 40 lower-case hexadecimal digits without colons or leading zeros,"
                        + " as shown in the list of certificates.");
    }
}
