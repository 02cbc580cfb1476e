package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.members.MemberKind.MEMBER;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.MemberIdentity;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.QuorumMemberRecord.State;
import io.meshkit.v1.WorkloadCertificate;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates join tokens and certificates for the quorum's own members (registry servers), as opposed to workloads. It
 * checks node ids and host names, and ensures that the id of a current or removed member is not reused. A "first
 * member" is one that founded the quorum, so its initial certificate did not come from a join token.
 *
 * <p>The replicated state records only which members joined and left. The node that receives a request also checks the
 * node id against the Raft configuration, which the state machine cannot see.
 */
final class MemberIdentities {
    /** The role in every member's join token and certificate. */
    static final String ROLE = "member";

    private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Pattern DNS_NAME =
            Pattern.compile("(?=.{1,253}$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?(\\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}"
                    + "[A-Za-z0-9])?)*");
    private static final Pattern FOUR_DOTTED_NUMBERS = Pattern.compile("[0-9]+(\\.[0-9]+){3}");
    private static final Pattern IPV4 = Pattern.compile("((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(\\.(?!$)|$)){4}");
    private static final Pattern HEX_GROUPS = Pattern.compile("[0-9A-Fa-f]{1,4}(:[0-9A-Fa-f]{1,4})*+");
    private static final int IPV6_GROUPS = 8;

    private MemberIdentities() {}

    /** Checks a request for a member's join token. */
    static void check(IssueJoinTokenRequest request, Check check) {
        check(request.getMember(), request.getSpiffeId(), request.getRole(), check);
        check.that(
                request.getUsesMax() <= 1,
                () -> Errors.invalid(
                        "usesMax",
                        "a join token for a member can be used once, not " + request.getUsesMax() + " times",
                        "Omit usesMax, and issue one token for each member."));
    }

    /** Validates the description of a founding member's initial certificate in a renewal request. */
    static void checkInitialCertificate(WorkloadCertificate certificate, Check check) {
        check(certificate.getMember(), certificate.getSpiffeId(), certificate.getRole(), check);
        long lifetimeMs = Times.unixMs(certificate.getExpiresAt()) - Times.unixMs(certificate.getIssuedAt());
        check.that(
                        Certificates.isSerial(certificate.getSerial()),
                        () -> Certificates.invalidSerial("firstCertificate.serial", certificate.getSerial()))
                .that(
                        certificate.getTokenId().isEmpty()
                                && certificate.getBatchId().isEmpty(),
                        () -> Errors.invalid(
                                "firstCertificate.tokenId",
                                "the certificate of an initial member cannot have a join token id or a batch id",
                                "Omit tokenId and batchId."))
                .that(
                        lifetimeMs >= DomainLimits.CERTIFICATE_LIFETIME_MS_MIN
                                && lifetimeMs <= DomainLimits.FIRST_CERTIFICATE_LIFETIME_MS_MAX,
                        () -> Errors.invalid(
                                "firstCertificate.expiresAt",
                                "the lifetime of an initial member's certificate is " + Quantities.formatMs(lifetimeMs)
                                        + ", which is out of range",
                                "Use a certificate that is valid for "
                                        + Quantities.formatMs(DomainLimits.CERTIFICATE_LIFETIME_MS_MIN) + " to "
                                        + Quantities.formatMs(DomainLimits.FIRST_CERTIFICATE_LIFETIME_MS_MAX) + "."));
    }

    /**
     * Validates the extra host names for a member's renewed certificate. The node that received the renewal request
     * copied them from the certificate that the member presents to clients.
     */
    static void checkAddedHosts(List<String> hosts, Check check) {
        check.atMost(DomainLimits.MEMBER_ADDED_HOSTS_MAX, hosts.size(), "addedHosts", "entries");
        for (int i = 0; i < hosts.size() && check.isClean(); i++) {
            String host = hosts.get(i);
            String field = "addedHosts[" + i + "]";
            check.that(isHost(host.startsWith("*.") ? host.substring(2) : host), () -> invalidHost(field, host));
        }
    }

    private static void check(MemberIdentity member, String spiffeId, String role, Check check) {
        check.that(
                        NODE_ID.matcher(member.getNode()).matches(),
                        () -> Errors.invalid(
                                "member.node",
                                "invalid node id " + Check.quote(member.getNode()),
                                "Use 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or"
                                        + " digit."))
                .that(
                        SpiffeIds.isId(spiffeId) && member.getNode().equals(SpiffeIds.memberNodeId(spiffeId)),
                        () -> Errors.invalid(
                                "spiffeId",
                                "the SPIFFE id " + Check.quote(spiffeId) + " does not match the member "
                                        + member.getNode(),
                                "Omit the SPIFFE id. Its path is always node/" + member.getNode()))
                .that(
                        role.isEmpty() || role.equals(ROLE),
                        () -> Errors.invalid(
                                "role",
                                "a quorum member cannot have the role " + Check.quote(role),
                                "Omit the role. Members always have the role " + ROLE + "."))
                .that(
                        member.getHostsCount() > 0,
                        () -> Errors.invalid(
                                "member.hosts",
                                "the member has no hosts",
                                "Specify the DNS names and IP addresses that its certificate must be valid for."))
                .atMost(DomainLimits.MEMBER_HOSTS_MAX, member.getHostsCount(), "member.hosts", "entries")
                .that(
                        new TreeSet<>(member.getHostsList()).size() == member.getHostsCount(),
                        () -> Errors.invalid(
                                "member.hosts",
                                "a host appears more than once in " + String.join(", ", member.getHostsList()),
                                "Specify each host only once."));
        for (int i = 0; i < member.getHostsCount() && check.isClean(); i++) {
            String host = member.getHosts(i);
            String field = "member.hosts[" + i + "]";
            check.that(isHost(host), () -> invalidHost(field, host));
        }
    }

    /**
     * Returns true if the host is a DNS name or IP address that a certificate can contain. Without this check, an
     * invalid host would be noticed only when the certificate is signed.
     */
    static boolean isHost(String host) {
        if (host.indexOf(':') >= 0) {
            return isIpv6(host);
        }
        return FOUR_DOTTED_NUMBERS.matcher(host).matches()
                ? IPV4.matcher(host).matches()
                : DNS_NAME.matcher(host).matches();
    }

    private static boolean isIpv6(String host) {
        int gap = host.indexOf("::");
        if (gap < 0) {
            return countGroups(host) == IPV6_GROUPS;
        }
        int groupsBefore = countGroups(host.substring(0, gap));
        int groupsAfter = countGroups(host.substring(gap + 2));
        return groupsBefore >= 0 && groupsAfter >= 0 && groupsBefore + groupsAfter < IPV6_GROUPS;
    }

    /** Returns the number of groups in part of an IPv6 address; −1 if malformed. */
    private static int countGroups(String text) {
        if (text.isEmpty()) {
            return 0;
        }
        return HEX_GROUPS.matcher(text).matches() ? text.split(":", -1).length : -1;
    }

    /** Returns an error if the node id belongs to a current or removed member, otherwise null. */
    static @Nullable ErrorDetail checkNodeIdUnused(CommandContext context, MemberIdentity member) {
        String nodeId = member.getNode();
        return switch (memberState(context, nodeId)) {
            case STATE_UNSPECIFIED, JOINING -> null;
            case MEMBER ->
                Errors.ofField(
                        ErrorCode.ALREADY_EXISTS,
                        "member.node",
                        nodeId + " is already a member of the quorum",
                        "Give the new node an id that has never been used in this quorum.");
            case LEAVING, REMOVED -> memberRemoved(nodeId);
            // The member record has a state that only a newer server version knows.
            case UNRECOGNIZED -> throw new IllegalStateException("the member's state is unknown to this version");
        };
    }

    /** Returns an error if the member is leaving or was removed, otherwise null. */
    static @Nullable ErrorDetail checkNotRemoved(CommandContext context, MemberIdentity member) {
        State state = memberState(context, member.getNode());
        return state == State.LEAVING || state == State.REMOVED ? memberRemoved(member.getNode()) : null;
    }

    private static State memberState(CommandContext context, String nodeId) {
        QuorumMemberRecord record = MEMBER.get(context.view(), MEMBER.ref(nodeId));
        return record == null ? State.STATE_UNSPECIFIED : record.getState();
    }

    private static ErrorDetail invalidHost(String field, String host) {
        return Errors.invalid(
                field,
                "invalid host " + Check.quote(host),
                "Specify a DNS name or an IP address, without brackets or a port.");
    }

    private static ErrorDetail memberRemoved(String nodeId) {
        return Errors.ofField(
                ErrorCode.ALREADY_EXISTS,
                "member.node",
                nodeId + " was a member of the quorum and was removed",
                "Node ids cannot be reused. Give the node a new id.");
    }
}
