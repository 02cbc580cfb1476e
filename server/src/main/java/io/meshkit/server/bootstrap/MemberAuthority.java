package io.meshkit.server.bootstrap;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.Member;
import io.meshkit.server.members.QuorumMembers;
import io.meshkit.v1.MemberAdmission;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/**
 * What joins of new members need: the member CA's key, if this node has it, and the CAs that members trust.
 *
 * <p>Members recognize each other by the member CA, and clients recognize servers by it. No node accepts it for
 * clients, so its key can make members, but no administrators. A node whose configuration breaks this rule signs
 * nothing. Thread: any number.
 */
public final class MemberAuthority {
    private final Issuer issuer;
    private final String quorumName;
    private final Trust memberTrust;
    private final Trust clientTrust;
    private final Trust serverTrust;
    private final Supplier<List<Member>> members;
    private final boolean issuedOnly;

    /**
     * @param members    the current ones
     * @param issuedOnly the setting {@code bootstrap.issuer.issued-only}, which new members inherit
     */
    public MemberAuthority(
            Issuer issuer,
            String quorumName,
            Trust memberTrust,
            Trust clientTrust,
            Trust serverTrust,
            Supplier<List<Member>> members,
            boolean issuedOnly) {
        this.issuedOnly = issuedOnly;
        this.issuer = issuer;
        this.quorumName = quorumName;
        this.memberTrust = memberTrust;
        this.clientTrust = clientTrust;
        this.serverTrust = serverTrust;
        this.members = members;
    }

    /** @throws RegistryException PRECONDITION_FAILED if this node cannot issue; another node may be able to */
    Issuer.Ready ready() {
        Issuer.Ready ready = issuer.ready();
        X509Certificate own = ready.authority().root().certificate();
        if (clientTrust.contains(own)) {
            throw issuer.cannot(
                    "also trusts its member CA for clients: its key could create administrators",
                    "take the certificate of bootstrap.member-issuer.certificate out of tls.client.ca",
                    null);
        }
        if (!memberTrust.contains(own)) {
            throw issuer.cannot(
                    "does not trust its own member CA: what it signs would be refused by the members",
                    "append bootstrap.member-issuer.certificate to the file of tls.raft.ca on every node",
                    null);
        }
        if (!serverTrust.contains(own)) {
            throw issuer.cannot(
                    "does not give clients its member CA: they would refuse the new member",
                    "append bootstrap.member-issuer.certificate to the file of bootstrap.server-trust on every node,"
                            + " and to what clients trust",
                    null);
        }
        return ready;
    }

    /**
     * Checked here because the state records which members came and went, but not the first ones.
     *
     * @throws RegistryException ALREADY_EXISTS if the node is a member, as far as this node knows
     */
    void requireNew(String node) {
        if (members.get().stream().anyMatch(member -> member.id().value().equals(node))) {
            throw new RegistryException(RegistryException.detail(
                            ErrorCode.ALREADY_EXISTS,
                            node + " is a member of the quorum already",
                            "give the new node an id that no member ever had")
                    .setField("member.node")
                    .build());
        }
    }

    /** @throws RegistryException FORBIDDEN if the node is no member, as far as this node knows */
    void requireMember(String node) {
        if (members.get().stream().noneMatch(member -> member.id().value().equals(node))) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    node + " is not a member of the quorum",
                    "its certificate is renewed once it has been added");
        }
    }

    /** What a new member needs to know about the quorum. */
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
