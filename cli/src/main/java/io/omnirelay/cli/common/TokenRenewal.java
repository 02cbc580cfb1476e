package io.omnirelay.cli.common;

import io.meshkit.client.CredentialMonitor;
import io.meshkit.client.MeshKitClient;
import java.time.Duration;

/**
 * Renews the client's token, if that is due, while a command runs. Commands that run on a schedule need this, because
 * they may always end before the client's own first check.
 */
public final class TokenRenewal implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final CredentialMonitor credential;

    /** Starts the renewal in the background. */
    public TokenRenewal(MeshKitClient client) {
        credential = client.credential();
        credential.checkNow();
    }

    /** Waits for the renewal, which closing the client would cancel. */
    @Override
    public void close() {
        try {
            credential.awaitFirstCheck(TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
