package io.meshkit.domain.access;

import static io.meshkit.domain.access.TokenKind.TOKEN;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.RenewTokenRequest;
import io.meshkit.v1.TokenMutationResponse;
import java.util.Objects;

/**
 * Handles RenewToken, which extends the expiry of the caller's own bearer token by its renewal period. An expired or
 * revoked token has already been rejected before the handler runs. A renewal within a quarter of the period after the
 * previous one succeeds but changes nothing.
 */
final class RenewTokenHandler extends AbstractCommandHandler<RenewTokenRequest> {
    /** Limits how often a token record is rewritten, because every change clears the permission cache of each node. */
    private static final int RENEWALS_PER_PERIOD_MAX = 4;

    RenewTokenHandler() {
        super(RenewTokenRequest.getDefaultInstance(), TokenMutationResponse.getDefaultInstance());
    }

    @Override
    public void check(RenewTokenRequest request, Check check) {}

    @Override
    public HandlerReply decide(CommandContext context, RenewTokenRequest request) {
        AccessToken token = AccessResolver.token(context.view(), context.caller());
        if (token == null) {
            return new HandlerReply.Rejected(Errors.precondition(
                    "the caller's credential is not a token that the registry has issued",
                    "Renew a JWT at its issuer. To renew a workload certificate, run: omnirelay mesh bootstrap"
                            + " renew DIR"));
        }
        if (!token.hasRenewalPeriod()) {
            return new HandlerReply.Rejected(Errors.precondition(
                    "the caller's token is not renewable",
                    "Have an administrator run: omnirelay mesh access tokens make-renewable ID"));
        }
        long periodMs = Times.ms(token.getRenewalPeriod());
        long expiresAtMs = context.timeMs() + periodMs;
        // Write only if this extends the expiry by at least a quarter of the period.
        if (expiresAtMs - Times.unixMs(token.getExpiresAt()) >= periodMs / RENEWALS_PER_PERIOD_MAX) {
            AccessToken renewedToken =
                    token.toBuilder().setExpiresAt(Times.timestamp(expiresAtMs)).build();
            // Bypass the policies that require a second person's approval. They were enforced when the token was made
            // renewable, and the token could expire while a renewal waited for approval.
            context.runUnchecked(() -> context.change(TOKEN.refOf(token), token, renewedToken));
        }
        AccessToken storedToken = Objects.requireNonNull(TOKEN.get(context.view(), TOKEN.refOf(token)));
        // The response has no etag. The token's revision is reported if nothing changed.
        return new HandlerReply.Accepted(
                TokenMutationResponse.newBuilder().setToken(storedToken),
                HandlerReply.NO_ETAG,
                storedToken.getMeta().getModRevision());
    }
}
