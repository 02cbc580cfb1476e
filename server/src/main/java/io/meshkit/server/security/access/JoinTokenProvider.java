package io.meshkit.server.security.access;

import io.meshkit.domain.rpc.Caller;
import io.meshkit.server.security.access.AuthenticationProvider.RefusedException;
import io.meshkit.v1.Credential;
import java.util.Optional;

/**
 * Authenticates join tokens, the secrets that a new workload or member exchanges for a certificate. Only the secret is
 * compared here. Whether the token may still be used is decided when the join is applied, so that a retry gets the
 * outcome of the first attempt.
 */
public final class JoinTokenProvider implements AuthenticationProvider {
    private final AccessState access;

    public JoinTokenProvider(AccessState access) {
        this.access = access;
    }

    @Override
    public Optional<Caller> authenticate(PresentedCredentials credentials) throws RefusedException {
        String text = credentials.bearer().orElse("");
        if (!JoinTokenText.isJoinToken(text)) {
            return Optional.empty();
        }
        String id = JoinTokenText.idOf(text)
                .filter(tokenId -> access.joinSecret(tokenId)
                        .filter(sha256 -> TokenText.matches(text, sha256))
                        .isPresent())
                .orElseThrow(() -> new RefusedException("the join token is not valid", TokenProvider.TOKEN_HINT));
        return Optional.of(new Caller(
                Caller.JOIN_METHOD + "/" + id,
                Credential.newBuilder().setMethod(Caller.JOIN_METHOD).setId(id).build()));
    }
}
