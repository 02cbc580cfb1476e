package io.meshkit.server.quorum.certificates;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.IssuingKey;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.Authority;
import io.meshkit.v1.MemberAuthorities;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.Fingerprints;
import io.omnirelay.pki.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Replaces one of the quorum's certificate authorities (CAs) with a new generation, in three steps that an
 * administrator requests: all members {@link #trust} the new CA, they {@link #issue} with its key, and they
 * {@link #retire} the old CAs.
 *
 * <p>Each step checks that every member has completed the previous one, is written to the audit history, changes this
 * node's files, and makes the other members synchronize (fetch the CAs and keys that they lack). Progress is read from
 * the members' files, so any node can run any step, and a step can be repeated.
 */
final class CaRotation {

    private final Authorities authorities;
    private final CaKind kind;
    private final X509Certificate newCa;
    private final String pem;
    private final int generation;
    private final Consumer<String> audit;
    private final Deadline deadline;

    /**
     * @param newCa the new CA's certificate
     * @param audit writes a step to the audit history before it is performed
     * @throws RegistryException INVALID_REQUEST if the certificate is not a valid successor of this kind of CA
     */
    CaRotation(
            ServerConfig config,
            Authorities authorities,
            CaKind kind,
            X509Certificate newCa,
            Consumer<String> audit,
            Deadline deadline) {
        this.authorities = authorities;
        this.kind = kind;
        this.newCa = newCa;
        this.pem = Pem.encode(newCa);
        this.generation = kind.generation(config, newCa);
        this.audit = audit;
        this.deadline = deadline;
        if (generation < 2 || newCa.getBasicConstraints() < 0 || !TrustFile.hasSigned(newCa, newCa)) {
            throw RegistryException.invalidField(
                    "certificate",
                    "the certificate is not a self-signed successor of this quorum's " + kind.displayName,
                    "To create one and rotate to it, run: omnirelay quorum ca rotate " + kind.label());
        }
    }

    void trust() throws IOException {
        List<MemberAuthorities> reports = synchronizeAllMembers();
        if (!membersFailing(reports, this::trusts).isEmpty()) {
            if (reports.stream().noneMatch(this::trusts)) {
                requireNoApprovals();
            }
            auditStep("trust");
            authorities.localAuthorities().trust(kind, newCa);
            require(synchronizeAllMembers(), this::trusts, "do not trust");
        }
    }

    void issue(String keyPem) {
        try {
            // The keys of the client CA and the Raft CA stay with the operator.
            if (!kind.authority.isOnNodes()) {
                throw RegistryException.invalidField(
                        "step",
                        "STEP_ISSUE does not apply to the " + kind.displayName + ", whose key is never stored on nodes",
                        "Skip this step.");
            }
            // Loading verifies that the key matches the certificate.
            var unused = CertificateAuthority.load(pem, keyPem);
        } catch (GeneralSecurityException e) {
            throw RegistryException.invalidField(
                    "privateKey",
                    "privateKey is not the key of the CA certificate",
                    "Send the matching key in PKCS #8 PEM format.");
        }
        List<MemberAuthorities> reports = synchronizeAllMembers();
        require(reports, this::trusts, "do not trust");
        requireKeyHolder(reports);
        List<String> membersWithoutKey = membersFailing(reports, this::hasKeyOrOptedOut);
        if (!membersWithoutKey.isEmpty()) {
            auditStep("issue with");
            IssuingKey key = IssuingKey.newBuilder()
                    .setKind(kind.proto)
                    .setCertificate(pem)
                    .setPrivateKey(keyPem)
                    .build();
            membersWithoutKey.forEach(member -> authorities.sendKey(new NodeId(member), key, deadline));
            require(synchronizeAllMembers(), this::hasKeyOrOptedOut, "do not have the key of");
        }
    }

    /**
     * Retires the old CAs and returns an empty list. If some members still use a certificate from an old CA, it retires
     * nothing and returns those members.
     */
    List<String> retire() throws IOException {
        List<MemberAuthorities> reports = synchronizeAllMembers();
        require(reports, this::trusts, "do not trust");
        if (kind.authority.isOnNodes()) {
            requireKeyHolder(reports);
            require(reports, this::hasKeyOrOptedOut, "do not have the key of");
        }
        List<String> membersToRenew =
                membersFailing(reports, report -> olderCas(report).noneMatch(Authority::getInUse));
        Predicate<MemberAuthorities> hasRetiredOldCas =
                report -> olderCas(report).findAny().isEmpty();
        if (membersToRenew.isEmpty()
                && !membersFailing(reports, hasRetiredOldCas).isEmpty()) {
            auditStep("retire the predecessors of");
            authorities.localAuthorities().retireBefore(kind, generation);
            require(synchronizeAllMembers(), hasRetiredOldCas, "still trust a predecessor of");
        }
        return membersToRenew;
    }

    /**
     * Rejects the rotation if a policy requires approvals for new credentials, because whoever has the new CA's key
     * could issue credentials without any.
     */
    private void requireNoApprovals() {
        List<String> policies = authorities.policiesThatGuardCredentials();
        if (!policies.isEmpty()) {
            throw RegistryException.precondition(
                    "cannot rotate the CA: the policies " + policies
                            + " require approvals for new credentials, and a new CA could bypass them",
                    "Get approval to remove these policies, start the rotation, and then restore them.");
        }
    }

    private boolean trusts(MemberAuthorities report) {
        return kind.casIn(report).anyMatch(this::isNewCa);
    }

    private boolean hasKeyOrOptedOut(MemberAuthorities report) {
        return !report.getAcceptsKeysList().contains(kind.proto)
                || kind.issuerOf(report).filter(this::isNewCa).isPresent();
    }

    private boolean isNewCa(Authority authority) {
        return authority.getCertificate().equals(pem);
    }

    private Stream<Authority> olderCas(MemberAuthorities report) {
        // Generation 0 marks a CA that the operator supplied, which a rotation leaves alone.
        return kind.casIn(report).filter(ca -> ca.getGeneration() > 0 && ca.getGeneration() < generation);
    }

    /** Returns the reports of all members, after each has synchronized with the others. */
    private List<MemberAuthorities> synchronizeAllMembers() {
        // First query without synchronizing, so that an unreachable member is reported quickly. A member that is only
        // busy gets most of the caller's time.
        requireHealthy(authorities.reports(Authorities.ReportMode.CURRENT, deadline.remainingMs() * 3 / 4).stream()
                .filter(report -> !report.getError().isEmpty())
                .toList());
        List<MemberAuthorities> reports =
                authorities.reports(Authorities.ReportMode.SYNCHRONIZE_FIRST, deadline.remainingMs() * 3 / 4);
        requireHealthy(reports);
        if (reports.stream().flatMap(kind::casIn).anyMatch(ca -> ca.getGeneration() >= generation && !isNewCa(ca))) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    "another rotation of the " + kind.displayName + " has superseded this one",
                    "Wait for that rotation to finish, or start a new one.");
        }
        return reports;
    }

    private static void requireHealthy(List<MemberAuthorities> reports) {
        for (MemberAuthorities report : reports) {
            if (!report.getError().isEmpty()) {
                throw rotationBlocked(
                        "a CA rotation needs every member, but " + report.getNode() + " does not answer: "
                                + report.getError(),
                        "Start or remove that member");
            }
            if (report.getProblemsCount() > 0) {
                throw rotationBlocked(
                        "cannot rotate the CA: on " + report.getNode() + ", "
                                + String.join("; ", report.getProblemsList()),
                        "Correct that member's files");
            }
        }
    }

    private void requireKeyHolder(List<MemberAuthorities> reports) {
        if (reports.stream().noneMatch(report -> report.getAcceptsKeysList().contains(kind.proto))) {
            throw rotationBlocked(
                    "cannot rotate the CA: no member accepts the key of the " + kind.displayName,
                    "Set bootstrap.share-issuing-keys to true on a member, or restore a member's deleted key file");
        }
    }

    private void require(List<MemberAuthorities> reports, Predicate<MemberAuthorities> condition, String failureText) {
        List<String> laggingMembers = membersFailing(reports, condition);
        if (!laggingMembers.isEmpty()) {
            throw rotationBlocked(
                    "the members " + laggingMembers + " " + failureText + " the new " + kind.displayName,
                    "Check those members' logs for the cause, complete any rotation step that was skipped");
        }
    }

    private static List<String> membersFailing(
            List<MemberAuthorities> reports, Predicate<MemberAuthorities> condition) {
        return reports.stream()
                .filter(condition.negate())
                .map(MemberAuthorities::getNode)
                .toList();
    }

    /** The text is stored in the audit history and parsed by a disaster recovery, so it must not change. */
    private void auditStep(String step) {
        audit.accept(step + " " + newCa.getSubjectX500Principal().getName() + ", SHA-256 "
                + Fingerprints.sha256(List.of(newCa)));
    }

    private static RegistryException rotationBlocked(String message, String remedy) {
        return RegistryException.precondition(
                message, remedy + ", then repeat the command. " + BootstrapErrors.CA_STATUS_HINT);
    }
}
