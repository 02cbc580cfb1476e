package io.meshkit.domain.access;

import static io.meshkit.domain.access.TokenKind.TOKEN;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MakeTokenRenewableRequest;
import io.meshkit.v1.RevokeTokenRequest;
import io.meshkit.v1.TokenMutationResponse;
import java.time.Instant;
import java.util.List;

/**
 * The handlers of the mutations that issue, renew and revoke the registry's own bearer tokens. Revoking the last
 * administrator's token is rejected unless the request sets {@code force}.
 */
public final class TokenHandlers {
    private TokenHandlers() {}

    public static List<CommandHandler<?>> all() {
        RecordHandler<RevokeTokenRequest, AccessToken> revoke = RecordHandler.changing(
                TOKEN,
                RevokeTokenRequest.getDefaultInstance(),
                TokenMutationResponse.getDefaultInstance(),
                request -> TOKEN.ref(request.getId()),
                (request, check) -> check.id("id", request.getId()),
                TokenHandlers::revoke);
        return List.of(
                new IssueTokenHandler(),
                new RenewTokenHandler(),
                RecordHandler.changing(
                        TOKEN,
                        MakeTokenRenewableRequest.getDefaultInstance(),
                        TokenMutationResponse.getDefaultInstance(),
                        request -> TOKEN.ref(request.getId()),
                        TokenHandlers::validateMakeRenewable,
                        TokenHandlers::makeRenewable),
                revoke,
                new RevokeTokenBatchHandler(revoke));
    }

    private static void validateMakeRenewable(MakeTokenRenewableRequest request, Check check) {
        check.id("id", request.getId());
        if (request.hasRenewalPeriod()) {
            check.duration(
                    "renewalPeriod",
                    request.getRenewalPeriod(),
                    DomainLimits.TOKEN_TTL_MS_MIN,
                    DomainLimits.TOKEN_TTL_MS_MAX);
        }
    }

    private static Decision<AccessToken> makeRenewable(
            CommandContext context, MakeTokenRenewableRequest request, AccessToken storedToken) {
        if (!storedToken.hasExpiresAt()) {
            return Decision.refuse(Errors.precondition(
                    "token " + storedToken.getId() + " does not expire", "Keep using the token. It needs no renewal."));
        }
        if (Times.unixMs(storedToken.getExpiresAt()) <= context.timeMs()) {
            return Decision.refuse(Errors.precondition(
                    "token " + storedToken.getId() + " has expired; it was valid until "
                            + Instant.ofEpochMilli(Times.unixMs(storedToken.getExpiresAt())),
                    "Issue a new token."));
        }
        long periodMs =
                request.hasRenewalPeriod() ? Times.ms(request.getRenewalPeriod()) : TokenKind.lifetimeMs(storedToken);
        if (storedToken.hasRenewalPeriod()) {
            // The period cannot be changed. Replication keeps the longest period that any region has for a token, so it
            // would undo a reduction.
            return periodMs == Times.ms(storedToken.getRenewalPeriod())
                    ? Decision.put(storedToken)
                    : Decision.refuse(Errors.precondition(
                            "token " + storedToken.getId()
                                    + " is already renewable, and its renewal period cannot be changed",
                            "Issue a new token with the period that you need."));
        }
        // Making a token renewable is as sensitive as issuing one, so the approval policies of IssueToken apply.
        context.applyPoliciesOf("IssueToken");
        return Decision.put(storedToken.toBuilder()
                .setRenewalPeriod(Times.duration(periodMs))
                .build());
    }

    private static Decision<AccessToken> revoke(
            CommandContext context, RevokeTokenRequest request, AccessToken storedToken) {
        ErrorDetail lockout = EarlierLockoutCheck.applies(context, request.getForce())
                ? EarlierLockoutCheck.checkTokenRevocation(context, storedToken)
                : null;
        return lockout == null ? Decision.remove() : Decision.refuse(lockout);
    }
}
