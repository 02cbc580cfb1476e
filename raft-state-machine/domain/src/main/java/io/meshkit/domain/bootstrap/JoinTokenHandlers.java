package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.JoinTokenKind.JOIN_TOKEN;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.JoinTokenMutationResponse;
import io.meshkit.v1.RevokeJoinTokenRequest;
import java.util.List;

/**
 * The handlers of the mutations that issue and revoke join tokens, the secrets that a new workload or quorum member
 * exchanges for a certificate.
 */
public final class JoinTokenHandlers {
    private JoinTokenHandlers() {}

    public static List<CommandHandler<?>> all() {
        // Changes an existing token. The lambdas locate the record, validate the request and compute the new record.
        RecordHandler<RevokeJoinTokenRequest, JoinToken> revoke = RecordHandler.changing(
                JOIN_TOKEN,
                RevokeJoinTokenRequest.getDefaultInstance(),
                JoinTokenMutationResponse.getDefaultInstance(),
                request -> JOIN_TOKEN.ref(request.getId()),
                (request, check) -> check.id("id", request.getId()),
                (context, request, current) -> Decision.put(markRevoked(context, current)));
        return List.of(new IssueJoinTokenHandler(), revoke, new RevokeJoinTokenBatchHandler(revoke));
    }

    /**
     * Returns the token marked as revoked. It is kept until it expires, so that an attempt to use it gets the error
     * "revoked".
     */
    static JoinToken markRevoked(CommandContext context, JoinToken token) {
        return token.hasRevokedAt()
                ? token
                : token.toBuilder().setRevokedAt(context.time()).build();
    }
}
