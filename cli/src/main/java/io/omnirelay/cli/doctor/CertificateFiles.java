package io.omnirelay.cli.doctor;

import io.omnirelay.cli.doctor.CertificateChecks.Validity;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.KeyUsagePeriod;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the expiry of certificates in PEM files for {@code omnirelay doctor}, the CLI's diagnostic command. It covers
 * the certificates that no running node reports.
 */
public final class CertificateFiles {

    private CertificateFiles() {}

    /**
     * Checks the first certificate in a file.
     *
     * @param subject the certificate's owner
     * @param description the certificate's name in messages
     * @param help the advice to show if the certificate expires soon
     */
    public static List<Finding> checkLeafCertificate(String subject, String description, Path file, String help) {
        try {
            X509Certificate leafCertificate =
                    Pem.certificates(TextFiles.read(file)).get(0);
            return CertificateChecks.checkLeafCertificates(
                    List.of(validityOf(subject, description, leafCertificate)), Instant.now(), help);
        } catch (IOException e) {
            return List.of(DoctorCheck.CERTIFICATE.unknown(subject, file + " cannot be read: " + FileErrors.reason(e)));
        } catch (CertificateException e) {
            return List.of(DoctorCheck.CERTIFICATE.warning(
                    subject, file + " holds no certificate", "Replace the file with a PEM certificate."));
        }
    }

    /** Checks the CAs in a trust file. */
    public static List<Finding> checkAuthorities(Path file) {
        try {
            List<Validity> validities = new ArrayList<>();
            for (X509Certificate certificate : Pem.certificates(TextFiles.read(file))) {
                validities.add(validityOf(
                        "quorum", certificate.getSubjectX500Principal().getName(), certificate));
            }
            return CertificateChecks.checkAuthorities(validities, Instant.now());
        } catch (IOException e) {
            return List.of(DoctorCheck.AUTHORITY.unknown("quorum", file + " cannot be read: " + FileErrors.reason(e)));
        } catch (CertificateException e) {
            return List.of(DoctorCheck.AUTHORITY.warning(
                    "quorum", file + " holds no certificate", "Replace the file with a PEM certificate."));
        }
    }

    private static Validity validityOf(String subject, String description, X509Certificate certificate) {
        return new Validity(
                subject,
                description,
                KeyUsagePeriod.startOf(certificate),
                certificate.getNotAfter().toInstant());
    }
}
