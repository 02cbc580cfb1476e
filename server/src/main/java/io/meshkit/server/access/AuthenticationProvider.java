package io.meshkit.server.access;

import io.meshkit.domain.kernel.Caller;
import java.util.Optional;

/**
 * One way of finding out who a caller is. Providers are asked in order, until one recognizes the kind of credential.
 *
 * <p>They say who a caller is, never what it may do: that is up to the bindings. A new provider is added where the node
 * is put together; there is no discovery. Thread: any number, during every call: must not block.
 */
public interface AuthenticationProvider {
    /** The credential is of this provider's kind but not valid. */
    final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;
        private final String hint;

        /** @param message for the caller: never the credential itself */
        public RefusedException(String message) {
            this(message, "check the credential; credentials of another quorum are not valid here");
        }

        /**
         * @param message for the caller: never the credential itself
         * @param hint    what to do about it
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
     * @return empty if nothing of this provider's kind was shown
     * @throws RefusedException if it was, and is not valid
     */
    Optional<Caller> authenticate(Presented presented) throws RefusedException;
}
