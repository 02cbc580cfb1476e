package io.omnirelay.cli.doctor;

import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.ListAuthoritiesResponse;
import io.meshkit.v1.MemberAuthorities;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks, for {@code omnirelay doctor}, that some running member holds the CA key needed to issue certificates, both
 * for workloads (the user's applications) and for members.
 */
public final class IssuerChecks {
    private IssuerChecks() {}

    public static List<Finding> check(ListAuthoritiesResponse response) {
        List<Finding> findings = new ArrayList<>();
        for (MemberAuthorities member : response.getMembersList()) {
            if (!member.getError().isEmpty()) {
                findings.add(DoctorCheck.ISSUER.unknown(member.getNode(), member.getError()));
            }
            // These are the reasons why the member cannot update or load its TLS files.
            member.getProblemsList()
                    .forEach(problem -> findings.add(
                            DoctorCheck.ISSUER.warning(member.getNode(), problem, "Fix the member's TLS files.")));
        }
        checkKeyHolders(response, AuthorityKind.AUTHORITY_KIND_WORKLOAD, "workload")
                .ifPresent(findings::add);
        checkKeyHolders(response, AuthorityKind.AUTHORITY_KIND_MEMBER, "member").ifPresent(findings::add);
        return findings;
    }

    /** Reports which members can issue certificates of this kind. Returns empty if the quorum has no such CA. */
    private static Optional<Finding> checkKeyHolders(
            ListAuthoritiesResponse response, AuthorityKind kind, String kindName) {
        if (response.getMembersList().stream()
                .flatMap(member -> member.getAuthoritiesList().stream())
                .noneMatch(authority -> authority.getKind() == kind)) {
            return Optional.empty();
        }
        List<String> issuingNodes = response.getMembersList().stream()
                .filter(member -> member.getAuthoritiesList().stream()
                        .anyMatch(authority -> authority.getKind() == kind && authority.getIssues()))
                .map(MemberAuthorities::getNode)
                .toList();
        return Optional.of(
                issuingNodes.isEmpty()
                        ? DoctorCheck.ISSUER
                                .warning(
                                        "quorum",
                                        "no running member can issue or renew " + kindName + " certificates",
                                        "Start a member that has the CA key, or replace the CA")
                                .withCommand("omnirelay quorum ca rotate " + kindName + " --force")
                        : DoctorCheck.ISSUER.ok(
                                "quorum", kindName + " certificates are issued by " + String.join(", ", issuingNodes)));
    }
}
