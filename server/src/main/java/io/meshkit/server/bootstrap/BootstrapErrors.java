package io.meshkit.server.bootstrap;

import static io.meshkit.server.rpc.validation.RequestErrors.invalid;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;
import io.meshkit.v1.MemberAuthorities;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** Creates the errors of joining, certificate renewal and CA rotation. */
final class BootstrapErrors {
    private static final String CA_STATUS_HINT = "To see each member's CAs and keys, run: omnirelay quorum ca status";

    private BootstrapErrors() {}

    // Joining and renewal

    static RegistryException joinRateExceeded(long max, long waitMs) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.OVERLOADED,
                        "this node has reached its limit of " + max + " joins per second",
                        "Retry after the suggested delay, or raise bootstrap.joins-per-second.")
                .setRetryDelay(RegistryException.millis(waitMs))
                .build());
    }

    static RegistryException tokenFieldsSet() {
        return invalid(
                "tokenId",
                "the request must not set tokenId or secretSha256",
                "Omit both fields. The registry generates them.");
    }

    static RegistryException joinTokenRequired(String principal) {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                "joining requires a join token, but " + principal + " authenticated with another kind of credential",
                "Send a join token (prefix mkj_) as the bearer token. To create one, run:"
                        + " omnirelay mesh bootstrap issue-token --role ROLE");
    }

    static RegistryException certificateRequired(String principal) {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                "renewal requires a client certificate, but " + principal
                        + " authenticated with another kind of credential",
                "Present the certificate to be renewed over mTLS, and send no bearer token.");
    }

    static RegistryException memberOnClientPort(String principal) {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                principal + " identifies a quorum member, whose certificate cannot be renewed through the client API",
                "Members renew their certificates automatically. Use a workload certificate for this call.");
    }

    static RegistryException invalidServerCertificate() {
        return invalid(
                "serverCertificate",
                "serverCertificate is not a valid X.509 certificate",
                "Send the certificate in PEM format.");
    }

    static RegistryException serverFieldsSet() {
        return invalid(
                "serial",
                "the request sets fields that only the registry may set",
                "Omit serial, publicKeySha256, attested, firstCertificate, serverCertificate and addedHosts.");
    }

    static RegistryException signingRequestTooLong(int length, int max) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.LIMIT_EXCEEDED,
                        "certificateRequest has " + length + " characters, but the limit is " + max,
                        "Remove optional content from the certificate request. Only its key is used.")
                .setField("certificateRequest")
                .build());
    }

    static RegistryException invalidSigningRequest(GeneralSecurityException cause) {
        return invalid(
                "certificateRequest",
                String.valueOf(cause.getMessage()),
                "Send a PKCS #10 request in PEM format, with an EC key on P-256 or P-384,"
                        + " or an RSA key of 2048 to 4096 bits.");
    }

    static RegistryException invalidJoinProof() {
        return invalidProof("attestation.signature", "token");
    }

    static RegistryException invalidRenewalProof() {
        return invalidProof("signature", "certificate");
    }

    private static RegistryException invalidProof(String field, String credentialType) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.FORBIDDEN,
                        "the proof-of-possession signature is not valid for the requested key, this quorum and this "
                                + credentialType,
                        "Use the certificate request's private key to sign the message described in"
                                + " docs/reference/api.md#proof-of-possession")
                .setField(field)
                .build());
    }

    static RegistryException foreignTrustDomain(String trustDomain) {
        return invalid(
                "spiffeId",
                "the SPIFFE id belongs to another trust domain",
                "Use an id that starts with spiffe://" + trustDomain + "/, or specify only the path.");
    }

    // Member certificates

    static RegistryException alreadyMember(String node) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.ALREADY_EXISTS,
                        node + " is already a member of the quorum",
                        "Give the new node an id that has never been used in this quorum.")
                .setField("member.node")
                .build());
    }

    static RegistryException notMember(String node) {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                node + " is not a member of the quorum, so its member certificate cannot be renewed",
                "If the node is still joining, its certificate is renewed automatically once it is a member."
                        + " If it was removed, stop it; it can only join again with a new id.");
    }

    static RegistryException noMemberCaKey() {
        return RegistryException.of(ErrorCode.PRECONDITION_FAILED, "no member has the key of the member CA", "");
    }

    static RegistryException renewalFailed(RegistryException lastError) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "no member could renew the certificate: " + lastError.getMessage(),
                CA_STATUS_HINT,
                lastError);
    }

    // Issuing keys

    static RegistryException noIssuingKey(Issuer issuer) {
        return cannotIssue(
                issuer,
                "this node has no " + issuer.keyName(),
                "Retry on another node, or set " + issuer.settingPrefix() + ".certificate and " + issuer.settingPrefix()
                        + ".key. " + CA_STATUS_HINT);
    }

    static RegistryException issuingKeyRetired(Issuer issuer) {
        return cannotIssue(
                issuer,
                "this node's " + issuer.keyName() + " belongs to a retired CA",
                "Retry on another node. " + CA_STATUS_HINT);
    }

    static RegistryException issuingKeyExposed(Issuer issuer, String file) {
        return cannotIssue(
                issuer,
                "this node cannot use its " + issuer.keyName() + ", because other users can access the key file",
                "Run chmod 600 on the file " + file + ", or retry on another node.");
    }

    static RegistryException issuingKeyUnusable(Issuer issuer, Exception cause) {
        return new RegistryException(
                cannotIssue(
                                issuer,
                                "this node failed to load its " + issuer.keyName(),
                                "Check the files of " + issuer.settingPrefix() + ".certificate and "
                                        + issuer.settingPrefix() + ".key, or retry on another node.")
                        .detail(),
                cause);
    }

    static RegistryException memberCaTrustedForClients(Issuer issuer) {
        return cannotIssue(
                issuer,
                "this node cannot issue member certificates: tls.client.ca contains the member CA,"
                        + " so its key could be used to impersonate an administrator",
                "Remove the certificate of bootstrap.member-issuer.certificate from tls.client.ca,"
                        + " or retry on another node.");
    }

    static RegistryException memberCaNotTrustedByMembers(Issuer issuer) {
        return cannotIssue(
                issuer,
                "this node cannot issue member certificates: tls.raft.ca lacks the member CA,"
                        + " so the members would reject them",
                "Append bootstrap.member-issuer.certificate to the file of tls.raft.ca on every node,"
                        + " or retry on another node.");
    }

    static RegistryException memberCaNotTrustedByClients(Issuer issuer) {
        return cannotIssue(
                issuer,
                "this node cannot issue member certificates: bootstrap.server-trust lacks the member CA,"
                        + " so clients would reject them",
                "Append bootstrap.member-issuer.certificate to the file of bootstrap.server-trust on"
                        + " every node and to the clients' CA files, or retry on another node.");
    }

    static RegistryException lastIssuer(NodeId leavingMember, List<CaKind> lostKeys) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "without " + leavingMember
                        + ", no running member could issue or renew certificates: none has the key of the "
                        + lostKeys.stream().map(kind -> kind.displayName).collect(Collectors.joining(" or the "))
                        + ". See omnirelay quorum ca status, or repeat with --force",
                "Start another member that has the key, or give the key to a running one."
                        + " If the key is lost, use --force, then replace the CA:"
                        + " omnirelay quorum ca rotate CA");
    }

    static RegistryException keyNotShared(String node, CaKind kind) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " does not share the key of the " + kind.displayName + ": key sharing is off on that node",
                "Set bootstrap.share-issuing-keys to true there.");
    }

    static RegistryException noKeyToShare(String node, CaKind kind) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " has no usable key of the " + kind.displayName + " to share with other members",
                CA_STATUS_HINT);
    }

    static RegistryException keyNotAccepted(String node, CaKind kind) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " cannot store the key of the " + kind.displayName + ": key sharing is off on that node",
                "Set bootstrap.share-issuing-keys to true there. " + CA_STATUS_HINT);
    }

    static RegistryException keyWithheld(String node, CaKind kind) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " cannot store the key of the " + kind.displayName
                        + ": its configured key file was deleted, so it accepts no copy of the key",
                "Restore the file or remove its setting if the node should hold the key. " + CA_STATUS_HINT);
    }

    static RegistryException keyOfUntrustedCa(String node, CaKind kind) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " cannot store the key of the " + kind.displayName + ": it does not trust that CA",
                "Retry when the CA rotation has added the new CA on every member. " + CA_STATUS_HINT);
    }

    static RegistryException keyNotStored(String node, CaKind kind, Exception cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " cannot store the key of the " + kind.displayName + ": " + FileErrors.describe(cause),
                "Give the node write access to the directory of tls.raft.key,"
                        + " or set bootstrap.share-issuing-keys to false.",
                cause);
    }

    static RegistryException trustFileUnreadable(String setting, Exception cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "this node cannot read the CA certificates of " + setting,
                "Check that the file exists on the node, is readable, and contains PEM certificates.",
                cause);
    }

    // Invalid rotation requests

    static RegistryException reasonTooLong(int bytes, int max) {
        return invalid("reason", "the reason has " + bytes + " bytes, but the limit is " + max, "Shorten the reason.");
    }

    static RegistryException missingStep() {
        return invalid(
                "step",
                "the rotation step is missing or unknown",
                "Use STEP_TRUST, STEP_ISSUE or STEP_RETIRE, in that order.");
    }

    static RegistryException missingCaKind() {
        return invalid(
                "kind",
                "the kind of CA is missing or unknown",
                "Use AUTHORITY_KIND_CLIENT, AUTHORITY_KIND_WORKLOAD, AUTHORITY_KIND_MEMBER or AUTHORITY_KIND_RAFT.");
    }

    static RegistryException invalidCaCertificate() {
        return invalid(
                "certificate",
                "the CA certificate is not a valid X.509 certificate",
                "Send the certificate in PEM format.");
    }

    static RegistryException caValidityTooShort(Instant now, long daysMin) {
        return invalid(
                "certificate",
                "the new CA must be valid now (" + now + ") and for at least " + daysMin + " more days",
                "Check the clocks of this node and of the machine that created the CA."
                        + " If both are correct, create a CA that is valid for longer.");
    }

    static RegistryException notSuccessor(CaKind kind) {
        return invalid(
                "certificate",
                "the certificate is not a self-signed successor of this quorum's " + kind.displayName,
                "To create one and rotate to it, run: omnirelay quorum ca rotate " + kind.label());
    }

    static RegistryException keyStaysWithOperator(CaKind kind) {
        return invalid(
                "step",
                "STEP_ISSUE does not apply to the " + kind.displayName + ", whose key is never stored on nodes",
                "Skip this step.");
    }

    static RegistryException keyMismatch() {
        return invalid(
                "privateKey",
                "privateKey is not the key of the CA certificate",
                "Send the matching key in PKCS #8 PEM format.");
    }

    // Rotations that cannot proceed

    static RegistryException caFilesNotUpdated(String node, IOException cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " cannot update its CA files: " + FileErrors.describe(cause),
                "Check that the files contain PEM certificates and that the node can write to their directory,"
                        + " then repeat the command.",
                cause);
    }

    static RegistryException rotationSuperseded(CaKind kind) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "another rotation of the " + kind.displayName + " has superseded this one",
                "Wait for that rotation to finish, or start a new one.");
    }

    static RegistryException approvalsRequired(List<String> policies) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot rotate the CA: the policies " + policies
                        + " require approvals for new credentials, and a new CA could bypass them",
                "Get approval to remove these policies, start the rotation, and then restore them.");
    }

    static RegistryException memberUnreachable(MemberAuthorities report) {
        return rotationBlocked(
                "a CA rotation needs every member, but " + report.getNode() + " does not answer: " + report.getError(),
                "Start or remove that member");
    }

    static RegistryException memberHasProblems(MemberAuthorities report) {
        return rotationBlocked(
                "cannot rotate the CA: on " + report.getNode() + ", " + String.join("; ", report.getProblemsList()),
                "Correct that member's files");
    }

    static RegistryException noKeyHolder(CaKind kind) {
        return rotationBlocked(
                "cannot rotate the CA: no member accepts the key of the " + kind.displayName,
                "Set bootstrap.share-issuing-keys to true on a member, or restore a member's deleted key file");
    }

    static RegistryException membersLagging(List<String> members, String failure, CaKind kind) {
        return rotationBlocked(
                "the members " + members + " " + failure + " the new " + kind.displayName,
                "Check those members' logs for the cause, complete any rotation step that was skipped");
    }

    private static RegistryException rotationBlocked(String message, String remedy) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED, message, remedy + ", then repeat the command. " + CA_STATUS_HINT);
    }

    private static RegistryException cannotIssue(Issuer issuer, String message, String hint) {
        return new RegistryException(RegistryException.detail(ErrorCode.PRECONDITION_FAILED, message, hint)
                .setField(issuer.settingPrefix())
                .build());
    }
}
