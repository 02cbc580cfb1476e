package io.meshkit.server.security.access;

import io.meshkit.domain.rpc.Caller;
import java.util.Optional;

/**
 * Authenticates one kind of credential, such as a bearer token or a client certificate. The {@link Authenticator} tries
 * its providers in order until one recognizes the credential.
 *
 * <p>A provider only identifies the caller; permissions come from role bindings. Providers are registered explicitly at
 * start-up. They are called for every request, so they must be thread-safe and must not block.
 */
public interface AuthenticationProvider {
    /** The credential is of this provider's kind but not valid. */
    final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;
        private final String hint;

        /**
         * @param message the text shown to the caller, which must not contain the credential
         * @param hint advice on how to fix the problem
         */
        public RefusedException(String message, String hint) {
            super(message);
            this.hint = hint;
        }

        public String hint() {
            return hint;
        }
    }

    /**
     * Returns the caller, or empty if no credential of this provider's kind was presented.
     *
     * @throws RefusedException if one was presented and is invalid
     */
    Optional<Caller> authenticate(PresentedCredentials credentials) throws RefusedException;
}
