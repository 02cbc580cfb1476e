package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.policies.ApplicationCalls;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.access.TokenText;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutRoleRequest;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** The preprocessors of the mutations that control access: they generate tokens, and check roles, bindings and policies. */
public final class AccessPreprocessors {

    private AccessPreprocessors() {}

    /**
     * @param issuerPrefixes supplies the prefixes of the names from this node's issuers of JWTs
     * @param featureLevel supplies the quorum's level. Below that of a check, the request cannot carry its override.
     */
    public static void addTo(
            RpcHandlers rpcs, SecureRandom random, Supplier<List<String>> issuerPrefixes, IntSupplier featureLevel) {
        IssuerPrefixes prefixes = new IssuerPrefixes(issuerPrefixes);
        BooleanSupplier hasGuards = () -> featureLevel.getAsInt() >= FeatureLevel.ACCESS_GUARDS;
        rpcs.before(IssueTokenRequest.class, (request, _) -> mintToken(request, random));
        rpcs.before(PutRoleRequest.class, GrantValidator::validateRole);
        rpcs.before(GrantAccessRequest.class, (request, _) -> {
            GrantValidator.validateBinding(request);
            Binding binding = request.getBinding();
            if (!request.getAllowUnknownSubject() && !binding.getBlocked()) {
                prefixes.requireKnown(binding.hasGroup() ? binding.getGroup() : binding.getPrincipal());
            }
            return new PreprocessedRequest(
                    hasGuards.getAsBoolean()
                            ? request
                            : request.toBuilder().clearAllowUnknownSubject().build());
        });
        rpcs.before(PutActionPolicyRequest.class, (request, _) -> {
            ActionPolicyValidator.validate(request);
            if (!request.getAllowUnknownSubject()) {
                request.getActionPolicy().getApproversList().forEach(prefixes::requireKnown);
            }
            return new PreprocessedRequest(hasGuards.getAsBoolean() ? request : withoutOverrides(request));
        });
    }

    /** Until the upgrade is finalized, this node checks what it can, because the state machine does not. */
    private static PutActionPolicyRequest withoutOverrides(PutActionPolicyRequest request) {
        ErrorDetail refusal = ApplicationCalls.checkNotCovered(request.getActionPolicy(), null);
        if (refusal != null && !request.getAllowLockout()) {
            throw new RegistryException(refusal);
        }
        return request.toBuilder()
                .clearAllowLockout()
                .clearAllowUnknownSubject()
                .build();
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
