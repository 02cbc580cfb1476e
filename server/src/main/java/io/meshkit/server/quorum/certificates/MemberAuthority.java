package io.meshkit.server.quorum.certificates;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.Member;
import io.meshkit.server.quorum.members.QuorumMembers;
import io.meshkit.v1.MemberAdmission;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/**
 * Supplies what this node needs to issue a certificate to a joining or renewing member: the member CA's key, and the
 * trusted CAs and member list that the new member receives.
 *
 * <p>Members authenticate each other by the member CA, and clients authenticate servers by it. It must not be trusted
 * for client certificates, so that its key can create members but not administrators. A node that does trust it for
 * them refuses to issue. Thread-safe.
 */
public final class MemberAuthority {
    private final Issuer issuer;
    private final String quorumName;
    private final TrustFile memberTrust;
    private final TrustFile clientTrust;
    private final TrustFile serverTrust;
    private final Supplier<List<Member>> members;
    private final boolean issuedOnly;

    /**
     * @param members supplies the current members
     * @param issuedOnly whether workload certificates are accepted only if the registry has a record of them
     *     ({@code bootstrap.issuer.issued-only}); new members inherit this setting
     */
    public MemberAuthority(
            Issuer issuer,
            String quorumName,
            TrustFile memberTrust,
            TrustFile clientTrust,
            TrustFile serverTrust,
            Supplier<List<Member>> members,
            boolean issuedOnly) {
        this.issuer = issuer;
        this.quorumName = quorumName;
        this.memberTrust = memberTrust;
        this.clientTrust = clientTrust;
        this.serverTrust = serverTrust;
        this.members = members;
        this.issuedOnly = issuedOnly;
    }

    /**
     * Loads the member CA's key.
     *
     * @throws RegistryException PRECONDITION_FAILED if this node cannot issue; another node may be able to
     */
    Issuer.SigningKey signingKey() {
        Issuer.SigningKey signingKey = issuer.signingKey();
        X509Certificate memberCa = signingKey.authority().root().certificate();
        if (clientTrust.contains(memberCa)) {
            throw BootstrapErrors.cannotIssue(
                    issuer,
                    "this node cannot issue member certificates: tls.client.ca contains the member CA, so its key could"
                            + " be used to impersonate an administrator",
                    "Remove the certificate of bootstrap.member-issuer.certificate from tls.client.ca, or retry on"
                            + " another node.");
        }
        if (!memberTrust.contains(memberCa)) {
            throw BootstrapErrors.cannotIssue(
                    issuer,
                    "this node cannot issue member certificates: tls.raft.ca lacks the member CA, so the members would"
                            + " reject them",
                    "Append bootstrap.member-issuer.certificate to the file of tls.raft.ca on every node, or retry on"
                            + " another node.");
        }
        if (!serverTrust.contains(memberCa)) {
            throw BootstrapErrors.cannotIssue(
                    issuer,
                    "this node cannot issue member certificates: bootstrap.server-trust lacks the member CA, so clients"
                            + " would reject them",
                    "Append bootstrap.member-issuer.certificate to the file of bootstrap.server-trust on every node and"
                            + " to the clients' CA files, or retry on another node.");
        }
        return signingKey;
    }

    /**
     * Rejects the id of a voting member. This cannot be left to the state machine, which has no record of the members
     * that the quorum started with.
     *
     * @throws RegistryException ALREADY_EXISTS
     */
    void requireNew(String node) {
        if (members.get().stream()
                .anyMatch(member -> member.role() == Member.Role.VOTER
                        && member.id().value().equals(node))) {
            throw new RegistryException(RegistryException.detail(
                            ErrorCode.ALREADY_EXISTS,
                            node + " is already a member of the quorum",
                            "Give the new node an id that has never been used in this quorum.")
                    .setField("member.node")
                    .build());
        }
    }

    /** Throws FORBIDDEN if the node is not a member of the quorum. */
    void requireMember(String node) {
        if (members.get().stream().noneMatch(member -> member.id().value().equals(node))) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    node + " is not a member of the quorum, so its member certificate cannot be renewed",
                    "If the node is still joining, its certificate is renewed automatically once it is a member. If it"
                            + " was removed, stop it; it can only join again with a new id.");
        }
    }

    /** Returns the quorum's name, CAs and members, which a new member needs for its configuration. */
    MemberAdmission admission() {
        return MemberAdmission.newBuilder()
                .setQuorumName(quorumName)
                .setIssuedOnly(issuedOnly)
                .setMemberTrust(memberTrust.anchorPem())
                .setClientTrust(clientTrust.anchorPem())
                .addAllMembers(
                        members.get().stream().map(QuorumMembers::toProto).toList())
                .build();
    }
}
