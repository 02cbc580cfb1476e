package io.meshkit.raft;

import java.security.cert.X509Certificate;
import java.util.Optional;

/** Whether the certificates that other members have presented are still accepted. Thread: any number. */
public interface RevocationCheck {
    /** Grows whenever the answer of {@link #objection} may have changed. Called for every message: a volatile read. */
    long version();

    /** Why the certificate is no longer accepted; empty if it is. */
    Optional<String> objection(X509Certificate shown);

    /** Called for every message. An experiment may block here, or have the message lost. */
    default boolean passes() {
        return true;
    }
}
