package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.JoinTokenKind.JOIN_TOKEN;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.LogTime;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.records.RecordHandlerWrapper;
import io.meshkit.domain.records.TokenBatches;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ExpectedAttestation;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.IssueJoinTokenResponse;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.RecordMeta;
import org.jspecify.annotations.Nullable;

/**
 * Handles IssueJoinToken. A join token is a secret that a new workload or quorum member exchanges for a certificate.
 * The handler checks the request against the issuing policies, stores the token, and removes some expired ones.
 *
 * <p>The node that received the request has already chosen the token's id and hashed its secret, so the secret never
 * reaches the state machine.
 */
final class IssueJoinTokenHandler extends RecordHandlerWrapper<IssueJoinTokenRequest, JoinToken> {
    static final int SHA256_BYTES = 32;

    IssueJoinTokenHandler() {
        super(RecordHandler.creating(
                JOIN_TOKEN,
                IssueJoinTokenRequest.getDefaultInstance(),
                IssueJoinTokenResponse.getDefaultInstance(),
                request -> JOIN_TOKEN.ref(request.getTokenId()),
                IssueJoinTokenHandler::checkRequest,
                IssueJoinTokenHandler::issue));
    }

    /** Drops the id and secret, which differ in each attempt, so that a retry matches the first attempt. */
    @Override
    public IssueJoinTokenRequest withoutPerAttemptFields(IssueJoinTokenRequest request) {
        return request.toBuilder().clearTokenId().clearSecretSha256().build();
    }

    @Override
    public HandlerReply decide(CommandContext context, IssueJoinTokenRequest request) {
        // Remove some expired tokens. They are retained for a while first, so that a late use gets a precise error. The
        // cutoff ignores a recent forward jump of the clock, which may be wrong.
        ExpiredRecordSweeper.sweep(
                context,
                RowKeys.JOIN_TOKENS_BY_EXPIRY,
                LogTime.timeWithoutRecentJumpMs(context) - DomainLimits.JOIN_TOKEN_KEPT_MS,
                JOIN_TOKEN);
        return wrapped.decide(context, request);
    }

    private static void checkRequest(IssueJoinTokenRequest request, Check check) {
        if (request.hasMember()) {
            MemberIdentities.check(request, check);
        } else {
            SpiffeIds.checkTokenPattern("spiffeId", request.getSpiffeId(), check);
            check.id("role", request.getRole());
        }
        check.optionalId("clusterId", request.getClusterId())
                .optionalId("environment", request.getEnvironment())
                .labels("labels", request.getLabelsMap())
                .that(
                        request.getUsesMax() >= 0 && request.getUsesMax() <= DomainLimits.JOIN_TOKEN_USES_MAX,
                        () -> Errors.outOfRangeOrUnset(
                                "usesMax", request.getUsesMax(), DomainLimits.JOIN_TOKEN_USES_MAX))
                .optionalId("batchId", request.getBatchId())
                .text("description", request.getDescription())
                .id("tokenId", request.getTokenId())
                .secretSha256(request.getSecretSha256());
        if (request.hasTtl()) {
            check.duration(
                    "ttl", request.getTtl(), DomainLimits.JOIN_TOKEN_TTL_MS_MIN, DomainLimits.JOIN_TOKEN_TTL_MS_MAX);
        }
        if (request.hasCertificateLifetimeMax()) {
            check.duration(
                    "certificateLifetimeMax",
                    request.getCertificateLifetimeMax(),
                    DomainLimits.CERTIFICATE_LIFETIME_MS_MIN,
                    DomainLimits.CERTIFICATE_LIFETIME_MS_MAX);
        }
        checkExpectedAttestation(request.getExpected(), check);
    }

    /** Validates what the joining caller will have to present: facts about its host, and optionally a certain key. */
    private static void checkExpectedAttestation(ExpectedAttestation expected, Check check) {
        check.labels("expected.facts", expected.getFactsMap())
                .atMost(DomainLimits.ATTESTED_FACTS_MAX, expected.getFactsCount(), "expected.facts", "entries")
                .that(
                        expected.getPublicKeySha256().isEmpty()
                                || expected.getPublicKeySha256().size() == SHA256_BYTES,
                        () -> Errors.invalid(
                                "expected.publicKeySha256",
                                "the hash of the expected public key has "
                                        + expected.getPublicKeySha256().size() + " bytes, but must have "
                                        + SHA256_BYTES,
                                "Specify the SHA-256 hash of the key's DER-encoded SubjectPublicKeyInfo."));
    }

    private static @Nullable ErrorDetail checkLimits(IssuingLimits limits, IssueJoinTokenRequest request) {
        long ttlMaxMs = limits.maxTokenTtlMs(DomainLimits.JOIN_TOKEN_TTL_MS_MAX);
        if (request.hasTtl() && Times.ms(request.getTtl()) > ttlMaxMs) {
            return limits.limitExceededError(
                    "ttl", Quantities.formatMs(Times.ms(request.getTtl())), Quantities.formatMs(ttlMaxMs));
        }
        long lifetimeMaxMs = limits.maxCertificateLifetimeMs(DomainLimits.CERTIFICATE_LIFETIME_MS_MAX);
        if (request.hasCertificateLifetimeMax() && Times.ms(request.getCertificateLifetimeMax()) > lifetimeMaxMs) {
            return limits.limitExceededError(
                    "certificateLifetimeMax",
                    Quantities.formatMs(Times.ms(request.getCertificateLifetimeMax())),
                    Quantities.formatMs(lifetimeMaxMs));
        }
        int usesMax = limits.maxTokenUses(DomainLimits.JOIN_TOKEN_USES_MAX);
        return request.getUsesMax() <= usesMax
                ? null
                : limits.limitExceededError(
                        "usesMax", Integer.toString(request.getUsesMax()), Integer.toString(usesMax));
    }

    private static Decision<JoinToken> issue(
            CommandContext context, IssueJoinTokenRequest request, @Nullable JoinToken existingToken) {
        if (existingToken != null) {
            return Decision.refuse(Errors.alreadyExists(
                    "join token",
                    existingToken.getId(),
                    existingToken.getMeta().getModRevision(),
                    "Retry the request to generate another token id."));
        }
        if (Revocations.isBatchRevoked(context, request.getBatchId())) {
            return Decision.refuse(Errors.ofField(
                    ErrorCode.PRECONDITION_FAILED,
                    "batchId",
                    "batch " + request.getBatchId() + " was revoked",
                    "Use a new batch id."));
        }
        ErrorDetail error = TokenBatches.checkNotFull(
                context,
                request.getBatchId(),
                JoinTokenKind.byBatchPrefix(request.getBatchId()),
                DomainLimits.JOIN_TOKENS_PER_BATCH_MAX,
                "join tokens");
        String role = request.hasMember() ? MemberIdentities.ROLE : request.getRole();
        IssuingLimits limits = IssuingLimits.forIdentity(
                context, request.getSpiffeId(), role, request.getClusterId(), request.getEnvironment());
        if (error == null && request.hasMember()) {
            error = MemberIdentities.checkNodeIdUnused(context, request.getMember());
        }
        if (error == null) {
            error = limits.checkPolicyMatches();
        }
        if (error == null) {
            error = checkLimits(limits, request);
        }
        if (error != null) {
            return Decision.refuse(error);
        }
        // Without a requested value, use the default, lowered to the policies' limit.
        long ttlMs = request.hasTtl()
                ? Times.ms(request.getTtl())
                : limits.maxTokenTtlMs(DomainLimits.JOIN_TOKEN_TTL_MS_DEFAULT);
        long lifetimeMs = request.hasCertificateLifetimeMax()
                ? Times.ms(request.getCertificateLifetimeMax())
                : limits.maxCertificateLifetimeMs(
                        request.hasMember()
                                ? DomainLimits.MEMBER_CERTIFICATE_LIFETIME_MS_DEFAULT
                                : DomainLimits.CERTIFICATE_LIFETIME_MS_DEFAULT);
        JoinTokenKind.putSecretHash(context, request.getTokenId(), request.getSecretSha256());
        JoinToken.Builder builder = JoinToken.newBuilder()
                .setId(request.getTokenId())
                .setMeta(RecordMeta.newBuilder().putAllLabels(request.getLabelsMap()))
                .setSpiffeId(request.getSpiffeId())
                .setRole(role)
                .setClusterId(request.getClusterId())
                .setEnvironment(request.getEnvironment())
                .setUsesMax(Math.max(1, request.getUsesMax()))
                .setBatchId(request.getBatchId())
                .setExpiresAt(Times.timestamp(context.timeMs() + ttlMs))
                .setCertificateLifetimeMax(Times.duration(lifetimeMs))
                .setDescription(request.getDescription());
        if (!request.getExpected().equals(ExpectedAttestation.getDefaultInstance())) {
            builder.setExpected(request.getExpected());
        }
        if (request.hasMember()) {
            builder.setMember(request.getMember());
        }
        return Decision.put(builder.build());
    }
}
