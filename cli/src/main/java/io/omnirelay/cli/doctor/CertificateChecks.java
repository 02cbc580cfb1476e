package io.omnirelay.cli.doctor;

import com.google.protobuf.util.Timestamps;
import io.meshkit.v1.CertificateInUse;
import io.omnirelay.pki.CertificateRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks for {@code omnirelay doctor} whether member certificates or CAs expire soon. The threshold is a fixed time or
 * a fraction of the certificate's lifetime, whichever is shorter.
 */
public final class CertificateChecks {
    private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(30);
    /** The time needed to distribute a new CA to all members and clients. */
    private static final Duration CA_EXPIRY_WARNING_PERIOD = Duration.ofDays(180);
    /** Members renew a certificate before only 1/4 of its lifetime is left, so less time left means renewal failed. */
    private static final int LIFETIME_DIVISOR = 4;

    private static final int CA_LIFETIME_DIVISOR = 10;

    private CertificateChecks() {}

    /**
     * A certificate's validity period.
     *
     * @param subject the certificate's owner
     * @param description its name in messages
     */
    public record Validity(String subject, String description, Instant begin, Instant end) {
        private static Validity of(String subject, String description, CertificateInUse certificate) {
            return new Validity(
                    subject,
                    description,
                    Instant.ofEpochMilli(Timestamps.toMillis(certificate.getBeginsAt())),
                    Instant.ofEpochMilli(Timestamps.toMillis(certificate.getEndsAt())));
        }

        private boolean expiresSoon(Instant now, Duration warningPeriod, int lifetimeDivisor) {
            // Our certificates are backdated by BEGINS_BEFORE. Exclude that time, which would distort a short lifetime.
            Duration lifetimeFraction = Duration.between(begin.plus(CertificateRequest.BEGINS_BEFORE), end)
                    .dividedBy(lifetimeDivisor);
            Duration timeLeft = Duration.between(now, end);
            return timeLeft.compareTo(lifetimeFraction.compareTo(warningPeriod) < 0 ? lifetimeFraction : warningPeriod)
                    < 0;
        }

        /** Describes when the certificate expires or expired. */
        private String describe(Instant now) {
            Duration timeLeft = Duration.between(now, end);
            return description
                    + (timeLeft.isNegative()
                            ? " expired " + Quantity.formatDuration(timeLeft.negated()) + " ago"
                            : " expires in " + Quantity.formatDuration(timeLeft));
        }
    }

    static List<Finding> checkMembers(List<MemberFacts> members, Instant now) {
        List<Finding> findings = new ArrayList<>();
        List<Validity> authorities = new ArrayList<>();
        for (MemberFacts member : members) {
            List<Validity> memberCertificates = new ArrayList<>();
            for (CertificateInUse certificate : member.status().getCertificatesList()) {
                if (certificate.getUse().equals("ca")) {
                    authorities.add(Validity.of("quorum", certificate.getSubject(), certificate));
                } else {
                    memberCertificates.add(Validity.of(
                            member.node(), "its certificate for " + certificate.getEndpoint(), certificate));
                }
            }
            findings.addAll(
                    checkLeafCertificates(
                            memberCertificates,
                            now,
                            "Check the member's log to see why renewal failed. If you issued the certificate yourself, replace its file."));
        }
        findings.addAll(checkAuthorities(authorities, now));
        return findings;
    }

    /**
     * Returns a warning for each certificate that expires soon, or else an OK finding for the first to expire.
     *
     * @param help the advice to show with a warning
     */
    public static List<Finding> checkLeafCertificates(List<Validity> certificates, Instant now, String help) {
        return warningsOrOk(
                certificates.stream()
                        .filter(validity -> validity.expiresSoon(now, EXPIRY_WARNING_PERIOD, LIFETIME_DIVISOR))
                        .map(validity ->
                                DoctorCheck.CERTIFICATE.warning(validity.subject(), validity.describe(now), help))
                        .toList(),
                earliestExpiring(certificates)
                        .map(validity -> DoctorCheck.CERTIFICATE.ok(validity.subject(), validity.describe(now))));
    }

    /** Like {@link #checkLeafCertificates}, but for CAs. Duplicates, reported by several members, are dropped. */
    public static List<Finding> checkAuthorities(List<Validity> authorities, Instant now) {
        List<Validity> distinctAuthorities = authorities.stream().distinct().toList();
        return warningsOrOk(
                distinctAuthorities.stream()
                        .filter(validity -> validity.expiresSoon(now, CA_EXPIRY_WARNING_PERIOD, CA_LIFETIME_DIVISOR))
                        .map(validity -> DoctorCheck.AUTHORITY.warning(
                                validity.subject(),
                                validity.describe(now),
                                "Replace the CA with omnirelay quorum ca rotate CA."
                                        + " For the steps, or for a CA of your own, see \"To change a CA\""
                                        + " in docs/operations/certificates.md"))
                        .toList(),
                earliestExpiring(distinctAuthorities)
                        .map(validity -> DoctorCheck.AUTHORITY.ok(validity.subject(), validity.describe(now))));
    }

    private static Optional<Validity> earliestExpiring(List<Validity> certificates) {
        return certificates.stream().min(Comparator.comparing(Validity::end));
    }

    /** Returns the warnings, or the OK finding if there are none. */
    private static List<Finding> warningsOrOk(List<Finding> warnings, Optional<Finding> okFinding) {
        return warnings.isEmpty() ? okFinding.stream().toList() : warnings;
    }
}
