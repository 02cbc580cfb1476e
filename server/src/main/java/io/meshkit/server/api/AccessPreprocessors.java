package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.access.TokenText;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutRoleRequest;
import java.security.SecureRandom;

/** The preprocessors of the mutations that control access: they generate tokens, and check roles, bindings and policies. */
public final class AccessPreprocessors {

    private AccessPreprocessors() {}

    public static void addTo(RpcHandlers rpcs, SecureRandom random) {
        rpcs.before(IssueTokenRequest.class, (request, _) -> mintToken(request, random));
        rpcs.before(GrantAccessRequest.class, GrantValidator::validateBinding);
        rpcs.before(PutRoleRequest.class, GrantValidator::validateRole);
        rpcs.before(PutActionPolicyRequest.class, ActionPolicyValidator::validate);
    }

    private static PreprocessedRequest mintToken(IssueTokenRequest request, SecureRandom random) {
        if (!request.getTokenId().isEmpty() || !request.getSecretSha256().isEmpty()) {
            throw RegistryException.invalidField(
                    "tokenId",
                    "the request must not set tokenId or secretSha256",
                    "Omit both fields. The registry generates them.");
        }
        // Rejects names that look like a token's secret, which would otherwise be stored in plain text.
        GrantValidator.requireNoSecret("principal", request.getPrincipal());
        request.getGroupsList().forEach(group -> GrantValidator.requireNoSecret("groups", group));
        TokenText.GeneratedToken token = TokenText.generate(random);
        Message requestWithHash = request.toBuilder()
                .setTokenId(token.id())
                .setSecretSha256(token.sha256())
                .build();
        return new PreprocessedRequest(requestWithHash, response -> {
            IssueTokenResponse tokenResponse = (IssueTokenResponse) response;
            // A retry returns the token of the first attempt, whose secret this node does not have.
            boolean isNewToken = tokenResponse.getToken().getId().equals(token.id())
                    && !tokenResponse.getResult().getDryRun();
            return isNewToken
                    ? tokenResponse.toBuilder().setSecret(token.text()).build()
                    : tokenResponse;
        });
    }
}
