package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.JoinTokenKind.JOIN_TOKEN;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ExpectedAttestation;
import io.meshkit.v1.JoinRequest;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.WorkloadCertificate;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Handles Join, in which a new workload or quorum member exchanges a join token for a certificate. It checks the token,
 * the facts that the caller attests about its host and the issuing policies, counts the use of the token, and records
 * the new certificate.
 *
 * <p>The token is the caller's credential. The node that received the request has already verified its secret and the
 * caller's possession of the private key.
 */
public final class JoinHandler extends AbstractCommandHandler<JoinRequest> {
    public JoinHandler() {
        super(JoinRequest.getDefaultInstance(), JoinResponse.getDefaultInstance());
    }

    /** Drops the serial number, which differs in each attempt, so that a retry matches the first attempt. */
    @Override
    public JoinRequest withoutPerAttemptFields(JoinRequest request) {
        return request.toBuilder().clearSerial().build();
    }

    @Override
    public void check(JoinRequest request, Check check) {
        Certificates.checkGeneratedFields(request.getSerial(), request.getPublicKeySha256(), check);
        if (!request.getSpiffeId().isEmpty() && !SpiffeIds.isInMemberPath(request.getSpiffeId())) {
            SpiffeIds.checkTokenPattern("spiffeId", request.getSpiffeId(), check);
        }
        if (request.hasLifetime()) {
            CertificateLifetime.check(request.getLifetime(), check);
        }
        check.labels("attestation.facts", request.getAttestedMap())
                .atMost(DomainLimits.ATTESTED_FACTS_MAX, request.getAttestedCount(), "attestation.facts", "entries");
    }

    @Override
    public HandlerReply decide(CommandContext context, JoinRequest request) {
        if (!context.caller().credential().getMethod().equals(Caller.JOIN_METHOD)) {
            return new HandlerReply.Rejected(Errors.of(
                    ErrorCode.FORBIDDEN,
                    context.principal() + " did not authenticate with a join token",
                    "Send the header 'authorization: Bearer JOIN_TOKEN'. To create a token, run: omnirelay mesh"
                            + " bootstrap issue-token --role ROLE"));
        }
        String tokenId = context.caller().credential().getId();
        JoinToken token = JOIN_TOKEN.get(context.view(), JOIN_TOKEN.ref(tokenId));
        if (token == null) {
            // A token's record is deleted a day after it expires.
            return new HandlerReply.Rejected(
                    invalidToken(tokenId, "does not exist; tokens are deleted a day after they expire"));
        }
        String invalidReason = invalidReason(token, context.timeMs());
        if (invalidReason != null) {
            return new HandlerReply.Rejected(invalidToken(tokenId, invalidReason));
        }
        if (token.hasMember() && !SpiffeIds.isInMemberPath(request.getSpiffeId())) {
            // A member's token needs a member's SPIFFE id. For any other id, the receiving node would sign the
            // certificate with the workload CA.
            return new HandlerReply.Rejected(Errors.ofField(
                    ErrorCode.FORBIDDEN,
                    "spiffeId",
                    "join token " + token.getId() + " is for the quorum member "
                            + token.getMember().getNode() + ", not for a workload",
                    "On that member's host, run: omnirelay quorum join NODE --server HOST:PORT --token-file FILE"));
        }
        Optional<String> spiffeId = SpiffeIds.resolve(token.getSpiffeId(), request.getSpiffeId());
        if (spiffeId.isEmpty()) {
            return new HandlerReply.Rejected(Errors.ofField(
                    ErrorCode.FORBIDDEN,
                    "spiffeId",
                    "join token " + token.getId() + " is for " + token.getSpiffeId() + ", not for "
                            + Check.quote(request.getSpiffeId()),
                    SpiffeIds.isPattern(token.getSpiffeId())
                            ? "Specify a SPIFFE id with one path segment in place of the *."
                            : "Omit the SPIFFE id, or specify the one that the token is for."));
        }
        if (context.authority().isBlocked(context.view(), spiffeId.get())) {
            return new HandlerReply.Rejected(Errors.ofField(
                    ErrorCode.FORBIDDEN,
                    "spiffeId",
                    "the access of " + spiffeId.get() + " was ended",
                    "An administrator must unblock it first, with: omnirelay mesh access unblock PRINCIPAL"));
        }
        // Combines the requested lifetime with the limits of the token and of the issuing policies.
        CertificateLifetime lifetime = new CertificateLifetime(
                request.hasLifetime() ? request.getLifetime() : null,
                Times.ms(token.getCertificateLifetimeMax()),
                "the join token allows",
                IssuingLimits.forIdentity(
                        context, spiffeId.get(), token.getRole(), token.getClusterId(), token.getEnvironment()));
        ErrorDetail error = checkAttestation(token.getExpected(), request);
        if (error == null) {
            error = lifetime.checkAllowed();
        }
        if (error == null) {
            error = Certificates.checkIssuable(context, request.getSerial(), spiffeId.get());
        }
        if (error == null && token.hasMember()) {
            error = MemberIdentities.checkNodeIdUnused(context, token.getMember());
        }
        if (error == null && (token.hasMember() || SpiffeIds.isPattern(token.getSpiffeId()))) {
            error = checkIdUnused(context, token, spiffeId.get());
        }
        return error == null
                ? join(context, request, token, spiffeId.get(), lifetime)
                : new HandlerReply.Rejected(error);
    }

    /** Returns why the token is invalid, or null. */
    private static @Nullable String invalidReason(JoinToken token, long nowMs) {
        if (token.hasRevokedAt()) {
            return "was revoked";
        }
        if (Times.unixMs(token.getExpiresAt()) <= nowMs) {
            return "has expired";
        }
        return token.getUses() < token.getUsesMax()
                ? null
                : "has been used up: " + token.getUses() + " of " + token.getUsesMax() + " uses";
    }

    private static @Nullable ErrorDetail checkAttestation(ExpectedAttestation expected, JoinRequest request) {
        if (!expected.getPublicKeySha256().isEmpty()
                && !expected.getPublicKeySha256().equals(request.getPublicKeySha256())) {
            return Errors.ofField(
                    ErrorCode.FORBIDDEN,
                    "certificateRequest",
                    "the join token is bound to another key",
                    "Use the private key that the token was issued for, or request a new token.");
        }
        for (Map.Entry<String, String> fact : expected.getFactsMap().entrySet()) {
            if (!fact.getValue().equals(request.getAttestedMap().get(fact.getKey()))) {
                return Errors.ofField(
                        ErrorCode.FORBIDDEN,
                        "attestation.facts",
                        "the attested value of " + fact.getKey()
                                + " is missing or differs from the one that the join token requires",
                        "Attest the required value (in the CLI, with --fact " + fact.getKey()
                                + "=VALUE), join from the host that the token was issued for, or request a new token.");
            }
        }
        return null;
    }

    /**
     * Returns an error if the SPIFFE id already has a valid certificate. This stops a workload with a wildcard token
     * from taking another's id, and two hosts from joining as the same member.
     */
    private static @Nullable ErrorDetail checkIdUnused(CommandContext context, JoinToken token, String spiffeId) {
        return Certificates.validCertificates(context, spiffeId).isEmpty() ? null : identityInUse(spiffeId, token);
    }

    private static HandlerReply join(
            CommandContext context,
            JoinRequest request,
            JoinToken token,
            String spiffeId,
            CertificateLifetime lifetime) {
        context.change(
                JOIN_TOKEN.ref(token.getId()),
                token,
                token.toBuilder().setUses(token.getUses() + 1).build());
        long lifetimeMs = lifetime.effectiveMs(Times.ms(token.getCertificateLifetimeMax()));
        WorkloadCertificate certificate = WorkloadCertificate.newBuilder()
                .setSerial(request.getSerial())
                .setMeta(RecordMeta.newBuilder().putAllLabels(token.getMeta().getLabelsMap()))
                .setSpiffeId(spiffeId)
                .setRole(token.getRole())
                .setClusterId(token.getClusterId())
                .setEnvironment(token.getEnvironment())
                .setTokenId(token.getId())
                .setBatchId(token.getBatchId())
                .setPublicKeySha256(request.getPublicKeySha256())
                .setIssuedAt(context.time())
                .setExpiresAt(Certificates.expiryTimestamp(context.timeMs() + lifetimeMs))
                .putAllFacts(request.getAttestedMap())
                .setLifetimeMax(token.getCertificateLifetimeMax())
                .build();
        return Certificates.issue(
                context,
                token.hasMember()
                        ? certificate.toBuilder().setMember(token.getMember()).build()
                        : certificate);
    }

    private static ErrorDetail invalidToken(String tokenId, String reason) {
        return Errors.of(
                ErrorCode.UNAUTHENTICATED, "join token " + tokenId + " " + reason, "Request a new join token.");
    }

    private static ErrorDetail identityInUse(String spiffeId, JoinToken token) {
        return Errors.ofField(
                ErrorCode.ALREADY_EXISTS,
                "spiffeId",
                spiffeId + " already has a valid certificate",
                token.hasMember()
                        ? "If no other host runs that member, revoke the certificate first: omnirelay mesh bootstrap"
                                + " revoke-certificate --spiffe-id node/"
                                + token.getMember().getNode()
                        : "Choose another SPIFFE id. To reuse this one, revoke its certificates, or request a join"
                                + " token for exactly this id.");
    }
}
