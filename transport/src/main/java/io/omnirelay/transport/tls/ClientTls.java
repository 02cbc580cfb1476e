package io.omnirelay.transport.tls;

import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.TlsSource;
import java.io.IOException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies a client's TLS context, and rebuilds it whenever the certificates from its {@link TlsSource} have changed.
 * If the new material is unusable, it logs one warning and keeps the previous context. Thread-safe.
 *
 * @param <T> the type of context, for TCP or QUIC
 */
public final class ClientTls<T> implements Supplier<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    private final TlsSource source;
    private final Function<TlsMaterial, T> contextFactory;
    private TlsMaterial material;
    private T context;
    private String lastLoggedProblem = "";

    /** Builds the first context, or throws IllegalArgumentException if the material is unreadable or invalid. */
    public ClientTls(TlsSource source, Function<TlsMaterial, T> contextFactory) {
        this.source = source;
        this.contextFactory = contextFactory;
        try {
            this.material = source.current();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the client's TLS certificate, key or CA cannot be read: " + FileErrors.describe(e), e);
        }
        this.context = contextFactory.apply(material);
    }

    /** Returns the context for a new connection. */
    @Override
    public synchronized T get() {
        try {
            TlsMaterial currentMaterial = source.current();
            if (!currentMaterial.equals(material)) {
                context = contextFactory.apply(currentMaterial);
                material = currentMaterial;
                LOG.info("Reloaded the client's TLS certificates; new connections use them");
            }
            lastLoggedProblem = "";
        } catch (IOException | IllegalArgumentException e) {
            String message = FileErrors.describe(e);
            if (!message.equals(lastLoggedProblem)) {
                lastLoggedProblem = message;
                LOG.warn(
                        "Failed to reload the client's TLS certificates; the previous ones stay in use: {}."
                                + " Correct the files; they are read again for the next connection",
                        message);
            }
        }
        return context;
    }
}
