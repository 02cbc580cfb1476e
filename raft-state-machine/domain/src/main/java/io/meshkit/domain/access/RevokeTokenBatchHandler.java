package io.meshkit.domain.access;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordHandler.Step;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Check;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RevokeTokenBatchRequest;
import io.meshkit.v1.RevokeTokenBatchResponse;
import io.meshkit.v1.RevokeTokenRequest;

/**
 * Handles RevokeTokenBatch, which revokes in one revision all bearer tokens that were issued with the same batch id. A
 * batch without tokens is not an error.
 */
final class RevokeTokenBatchHandler extends AbstractCommandHandler<RevokeTokenBatchRequest> {
    private final RecordHandler<RevokeTokenRequest, AccessToken> revokeToken;

    RevokeTokenBatchHandler(RecordHandler<RevokeTokenRequest, AccessToken> revokeToken) {
        super(RevokeTokenBatchRequest.getDefaultInstance(), RevokeTokenBatchResponse.getDefaultInstance());
        this.revokeToken = revokeToken;
    }

    @Override
    public void check(RevokeTokenBatchRequest request, Check check) {
        check.id("batchId", request.getBatchId());
    }

    @Override
    public HandlerReply decide(CommandContext context, RevokeTokenBatchRequest request) {
        long revokedCount = 0;
        for (String id : IndexScans.names(context.view(), TokenKind.byBatchPrefix(request.getBatchId()))) {
            Step result = revokeToken.applyOperation(
                    context,
                    RevokeTokenRequest.newBuilder()
                            .setId(id)
                            .setForce(request.getForce())
                            .build());
            if (result instanceof Step.Refused(ErrorDetail error)) {
                return new HandlerReply.Rejected(error);
            }
            revokedCount++;
        }
        return HandlerReply.Accepted.atCurrentRevision(
                RevokeTokenBatchResponse.newBuilder().setRevoked(revokedCount), context);
    }
}
