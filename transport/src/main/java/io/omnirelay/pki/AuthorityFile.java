package io.omnirelay.pki;

import io.omnirelay.internal.files.PlatformFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Edits a PEM bundle of trusted CAs during a CA rotation: it adds the new CA and later removes the older generations. A
 * CA's generation is a number in its name that starts at 1 and grows with each rotation. Only CAs of the given kind and
 * quorum (cluster of registry servers) are ever removed. Each change is atomic and idempotent.
 */
public record AuthorityFile(Path file, QuorumAuthority kind, String quorumId) {
    /** Returns the CAs of this kind and quorum, in file order. */
    public List<X509Certificate> authorities() throws IOException {
        return read().stream()
                .filter(certificate -> generation(certificate) > 0)
                .toList();
    }

    /** Appends the CA unless the file has it. Returns whether the file has changed. */
    public boolean add(X509Certificate authority) throws IOException {
        // Check and append to the same text, because nodes on one machine share the file and may add the same CA
        // concurrently.
        String text = Files.readString(file);
        if (parse(text).contains(authority)) {
            return false;
        }
        replace(file, text.stripTrailing() + "\n" + Pem.encode(authority));
        return true;
    }

    /** Removes the CAs older than the generation, if a successor is present. Returns true if the file changed. */
    public boolean retireBefore(int generation) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>(read());
        List<X509Certificate> matchingCas = certificates.stream()
                .filter(certificate -> generation(certificate) > 0)
                .toList();
        List<X509Certificate> retiredCas = matchingCas.stream()
                .filter(certificate -> generation(certificate) < generation)
                .toList();
        Optional<X509Certificate> successor = matchingCas.stream()
                .filter(certificate -> !retiredCas.contains(certificate))
                .findFirst();
        if (retiredCas.isEmpty() || successor.isEmpty()) {
            return false;
        }
        if (!kind.isOnNodes()) {
            // The client CA and the first Raft CA, whose keys no node has, are replaced in place, because ca.pem must
            // begin with the client CA. The other kinds stay in the order in which they were added.
            Collections.swap(
                    certificates, certificates.indexOf(retiredCas.getFirst()), certificates.indexOf(successor.get()));
        }
        certificates.removeAll(retiredCas);
        replace(file, certificates.stream().map(Pem::encode).collect(Collectors.joining()));
        return true;
    }

    /**
     * Replaces the contents of a file, or of the file that it links to, and keeps its permissions.
     *
     * @throws IOException if the file contains a private key, which could be lost
     */
    public static void replace(Path file, String pem) throws IOException {
        Path realPath = file.toRealPath();
        if (Files.readString(realPath).contains("PRIVATE KEY-----")) {
            throw new IOException(file + " contains a private key; keep the trusted CAs in a file of their own");
        }
        PlatformFiles.Permissions permissions = PlatformFiles.permissionsOf(realPath);
        SecretFiles.write(realPath, pem);
        permissions.applyTo(realPath);
    }

    /** Returns the CA's generation, or 0 if it is of another kind or quorum. */
    private int generation(X509Certificate authority) {
        return kind.generation(quorumId, authority);
    }

    private List<X509Certificate> read() throws IOException {
        return parse(Files.readString(file));
    }

    private List<X509Certificate> parse(String text) throws IOException {
        try {
            return Pem.certificates(text);
        } catch (CertificateException e) {
            throw new IOException(file + " holds no certificates: " + e.getMessage(), e);
        }
    }
}
