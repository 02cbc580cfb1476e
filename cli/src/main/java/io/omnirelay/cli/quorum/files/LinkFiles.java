package io.omnirelay.cli.quorum.files;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Implements {@code quorum link}, which prepares a quorum's files for replication with other regions. It issues the
 * <em>link</em> certificate with which the nodes call other regions, adds those regions' CAs to the trust files, and
 * adds the replication settings. Every step is idempotent.
 */
public record LinkFiles(Layout layout) {
    private static final String TRUST_HINT =
            "Set --trust to the tls/ca.pem that quorum init or quorum up created for the other quorum.";

    private static final String SETTINGS =
            "replication: {certificate: tls/link.pem, key: tls/link.key, ca: ../tls/ca.pem}\n";
    private static final Pattern HAS_SETTINGS = Pattern.compile("(?m)^replication:");
    private static final Duration RENEWAL_MARGIN = QuorumFiles.VALIDITY.dividedBy(2);

    /**
     * The CAs of another quorum that may be trusted. That quorum's workload CA is excluded, because all of its nodes
     * have that CA's key and could use it to impersonate an administrator here.
     *
     * @param clients the CA that signs its administrator's certificate and its link certificate
     * @param servers the CAs that sign its nodes' server certificates
     */
    public record Authorities(X509Certificate clients, List<X509Certificate> servers) {

        /** Reads the CAs from a quorum's tls/ca.pem, given as that file or as the quorum's directory. */
        public static Authorities of(Path path) {
            Path file = Files.isDirectory(path) ? new Layout(path).tls("ca.pem") : path;

            List<X509Certificate> certificates;
            try {
                certificates = read(file);
            } catch (IOException e) {
                throw RegistryException.of(
                        ErrorCode.INVALID_REQUEST, file + " cannot be read: " + FileErrors.reason(e), TRUST_HINT, e);
            }
            // The quorum's own CAs come first, followed by those of the regions that it trusts. Below, generation() is
            // positive only for a CA of the given kind and quorum.
            String id =
                    QuorumAuthority.CLIENTS.quorumId(certificates.getFirst()).orElse("");
            List<X509Certificate> clients = certificates.stream()
                    .filter(ca -> QuorumAuthority.CLIENTS.generation(id, ca) > 0)
                    .toList();
            List<X509Certificate> members = certificates.stream()
                    .filter(ca -> QuorumAuthority.MEMBERS.generation(id, ca) > 0)
                    .toList();
            if (!isRoot(certificates.getFirst(), QuorumAuthority.CLIENTS) || clients.isEmpty() || members.isEmpty()) {
                throw RegistryException.invalid(
                        file + " does not begin with a quorum's client CA and member CA", TRUST_HINT);
            }
            return new Authorities(
                    clients.getLast(),
                    Stream.concat(clients.stream(), members.stream()).toList());
        }

        private static boolean isRoot(X509Certificate certificate, QuorumAuthority kind) {
            return kind.hasIssued(certificate) && certificate.getBasicConstraints() >= 0;
        }
    }

    /** Prepares the files for replication with the other quorums, and returns those that changed. */
    public List<Path> link(List<Authorities> others) throws IOException {
        // Load this quorum's client CA with its key.
        CertificateAuthority issuer = new LostFiles(layout).loadAuthority("ca");
        List<Path> changedFiles = new ArrayList<>(addToTrustFile(
                layout.tls("ca.pem"),
                others.stream().flatMap(other -> other.servers().stream()).toList()));
        for (String node : new NodeMarks(layout).nodes()) {
            Path tls = layout.node(node).resolve("tls");
            changedFiles.addAll(addToTrustFile(
                    tls.resolve("client-ca.pem"),
                    others.stream().map(Authorities::clients).toList()));
            changedFiles.addAll(issueOrRenewLink(tls, issuer));
            String settings = Files.readString(layout.config(node));
            if (!HAS_SETTINGS.matcher(settings).find()) {
                SecretFiles.write(layout.config(node), settings.stripTrailing() + "\n" + SETTINGS);
                changedFiles.add(layout.config(node));
            }
        }
        return changedFiles;
    }

    private List<Path> issueOrRenewLink(Path tls, CertificateAuthority issuer) throws IOException {
        Path certificate = tls.resolve("link.pem");
        Path key = tls.resolve("link.key");
        String spiffeId = "spiffe://" + ClientContext.load(layout.clientYaml()).clusterId() + "/region/link";
        CertificateRequest request = CertificateRequest.forClient("link", spiffeId, QuorumFiles.VALIDITY);
        if (!Files.exists(certificate) || !Files.exists(key)) {
            Credential link = issuer.issue(request);
            Files.deleteIfExists(certificate);
            SecretFiles.write(key, link.privateKeyPem());
            SecretFiles.write(certificate, link.certificatePem());
            return List.of(key, certificate);
        }
        X509Certificate currentCertificate = read(certificate).getFirst();
        if (!QuorumAuthority.CLIENTS.hasIssued(currentCertificate)
                || Instant.now()
                        .plus(RENEWAL_MARGIN)
                        .isBefore(currentCertificate.getNotAfter().toInstant())) {
            return List.of();
        }
        // Keep the key, so that the two files match at every moment.
        SecretFiles.write(certificate, Pem.encode(issuer.certify(currentCertificate.getPublicKey(), request)));
        return List.of(certificate);
    }

    private static List<Path> addToTrustFile(Path file, List<X509Certificate> authorities) throws IOException {
        List<X509Certificate> trustedCas = read(file);
        String missingPem = authorities.stream()
                .distinct()
                .filter(authority -> !trustedCas.contains(authority))
                .map(Pem::encode)
                .collect(Collectors.joining());
        if (missingPem.isEmpty()) {
            return List.of();
        }
        SecretFiles.write(file, Files.readString(file).stripTrailing() + "\n" + missingPem);
        return List.of(file);
    }

    private static List<X509Certificate> read(Path file) throws IOException {
        try {
            return Pem.certificates(Files.readString(file));
        } catch (CertificateException e) {
            throw new IOException(file + " holds no certificates: " + e.getMessage(), e);
        }
    }
}
