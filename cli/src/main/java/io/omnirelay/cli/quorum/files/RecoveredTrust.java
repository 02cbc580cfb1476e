package io.omnirelay.cli.quorum.files;

import static io.omnirelay.pki.QuorumAuthority.CLIENTS;
import static io.omnirelay.pki.QuorumAuthority.FIRST_MEMBERS;
import static io.omnirelay.pki.QuorumAuthority.MEMBERS;
import static io.omnirelay.pki.QuorumAuthority.WORKLOADS;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityRecord.State;
import io.omnirelay.internal.backup.KnownAuthorities;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.QuorumAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rebuilds the CA keys and trust files of a quorum (registry cluster) for {@code quorum recover}
 * (docs/adr/disaster-recovery.md). A quorum has four CAs: for clients, workloads, joining members and the first
 * members. The keys of the workload CA and the member CA are also stored on the nodes ({@code isOnNodes()}), which
 * issue certificates with them.
 *
 * <p>Each rotation of a CA starts a new generation, numbered from 1, and the registry records which generations are
 * trusted, issuing or retired. This class looks for a usable key of each CA among the surviving files, and rejects
 * outdated keys, which would lock out current credentials.
 */
final class RecoveredTrust {
    private static final List<QuorumAuthority> KINDS = List.of(CLIENTS, WORKLOADS, MEMBERS, FIRST_MEMBERS);

    private final FoundAuthorities survivingFiles;
    private final List<AuthorityRecord> recordedCas;
    private final Map<QuorumAuthority, Signer> signers = new EnumMap<>(QuorumAuthority.class);
    private final List<String> problems = new ArrayList<>();

    /**
     * A CA with its key.
     *
     * @param chain the PEM of its certificate, and of its issuers if it has any
     */
    private record Signer(CertificateAuthority authority, String chain) {
        Signer(CertificateAuthority authority) {
            this(authority, authority.root().certificatePem());
        }
    }

    /**
     * Finds the key of each CA.
     *
     * @param recordedCas the CAs that the registry has recorded, sorted by kind and generation
     * @throws RegistryException PRECONDITION_FAILED if the keys are out of date
     */
    RecoveredTrust(FoundAuthorities survivingFiles, List<AuthorityRecord> recordedCas) throws IOException {
        this.survivingFiles = survivingFiles;
        this.recordedCas = recordedCas;
        List<QuorumAuthority> outdatedKinds = new ArrayList<>();
        for (QuorumAuthority kind : KINDS) {
            Optional<Signer> signer = findSigner(kind);
            if (signer.isPresent()) {
                signers.put(kind, signer.get());
                checkRotation(kind);
            } else if (kind.isOnNodes() && survivingFiles.keys(kind).isEmpty()) {
                handleMissingKey(kind);
            } else {
                outdatedKinds.add(kind);
            }
        }
        if (!outdatedKinds.isEmpty()) {
            throw keysOutOfDate(
                    survivingFiles.layout(),
                    outdatedKinds,
                    outdatedKinds.stream().map(this::describeRequiredKey).toList());
        }
    }

    /** Returns the CA that the operator supplied, if it was never rotated, or else the newest usable one with a key. */
    private Optional<Signer> findSigner(QuorumAuthority kind) throws IOException {
        Optional<Path> externalCaDirectory =
                newestGeneration(kind) > 1 ? Optional.empty() : survivingFiles.findExternalCa(kind);
        if (externalCaDirectory.isPresent()) {
            return Optional.of(new Signer(
                    Issuers.loadAuthority(externalCaDirectory.get(), CaFiles.baseName(kind)),
                    Files.readString(externalCaDirectory.get().resolve(CaFiles.baseName(kind) + ".pem"))));
        }
        for (AuthorityRecord entry : activeGenerations(kind).reversed()) {
            // If nodes issue certificates with this CA, only the required generation will do, because clients may not
            // trust a newer one yet, and may have dropped an older one.
            if (!kind.isOnNodes() || entry.getGeneration() == requiredGeneration(kind)) {
                Optional<CertificateAuthority> authority = survivingFiles.loadWithKey(kind, entry);
                if (authority.isPresent()) {
                    return authority.map(Signer::new);
                }
            }
        }
        return Optional.empty();
    }

    /** Records a problem if a rotated CA lacks the certificate of an unretired generation, or its newest key. */
    private void checkRotation(QuorumAuthority kind) throws IOException {
        List<AuthorityRecord> activeCas = activeGenerations(kind);
        boolean isComplete = activeCas.size() == newestGeneration(kind) - retiredUpTo(kind);
        if (newestGeneration(kind) > 1
                && (!isComplete
                        || survivingFiles.loadWithKey(kind, activeCas.getLast()).isEmpty())) {
            problems.add("The " + CaFiles.displayName(kind) + " CA was being rotated, and "
                    + survivingFiles.layout().tls()
                    + " lacks a key or certificate from that rotation."
                    + " Valid certificates may be rejected, or those of a retired CA accepted."
                    + " Use a newer backup and a newer copy of the directory.");
        }
    }

    /** Handles a missing workload or member CA key, which release 0.2.0 and earlier stored only on the nodes. */
    private void handleMissingKey(QuorumAuthority kind) {
        String messagePrefix = "Neither " + survivingFiles.layout().tls() + " nor a node's directory has "
                + CaFiles.baseName(kind) + ".key. ";
        if (kind == MEMBERS) {
            problems.add(
                    messagePrefix + "Members cannot join or renew until you run: omnirelay quorum ca rotate member."
                            + (newestGeneration(CLIENTS) > 1 ? " All clients need the new tls/ca.pem." : ""));
            return;
        }
        signers.put(
                kind,
                new Signer(kind.create(
                        survivingFiles.quorumId(), Math.max(1, newestGeneration(kind)) + 1, QuorumFiles.CA_VALIDITY)));
        problems.add(messagePrefix + "A new workload CA issues certificates from now on, and workloads "
                + (activeGenerations(kind).isEmpty()
                        ? "must join again."
                        : "can verify each other again once all have renewed their certificates."));
    }

    private String describeRequiredKey(QuorumAuthority kind) {
        int generation = requiredGeneration(kind);
        String fingerprint = recordsOf(kind)
                .filter(entry -> entry.getGeneration() == generation)
                .map(entry -> " (SHA-256 " + entry.getSha256() + ")")
                .findFirst()
                .orElse("");
        String affectedParties = switch (kind) {
            case CLIENTS -> "the current administrator's certificate and the links of other regions";
            case WORKLOADS -> "every workload with a current certificate";
            case MEMBERS -> "the clients that have fetched the current CAs";
            case FIRST_MEMBERS -> "the members that trust only the current CA";
        };
        return CaFiles.baseName(kind) + ".key must be the key of generation " + generation + " of the "
                + CaFiles.displayName(kind) + " CA" + fingerprint + ", since an earlier one would lock out "
                + affectedParties;
    }

    private Stream<AuthorityRecord> recordsOf(QuorumAuthority kind) {
        return recordedCas.stream().filter(entry -> entry.getKind() == KnownAuthorities.toProto(kind));
    }

    /** Returns the generations that are not retired and whose certificates are known, oldest first. */
    private List<AuthorityRecord> activeGenerations(QuorumAuthority kind) {
        return recordsOf(kind)
                .filter(entry -> entry.getState() != State.STATE_RETIRED
                        && !entry.getCertificate().isEmpty())
                .toList();
    }

    private int newestGeneration(QuorumAuthority kind) {
        return recordsOf(kind).mapToInt(AuthorityRecord::getGeneration).max().orElse(0);
    }

    private int newestGenerationInState(QuorumAuthority kind, State state) {
        return recordsOf(kind)
                .filter(entry -> entry.getState() == state)
                .mapToInt(AuthorityRecord::getGeneration)
                .max()
                .orElse(0);
    }

    private int retiredUpTo(QuorumAuthority kind) {
        return newestGenerationInState(kind, State.STATE_RETIRED);
    }

    /** Returns the oldest generation with which the quorum may still sign. */
    private int requiredGeneration(QuorumAuthority kind) {
        return Math.max(retiredUpTo(kind) + 1, newestGenerationInState(kind, State.STATE_ISSUING));
    }

    /** Returns a sentence for each reason why some credentials would stop working. */
    List<String> problems() {
        return problems;
    }

    /** Returns one line for each kind of CA, with the state of its generations. */
    List<String> describe() {
        return KINDS.stream()
                .filter(kind -> recordsOf(kind).findAny().isPresent())
                .map(kind -> CaFiles.displayName(kind) + " CA: "
                        + recordsOf(kind).map(RecoveredTrust::describe).collect(Collectors.joining(", "))
                        + (activeGenerations(kind).size() > 1
                                ? "; finish with: omnirelay quorum ca rotate " + CaFiles.displayName(kind)
                                : ""))
                .toList();
    }

    private static String describe(AuthorityRecord authority) {
        String sha256 = authority.getSha256();
        return "generation " + authority.getGeneration()
                + (sha256.isEmpty() ? "" : " (" + sha256.substring(0, 16) + ")")
                + (authority.getState() == State.STATE_RETIRED
                        ? " is retired"
                        : authority.getCertificate().isEmpty() ? " is missing" : " is trusted");
    }

    boolean canSign(QuorumAuthority kind) {
        return signers.containsKey(kind);
    }

    CertificateAuthority signer(QuorumAuthority kind) {
        return Objects.requireNonNull(signers.get(kind)).authority();
    }

    /**
     * Returns the CA for server certificates: the member CA once the client CA has been rotated, else the client CA.
     */
    CertificateAuthority serverSigner() {
        return signer(newestGeneration(CLIENTS) > 1 && canSign(MEMBERS) ? MEMBERS : CLIENTS);
    }

    /**
     * Writes to the staging directory those files of the quorum's top-level {@code tls/} directory that must change.
     */
    void writeShared(Layout staging) throws IOException {
        Layout layout = survivingFiles.layout();
        stageTrustFile(staging, "ca.pem", CLIENTS, MEMBERS);
        stageTrustFile(staging, "raft-ca.pem", FIRST_MEMBERS, MEMBERS);
        stageTrustFile(staging, CaFiles.WORKLOAD_TRUST, WORKLOADS);
        for (QuorumAuthority kind : signers.keySet()) {
            Path key = layout.tls(CaFiles.baseName(kind) + ".key");
            if (!Files.exists(key)
                    || !Files.readString(key).equals(signer(kind).root().privateKeyPem())) {
                writeKey(staging.tls(), kind);
            }
        }
        reissueIfRetired(layout.tls(), staging.tls(), "admin");
    }

    private void stageTrustFile(Layout staging, String name, QuorumAuthority... kinds) throws IOException {
        List<X509Certificate> oldCas = CaFiles.read(survivingFiles.layout().tls(name));
        List<X509Certificate> newCas = updatedTrustList(oldCas, kinds);
        if (!newCas.equals(oldCas)) {
            CaFiles.write(staging.tls(name), newCas);
        }
    }

    /** Updates a node's trust file and CA keys, which may have been copied from a former node. */
    void writeNode(Path tls) throws IOException {
        Path clients = tls.resolve("client-ca.pem");
        CaFiles.write(clients, updatedTrustList(CaFiles.read(clients), CLIENTS, WORKLOADS));
        for (Path keyFile : FoundAuthorities.files(tls, "issuing-*.key")) {
            Files.delete(keyFile);
        }
        writeKey(tls, WORKLOADS);
        if (canSign(MEMBERS)) {
            writeKey(tls, MEMBERS);
        }
        // link.pem is the client certificate with which the node calls other regions.
        reissueIfRetired(tls, tls, "link");
    }

    private void writeKey(Path tls, QuorumAuthority kind) throws IOException {
        Signer signer = Objects.requireNonNull(signers.get(kind));
        QuorumFiles.write(
                tls.resolve(CaFiles.baseName(kind) + ".key"),
                signer.authority().root().privateKeyPem());
        if (kind.isOnNodes()) {
            QuorumFiles.write(tls.resolve(CaFiles.baseName(kind) + ".pem"), signer.chain());
        }
    }

    /** Returns the new content of a trust file: the current CAs of these kinds, and any foreign CAs that it had. */
    private List<X509Certificate> updatedTrustList(List<X509Certificate> oldCas, QuorumAuthority... kinds) {
        List<X509Certificate> activeCas = new ArrayList<>();
        for (QuorumAuthority kind : kinds) {
            activeGenerations(kind).forEach(entry -> activeCas.add(KnownAuthorities.parse(entry.getCertificate())));
            if (canSign(kind)) {
                activeCas.add(signer(kind).root().certificate());
            }
        }
        // Nodes infer the newest CA from the order in the file, so the sort is stable: it only moves the CAs of
        // kinds[0] to the front. generation() returns 0 for a CA of another kind or quorum.
        return Stream.concat(
                        oldCas.stream().filter(entry -> activeCas.contains(entry) || !isOfThisQuorum(entry)),
                        activeCas.stream())
                .distinct()
                .sorted(Comparator.comparing(entry -> kinds[0].generation(survivingFiles.quorumId(), entry) == 0))
                .toList();
    }

    private boolean isOfThisQuorum(X509Certificate authority) {
        return KINDS.stream().anyMatch(kind -> kind.generation(survivingFiles.quorumId(), authority) > 0);
    }

    /** Issues a new NAME.pem and NAME.key if the client CA that signed the old certificate is not active. */
    private void reissueIfRetired(Path from, Path to, String name) throws IOException {
        Optional<String> spiffeId = CaFiles.read(from.resolve(name + ".pem")).stream()
                .limit(1)
                .filter(certificate -> CLIENTS.hasIssued(certificate)
                        && updatedTrustList(List.of(), CLIENTS).stream()
                                .noneMatch(ca ->
                                        ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())))
                .findFirst()
                .flatMap(certificate -> PeerIdentity.of(certificate).spiffeId());
        if (spiffeId.isPresent()) {
            Credential newCredential =
                    signer(CLIENTS).issue(CertificateRequest.forClient(name, spiffeId.get(), QuorumFiles.VALIDITY));
            QuorumFiles.write(to.resolve(name + ".pem"), newCredential.certificatePem());
            QuorumFiles.write(to.resolve(name + ".key"), newCredential.privateKeyPem());
        }
    }

    private static RegistryException keysOutOfDate(
            Layout layout, List<QuorumAuthority> kinds, List<String> requiredKeys) {
        return RegistryException.precondition(
                "the keys in " + layout.tls() + " are out of date: " + String.join("; ", requiredKeys),
                "Use the directory in which omnirelay quorum ca rotate was last run, or a later copy of it."
                        + (kinds.stream().anyMatch(QuorumAuthority::isOnNodes)
                                ? " The members have the keys of the workload CA and the member CA too: copy their"
                                        + " tls/issuing-*.key to "
                                        + layout.tls() + "."
                                : "")
                        + " If a key is lost and the quorum is still running, rotate that CA. If the quorum is lost"
                        + " too, create a new quorum and run: omnirelay mesh backup restore DIR");
    }
}
