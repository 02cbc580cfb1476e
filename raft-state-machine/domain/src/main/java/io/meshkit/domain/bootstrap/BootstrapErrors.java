package io.meshkit.domain.bootstrap;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ExpectedAttestation;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.JoinRequest;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.MemberIdentity;
import io.meshkit.v1.WorkloadCertificate;
import java.time.Instant;

/** The errors of join tokens, certificates and issuing policies. */
final class BootstrapErrors {
    private BootstrapErrors() {}

    // Join tokens

    static ErrorDetail invalidExpectedKeyHash(ExpectedAttestation expected) {
        return Errors.invalid(
                "expected.publicKeySha256",
                "the hash of the expected public key has "
                        + expected.getPublicKeySha256().size() + " bytes, but must have "
                        + IssueJoinTokenHandler.SHA256_BYTES,
                "Specify the SHA-256 hash of the key's DER-encoded SubjectPublicKeyInfo.");
    }

    static ErrorDetail tokenExists(JoinToken token) {
        return Errors.alreadyExists(
                "join token",
                token.getId(),
                token.getMeta().getModRevision(),
                "Retry the request to generate another token id.");
    }

    static ErrorDetail batchRevoked(String batchId) {
        return Errors.ofField(
                ErrorCode.PRECONDITION_FAILED, "batchId", "batch " + batchId + " was revoked", "Use a new batch id.");
    }

    static ErrorDetail joinTokenRequired(String principal) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                principal + " did not authenticate with a join token",
                "Send the header 'authorization: Bearer JOIN_TOKEN'. To create a token, run:"
                        + " omnirelay mesh bootstrap issue-token --role ROLE");
    }

    static ErrorDetail tokenIsForMember(JoinToken token) {
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                "spiffeId",
                "join token " + token.getId() + " is for the quorum member "
                        + token.getMember().getNode() + ", not for a workload",
                "On that member's host, run: omnirelay quorum join NODE --server HOST:PORT --token-file FILE");
    }

    static ErrorDetail spiffeIdNotCovered(JoinToken token, JoinRequest request) {
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                "spiffeId",
                "join token " + token.getId() + " is for " + token.getSpiffeId() + ", not for "
                        + Check.quote(request.getSpiffeId()),
                SpiffeIds.isPattern(token.getSpiffeId())
                        ? "Specify a SPIFFE id with one path segment in place of the *."
                        : "Omit the SPIFFE id, or specify the one that the token is for.");
    }

    static ErrorDetail invalidToken(String tokenId, String reason) {
        return Errors.of(
                ErrorCode.UNAUTHENTICATED, "join token " + tokenId + " " + reason, "Request a new join token.");
    }

    static ErrorDetail keyMismatch() {
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                "certificateRequest",
                "the join token is bound to another key",
                "Use the private key that the token was issued for, or request a new token.");
    }

    static ErrorDetail attestationMismatch(String fact) {
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                "attestation.facts",
                "the attested value of " + fact + " is missing or differs from the one that the join token requires",
                "Attest the required value (in the CLI, with --fact " + fact + "=VALUE), join from the host that the"
                        + " token was issued for, or request a new token.");
    }

    static ErrorDetail identityInUse(String spiffeId, JoinToken token) {
        return Errors.ofField(
                ErrorCode.ALREADY_EXISTS,
                "spiffeId",
                spiffeId + " already has a valid certificate",
                token.hasMember()
                        ? "If no other host runs that member, revoke the certificate first:"
                                + " omnirelay mesh bootstrap revoke-certificate --spiffe-id node/"
                                + token.getMember().getNode()
                        : "Choose another SPIFFE id. To reuse this one, revoke its certificates,"
                                + " or request a join token for exactly this id.");
    }

    // Issuing policies

    static ErrorDetail noIssuingPolicy(String description) {
        return Errors.of(
                ErrorCode.PRECONDITION_FAILED,
                "no issuing policy covers " + description,
                "Have an administrator add or extend an issuing policy to cover this identity, with:"
                        + " omnirelay mesh bootstrap policies put NAME --spiffe-id ID --role ROLE");
    }

    static ErrorDetail policyLimitExceeded(String field, String requested, String allowed, String description) {
        return Errors.ofField(
                ErrorCode.LIMIT_EXCEEDED,
                field,
                field + " is " + requested + ", but the issuing policies allow at most " + allowed + " for "
                        + description,
                "Specify a lower value, or omit it.");
    }

    // Certificates

    static ErrorDetail lifetimeTooLong(long requestedMs, String tokenLimitPhrase, long tokenMaxMs) {
        return Errors.ofField(
                ErrorCode.LIMIT_EXCEEDED,
                "lifetime",
                "the requested certificate lifetime is " + Quantities.formatMs(requestedMs) + ", but "
                        + tokenLimitPhrase + " at most " + Quantities.formatMs(tokenMaxMs),
                "Specify a shorter lifetime, or omit it.");
    }

    static ErrorDetail invalidSerial(String field, String serial) {
        return Errors.invalid(
                field,
                "invalid serial number " + Check.quote(serial),
                "Use 16 to 40 lower-case hexadecimal digits without colons or leading zeros,"
                        + " as shown in the list of certificates.");
    }

    static ErrorDetail certificateExists(String serial) {
        return Errors.of(
                ErrorCode.ALREADY_EXISTS,
                "certificate " + serial + " already exists",
                "Retry the request to generate another serial number.");
    }

    static ErrorDetail tooManyCertificatesForIdentity(String spiffeId, int max) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                spiffeId + " has reached the limit of " + max + " valid certificates",
                "Use an existing certificate, revoke some, or wait until some expire.");
    }

    static ErrorDetail tooManyCertificates(long countMax) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the registry has reached its limit of " + countMax + " certificates",
                "Wait until some expire. Shorter lifetimes reduce the number of stored certificates."
                        + " To allow more, raise limits.peers-max on every node.");
    }

    static ErrorDetail certificateRequired(String principal) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                principal + " did not authenticate with a certificate that the registry has issued",
                "Present the certificate to renew as the TLS client certificate, without a bearer token,"
                        + " or get a new one with a join token.");
    }

    static ErrorDetail certificateRevoked(WorkloadCertificate certificate) {
        return Errors.of(
                ErrorCode.UNAUTHENTICATED,
                "certificate " + certificate.getSerial() + " was revoked",
                "Get a new certificate with a join token.");
    }

    static ErrorDetail certificateExpired(WorkloadCertificate certificate) {
        return Errors.of(
                ErrorCode.UNAUTHENTICATED,
                "certificate " + certificate.getSerial() + " has expired; it was valid until "
                        + Instant.ofEpochMilli(Times.unixMs(certificate.getExpiresAt())),
                "Get a new certificate with a join token, and renew it before it expires.");
    }

    static ErrorDetail renewalOfRevokedBatch(WorkloadCertificate certificate) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                "certificate " + certificate.getSerial() + " cannot be renewed, because its join token batch "
                        + certificate.getBatchId() + " was revoked",
                "Request a join token from another batch.");
    }

    static ErrorDetail invalidSpiffeId(String spiffeId) {
        return Errors.invalid(
                "spiffeId",
                "invalid SPIFFE id " + Check.quote(spiffeId),
                "Specify a complete id, such as spiffe://trust-domain/workload/gateway/gw-1");
    }

    static ErrorDetail nothingToRevoke() {
        return Errors.invalid(
                "serial",
                "the request does not specify which certificates to revoke",
                "Specify a serial number, a SPIFFE id or a batch.");
    }

    static ErrorDetail certificateNotFound(String serial) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "certificate " + serial + " does not exist",
                "Check the serial number. If another CA issued the certificate, revoke its role bindings instead.");
    }

    static ErrorDetail noValidCertificate(String spiffeId) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                spiffeId + " has no valid certificate that the registry has issued",
                "Check the SPIFFE id. If another CA issued the certificate, revoke its role bindings instead.");
    }

    static ErrorDetail batchNotFound(String batchId) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "batch " + batchId + " has neither join tokens nor certificates",
                "Check the batch id in the list of join tokens or certificates.");
    }

    static ErrorDetail reservedSpiffeId(String field, String pattern) {
        return Errors.invalid(
                field,
                Check.quote(pattern) + " is reserved for members of the quorum",
                "Use a path that does not begin with node/, such as workload/gateway/*");
    }

    static ErrorDetail invalidSpiffePattern(String field, String pattern) {
        return Errors.invalid(
                field,
                "invalid SPIFFE id " + Check.quote(pattern),
                "Use spiffe://TRUST-DOMAIN/PATH with at most " + DomainLimits.SPIFFE_ID_MAX
                        + " characters. Path segments may contain letters, digits, dots, underscores and hyphens."
                        + " A final /* matches any one segment.");
    }

    // Identities of quorum members

    static ErrorDetail reusableMemberToken(IssueJoinTokenRequest request) {
        return Errors.invalid(
                "usesMax",
                "a join token for a member can be used once, not " + request.getUsesMax() + " times",
                "Omit usesMax, and issue one token for each member.");
    }

    static ErrorDetail initialCertificateWithToken() {
        return Errors.invalid(
                "firstCertificate.tokenId",
                "the certificate of an initial member cannot have a join token id or a batch id",
                "Omit tokenId and batchId.");
    }

    static ErrorDetail invalidInitialLifetime(long lifetimeMs) {
        return Errors.invalid(
                "firstCertificate.expiresAt",
                "the lifetime of an initial member's certificate is " + Quantities.formatMs(lifetimeMs)
                        + ", which is out of range",
                "Use a certificate that is valid for " + Quantities.formatMs(DomainLimits.CERTIFICATE_LIFETIME_MS_MIN)
                        + " to " + Quantities.formatMs(DomainLimits.FIRST_CERTIFICATE_LIFETIME_MS_MAX) + ".");
    }

    static ErrorDetail invalidHost(String field, String host) {
        return Errors.invalid(
                field,
                "invalid host " + Check.quote(host),
                "Specify a DNS name or an IP address, without brackets or a port.");
    }

    static ErrorDetail invalidNodeId(MemberIdentity member) {
        return Errors.invalid(
                "member.node",
                "invalid node id " + Check.quote(member.getNode()),
                "Use 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or digit.");
    }

    static ErrorDetail memberSpiffeIdMismatch(String spiffeId, MemberIdentity member) {
        return Errors.invalid(
                "spiffeId",
                "the SPIFFE id " + Check.quote(spiffeId) + " does not match the member " + member.getNode(),
                "Omit the SPIFFE id. Its path is always node/" + member.getNode());
    }

    static ErrorDetail memberWithRole(String role) {
        return Errors.invalid(
                "role",
                "a quorum member cannot have the role " + Check.quote(role),
                "Omit the role. Members always have the role " + MemberIdentities.ROLE + ".");
    }

    static ErrorDetail memberWithoutHosts() {
        return Errors.invalid(
                "member.hosts",
                "the member has no hosts",
                "Specify the DNS names and IP addresses that its certificate must be valid for.");
    }

    static ErrorDetail duplicateHost(MemberIdentity member) {
        return Errors.invalid(
                "member.hosts",
                "a host appears more than once in " + String.join(", ", member.getHostsList()),
                "Specify each host only once.");
    }

    static ErrorDetail alreadyMember(String nodeId) {
        return Errors.ofField(
                ErrorCode.ALREADY_EXISTS,
                "member.node",
                nodeId + " is already a member of the quorum",
                "Give the new node an id that has never been used in this quorum.");
    }

    static ErrorDetail memberRemoved(String nodeId) {
        return Errors.ofField(
                ErrorCode.ALREADY_EXISTS,
                "member.node",
                nodeId + " was a member of the quorum and was removed",
                "Node ids cannot be reused. Give the node a new id.");
    }

    static ErrorDetail identityBlocked(String spiffeId) {
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                "spiffeId",
                "the access of " + spiffeId + " was ended",
                "An administrator must grant it a new binding first.");
    }
}
