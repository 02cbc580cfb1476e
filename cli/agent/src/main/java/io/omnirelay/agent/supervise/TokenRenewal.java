package io.omnirelay.agent.supervise;

import io.meshkit.client.CredentialMonitor;
import io.meshkit.client.MeshKitClient;
import java.time.Duration;

/**
 * Renews the client's token, if that is due, while a command runs. Commands that run on a schedule need this, because
 * they may always end before the client's own first check.
 */
public final class TokenRenewal implements AutoCloseable {
    private final CredentialMonitor credential;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();

    /** Starts the renewal in the background. */
    public TokenRenewal(MeshKitClient client) {
        credential = client.credential();
        timeout = client.settings().deadline();
        credential.checkNow();
    }

    /** Waits for the renewal, which closing the client would cancel, for what remains of the client's timeout. */
    @Override
    public void close() {
        try {
            credential.awaitFirstCheck(timeout.minusNanos(System.nanoTime() - startNanos));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
