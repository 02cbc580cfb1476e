package io.omnirelay.cli.quorum.files;

import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityRecord.State;
import io.omnirelay.internal.backup.KnownAuthorities;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.QuorumAuthority;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Searches the files left by a lost quorum (a cluster of registry nodes) for CA certificates and keys, for
 * {@code quorum recover}. A quorum has several kinds of CA. Each rotation of a CA starts a new generation of it, and
 * any file may be from an outdated generation.
 *
 * @param layout the paths in the quorum's directory
 * @param nodeDirectories the directories of the former nodes
 */
record FoundAuthorities(Layout layout, List<Path> nodeDirectories, String quorumId) {
    /** Returns the existing {@code tls/} directories in and next to each node's directory, and in the quorum's. */
    private List<Path> directories() {
        return Stream.of(
                        nodeDirectories.stream(),
                        nodeDirectories.stream().map(Layout::directoryOf),
                        Stream.of(layout.directory()))
                .flatMap(item -> item)
                .map(item -> item.resolve("tls"))
                .distinct()
                .filter(Files::isDirectory)
                .toList();
    }

    /** Returns the CAs found in the files, each with its state: trusted, issuing or retired. */
    List<AuthorityRecord> records() throws IOException {
        KnownAuthorities collector = new KnownAuthorities(quorumId);
        for (Path tls : directories()) {
            for (String file : List.of("ca.pem", "raft-ca.pem", "client-ca.pem", CaFiles.WORKLOAD_TRUST)) {
                collector.addTrustFile(CaFiles.read(tls.resolve(file)));
            }
            for (Path file : files(tls, "{issuer.pem,member-issuer.pem,issuing-*.key}")) {
                CaFiles.read(file).forEach(item -> collector.add(item, State.STATE_ISSUING));
            }
        }
        addWorkloadRotation(collector);
        return collector.list();
    }

    /** Infers the state of the workload CAs from other files, because earlier releases kept no list of them. */
    private void addWorkloadRotation(KnownAuthorities collector) throws IOException {
        Path rotation = rotationDirectory(QuorumAuthority.WORKLOADS);
        List<X509Certificate> pendingCas = CaFiles.read(rotation.resolve("next.pem"));
        // next.pem is the new CA of an unfinished rotation. The marker file shows that it was already trusted.
        if (Files.exists(rotation.resolve("trusted"))) {
            pendingCas.forEach(item -> collector.add(item, State.STATE_TRUSTED));
        }
        List<X509Certificate> trustedCas = CaFiles.read(layout.tls(CaFiles.WORKLOAD_TRUST));
        for (X509Certificate issuer : CaFiles.read(layout.tls("issuer.pem"))) {
            // If the trust file does not list the issuing CA, mark that CA's predecessor as retired, or the generation
            // before the predecessor if the rotation to that CA is unfinished.
            if (!trustedCas.contains(issuer)) {
                int generation = QuorumAuthority.WORKLOADS.generation(quorumId, issuer);
                collector.retireBefore(
                        QuorumAuthority.WORKLOADS, pendingCas.contains(issuer) ? generation - 1 : generation);
            }
        }
    }

    private Path rotationDirectory(QuorumAuthority kind) {
        return layout.tls("rotation-" + CaFiles.displayName(kind));
    }

    /** Returns the files that hold a current or former key of this kind of CA. */
    List<Path> keys(QuorumAuthority kind) throws IOException {
        List<Path> keys = new ArrayList<>();
        for (Path tls : directories()) {
            keys.addAll(
                    files(tls, "{" + CaFiles.baseName(kind) + ".key,issuing-" + CaFiles.displayName(kind) + "-*.key}"));
        }
        return keys;
    }

    /** Returns the CA with its private key, if any of the files holds that key. */
    Optional<CertificateAuthority> loadWithKey(QuorumAuthority kind, AuthorityRecord authority) throws IOException {
        List<Path> keys = new ArrayList<>(keys(kind));
        keys.addAll(files(rotationDirectory(kind), "next.key"));
        for (Path key : keys) {
            try {
                return Optional.of(CertificateAuthority.load(authority.getCertificate(), Files.readString(key)));
            } catch (GeneralSecurityException e) {
                // It is the key of another generation.
                continue;
            }
        }
        return Optional.empty();
    }

    /** Returns the directory, if any, in which the operator has replaced this CA with an external one. */
    Optional<Path> findExternalCa(QuorumAuthority kind) {
        return directories().stream().filter(tls -> hasExternalCa(kind, tls)).findFirst();
    }

    private static boolean hasExternalCa(QuorumAuthority kind, Path tls) {
        try {
            // A CA is external if its issuer name is not one that the registry generates for this kind.
            return !kind.hasIssued(
                    Issuers.loadAuthority(tls, CaFiles.baseName(kind)).root().certificate());
        } catch (IOException e) {
            // The directory has no such key.
            return false;
        }
    }

    static List<Path> files(Path directory, String glob) throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
                entries.forEach(files::add);
            }
        }
        return files;
    }
}
