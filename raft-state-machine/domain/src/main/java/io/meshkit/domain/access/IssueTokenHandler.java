package io.meshkit.domain.access;

import static io.meshkit.domain.access.AccessEndKind.ACCESS_END;
import static io.meshkit.domain.access.TokenKind.TOKEN;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.records.RecordHandlerWrapper;
import io.meshkit.domain.records.TokenBatches;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Handles IssueToken, which creates the record of a bearer token. The node that received the request has already chosen
 * the token's id and hashed its secret, so the secret never reaches the state machine.
 */
final class IssueTokenHandler extends RecordHandlerWrapper<IssueTokenRequest, AccessToken> {
    IssueTokenHandler() {
        super(RecordHandler.creating(
                TOKEN,
                IssueTokenRequest.getDefaultInstance(),
                IssueTokenResponse.getDefaultInstance(),
                request -> TOKEN.ref(request.getTokenId()),
                IssueTokenHandler::checkRequest,
                IssueTokenHandler::issue));
    }

    /** Drops the id and secret, which differ in each attempt, so that a retry matches the first attempt. */
    @Override
    public IssueTokenRequest withoutPerAttemptFields(IssueTokenRequest request) {
        return request.toBuilder().clearTokenId().clearSecretSha256().build();
    }

    @Override
    public HandlerReply decide(CommandContext context, IssueTokenRequest request) {
        return wrapped.decide(context, request);
    }

    private static void checkRequest(IssueTokenRequest request, Check check) {
        AccessChecks.checkPrincipal("principal", request.getPrincipal(), check);
        AccessChecks.checkGroups("groups", request.getGroupsList(), check);
        if (request.hasTtl()) {
            check.duration("ttl", request.getTtl(), DomainLimits.TOKEN_TTL_MS_MIN, DomainLimits.TOKEN_TTL_MS_MAX);
        }
        check.optionalId("batchId", request.getBatchId())
                .knownOrUnset("scopeMax", request.getScopeMax())
                .text("description", request.getDescription())
                .id("tokenId", request.getTokenId())
                .secretSha256(request.getSecretSha256());
    }

    private static Decision<AccessToken> issue(
            CommandContext context, IssueTokenRequest request, @Nullable AccessToken existingToken) {
        if (existingToken != null) {
            return Decision.refuse(Errors.alreadyExists(
                    "token",
                    existingToken.getId(),
                    existingToken.getMeta().getModRevision(),
                    "Retry the request to generate another token id."));
        }
        // Tokens that share a batch id can be revoked together, so the size of a batch is limited.
        ErrorDetail batchFullError = TokenBatches.checkNotFull(
                context,
                request.getBatchId(),
                TokenKind.byBatchPrefix(request.getBatchId()),
                DomainLimits.TOKENS_PER_BATCH_MAX,
                "tokens");
        if (batchFullError != null) {
            return Decision.refuse(batchFullError);
        }
        context.addBase(ACCESS_END.ref(request.getPrincipal()));
        long ttlMs = request.hasTtl() ? Times.ms(request.getTtl()) : DomainLimits.TOKEN_TTL_MS_DEFAULT;
        TokenKind.putSecretHash(context, request.getTokenId(), request.getSecretSha256());
        AccessToken.Builder token = AccessToken.newBuilder();
        if (request.getRenewable()) {
            token.setRenewalPeriod(Times.duration(ttlMs));
        }
        return Decision.put(token.setId(request.getTokenId())
                .setPrincipal(request.getPrincipal())
                .setIssuedAfterEnd(ACCESS_END.revisionOf(context.view(), request.getPrincipal()))
                .addAllGroups(new TreeSet<>(request.getGroupsList()))
                .setExpiresAt(Times.timestamp(context.timeMs() + ttlMs))
                .setBatchId(request.getBatchId())
                .setScopeMax(request.getScopeMax())
                .setDescription(request.getDescription())
                .build());
    }
}
