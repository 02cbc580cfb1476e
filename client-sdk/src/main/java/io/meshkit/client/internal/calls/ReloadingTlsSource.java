package io.meshkit.client.internal.calls;

import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.TlsSource;
import io.omnirelay.transport.internal.PemTexts;
import java.io.IOException;

/**
 * A client's TLS files, read again for each connection, so that they can be replaced while it runs. While one cannot be
 * read, what was read last counts. Thread-safe.
 */
final class ReloadingTlsSource implements TlsSource {
    private final TlsSource files;
    private volatile TlsMaterial last;

    /** @throws IOException if one cannot be read now */
    ReloadingTlsSource(Security security) throws IOException {
        this.files = TlsSource.files(security.certificate(), security.key(), security.ca());
        this.last = PemTexts.usable(security.certificate(), security.key(), security.ca());
    }

    @Override
    public TlsMaterial current() {
        try {
            last = files.current();
        } catch (IOException e) {
            // As documented: a file that is away for a moment must not cost a connection.
        }
        return last;
    }
}
