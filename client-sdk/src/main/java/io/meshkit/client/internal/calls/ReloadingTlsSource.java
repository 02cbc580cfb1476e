package io.meshkit.client.internal.calls;

import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.TlsSource;
import io.omnirelay.transport.internal.tls.PemTexts;
import java.io.IOException;

/**
 * Supplies a client's TLS certificates and key by rereading their files for each new connection, so that they can be
 * rotated while the client runs. If a file cannot be read, the last good contents are used. Thread-safe.
 */
final class ReloadingTlsSource implements TlsSource {
    private final TlsSource files;
    private volatile TlsMaterial lastGoodMaterial;

    /** Throws an {@link IOException} if a file cannot be read initially. */
    ReloadingTlsSource(ClientCredentials credentials) throws IOException {
        this.files = TlsSource.files(credentials.certificate(), credentials.key(), credentials.ca());
        this.lastGoodMaterial = PemTexts.readValidated(credentials.certificate(), credentials.key(), credentials.ca());
    }

    @Override
    public TlsMaterial current() {
        try {
            lastGoodMaterial = files.current();
        } catch (IOException e) {
            // Keep the last contents, so that a briefly missing file does not fail a connection.
        }
        return lastGoodMaterial;
    }
}
