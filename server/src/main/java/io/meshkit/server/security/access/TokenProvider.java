package io.meshkit.server.security.access;

import io.meshkit.domain.rpc.Caller;
import io.meshkit.server.security.access.AuthenticationProvider.RefusedException;
import io.meshkit.v1.Credential;
import java.util.Optional;

/**
 * Authenticates the bearer tokens that the registry has issued, by looking up the token's id and comparing the hash of
 * its text. It rejects every other {@code Authorization} header, so it must come after the providers of other kinds of
 * bearer token.
 */
public final class TokenProvider implements AuthenticationProvider {
    static final String TOKEN_HINT = "Check that the token is complete, and that this quorum issued it."
            + " If it has expired or was revoked, request a new one from an administrator.";

    private final AccessState access;
    private final TokenUses uses;

    /** @param uses is notified of each use of a valid token */
    public TokenProvider(AccessState access, TokenUses uses) {
        this.access = access;
        this.uses = uses;
    }

    @Override
    public Optional<Caller> authenticate(PresentedCredentials credentials) throws RefusedException {
        if (credentials.authorization() == null) {
            return Optional.empty();
        }
        String text = credentials.bearer().orElse("");
        String id = TokenText.idOf(text);
        AccessState.Token token = access.token(id)
                .filter(storedToken -> TokenText.matches(text, storedToken.sha256()))
                .orElseThrow(() -> new RefusedException("the bearer token is not valid", TOKEN_HINT));
        uses.recordUse(id);
        return Optional.of(new Caller(
                token.principal(),
                Credential.newBuilder().setMethod(Caller.TOKEN_METHOD).setId(id).build()));
    }
}
