package io.meshkit.server.rpc;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.server.access.Principal;
import io.meshkit.server.access.TokenText;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import java.security.SecureRandom;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Preprocesses a mutation on the receiving node, before it enters the Raft log. This step does what the deterministic
 * state machine cannot. It generates random values and secrets, of which the log may hold only hashes. It also runs
 * checks that differ between releases, and would make the replicas diverge if the state machine ran them. This class
 * handles access tokens itself, and delegates other RPCs to their {@link Preprocessor}. Thread-safe.
 */
public final class RequestPreprocessors {
    private final SecureRandom random;
    private final Map<String, Preprocessor> preprocessors;

    /** Preprocesses the requests of one RPC. */
    @FunctionalInterface
    public interface Preprocessor {
        /**
         * Returns the request as it should enter the log.
         *
         * @throws RegistryException if the request is rejected
         */
        PreprocessedRequest preprocess(Message request, Principal principal);
    }

    /** @param preprocessors the preprocessors of other RPCs, by the full name of the request message */
    public RequestPreprocessors(SecureRandom random, Map<String, Preprocessor> preprocessors) {
        this.random = random;
        this.preprocessors = Map.copyOf(GrantValidator.addValidators(preprocessors));
    }

    /**
     * A preprocessed request.
     *
     * @param request the form that enters the log
     * @param completion adds to the response what only the caller may see, such as a secret
     */
    public record PreprocessedRequest(Message request, UnaryOperator<Message> completion) {
        private static final UnaryOperator<Message> NO_COMPLETION = response -> response;

        boolean needsCompletion() {
            return !completion.equals(NO_COMPLETION);
        }

        Message complete(Message response) {
            return completion.apply(response);
        }
    }

    /**
     * Preprocesses the request.
     *
     * @throws RegistryException INVALID_REQUEST if the caller has set values that only the registry may set
     */
    PreprocessedRequest preprocess(Message request, Principal principal) {
        if (request instanceof IssueTokenRequest issue) {
            return mintToken(issue);
        }
        Preprocessor preprocessor =
                preprocessors.get(request.getDescriptorForType().getFullName());
        return preprocessor == null
                ? new PreprocessedRequest(request, PreprocessedRequest.NO_COMPLETION)
                : preprocessor.preprocess(request, principal);
    }

    private PreprocessedRequest mintToken(IssueTokenRequest request) {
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
