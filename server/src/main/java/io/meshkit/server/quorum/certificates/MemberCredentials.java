package io.meshkit.server.quorum.certificates;

import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.pki.CredentialFiles;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;

/**
 * The certificate and private key files of one of this member's TLS ports (Raft or client), which a renewal replaces
 * together atomically.
 *
 * @param settingPrefix the prefix of the settings that name the files
 * @param filePrefix a prefix that distinguishes these files from the other port's in the same directory
 */
record MemberCredentials(String settingPrefix, Path certificate, Path key, String filePrefix) {

    static MemberCredentials ofRaftPort(ServerConfig config) {
        return new MemberCredentials(
                "tls.raft", config.raftTls().certificate(), config.raftTls().key(), "");
    }

    static MemberCredentials ofClientPort(ServerConfig config) {
        return new MemberCredentials(
                "tls.client",
                config.clientTls().certificate(),
                config.clientTls().key(),
                "client-");
    }

    X509Certificate readCertificate() throws IOException, CertificateException {
        return Pem.certificate(TextFiles.read(certificate));
    }

    boolean isReplaceable() {
        return certificate.getParent() != null && certificate.getParent().equals(key.getParent());
    }

    /** Returns the directory of both files. An atomic replacement requires that they share one. */
    Path directory() throws IOException {
        if (!isReplaceable()) {
            throw new IOException(settingPrefix + ".certificate and " + settingPrefix
                    + ".key must be in the same directory for automatic renewal");
        }
        return Objects.requireNonNull(certificate.getParent());
    }

    /**
     * Replaces the key and the certificate atomically, by switching a symbolic link to a new directory. The directories
     * of the old and the new pair are named after the certificates' serial numbers.
     */
    void replace(X509Certificate currentCertificate, String keyPem, String chainPem)
            throws IOException, CertificateException {
        new CredentialFiles(
                        directory(),
                        String.valueOf(key.getFileName()),
                        String.valueOf(certificate.getFileName()),
                        filePrefix)
                .replace(
                        currentCertificate.getSerialNumber().toString(16),
                        Pem.certificate(chainPem).getSerialNumber().toString(16),
                        keyPem,
                        chainPem);
    }
}
