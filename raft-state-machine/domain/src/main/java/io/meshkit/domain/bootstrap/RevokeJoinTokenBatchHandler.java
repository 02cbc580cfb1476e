package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.JoinTokenKind.JOIN_TOKEN;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordHandler.Step;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Check;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.RevokeJoinTokenBatchRequest;
import io.meshkit.v1.RevokeJoinTokenBatchResponse;
import io.meshkit.v1.RevokeJoinTokenRequest;

/**
 * Handles RevokeJoinTokenBatch, which revokes in one revision all join tokens (secrets that are exchanged for a
 * certificate) that were issued with the same batch id. Certificates obtained with those tokens stay valid, but can no
 * longer be renewed. A batch without tokens is not an error.
 */
final class RevokeJoinTokenBatchHandler extends AbstractCommandHandler<RevokeJoinTokenBatchRequest> {
    private final RecordHandler<RevokeJoinTokenRequest, JoinToken> revokeToken;

    RevokeJoinTokenBatchHandler(RecordHandler<RevokeJoinTokenRequest, JoinToken> revokeToken) {
        super(RevokeJoinTokenBatchRequest.getDefaultInstance(), RevokeJoinTokenBatchResponse.getDefaultInstance());
        this.revokeToken = revokeToken;
    }

    @Override
    public void check(RevokeJoinTokenBatchRequest request, Check check) {
        check.id("batchId", request.getBatchId());
    }

    @Override
    public HandlerReply decide(CommandContext context, RevokeJoinTokenBatchRequest request) {
        long revokedCount = 0;
        for (String id : IndexScans.names(context.view(), JoinTokenKind.byBatchPrefix(request.getBatchId()))) {
            JoinToken token = JOIN_TOKEN.get(context.view(), JOIN_TOKEN.ref(id));
            if (token == null || token.hasRevokedAt()) {
                continue;
            }
            Step result = revokeToken.applyOperation(
                    context, RevokeJoinTokenRequest.newBuilder().setId(id).build());
            if (result instanceof Step.Refused(ErrorDetail error)) {
                return new HandlerReply.Rejected(error);
            }
            revokedCount++;
        }
        if (revokedCount > 0 && !Revocations.isBatchRevoked(context, request.getBatchId())) {
            context.create(
                    REVOCATION.refForBatch(request.getBatchId()),
                    Revocations.newBatchRevocation(context, request.getBatchId())
                            .setRenewalOnly(true)
                            .build());
        }
        // The response has no etag, as it is about no single record. The revision is reported if nothing changed.
        return HandlerReply.Accepted.atCurrentRevision(
                RevokeJoinTokenBatchResponse.newBuilder().setRevoked(revokedCount), context);
    }
}
