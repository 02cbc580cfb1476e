package io.omnirelay.transport;

import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The certificate, private key and trusted CAs of a TLS server or client, as PEM text. Immutable.
 *
 * <p>A server needs a certificate and key, and verifies client certificates against its trusted CAs. For a client, the
 * certificate and key are optional.
 *
 * @param certificateChainPem the leaf certificate followed by any intermediates; null for an anonymous client
 * @param privateKeyPem unencrypted PKCS#8, PKCS#1 or SEC1; null if and only if the chain is null
 * @param trustedCaPem one or more CA certificates; if null, a server requests no client certificate, and a client
 *     trusts the platform's CAs
 */
public record TlsMaterial(
        @Nullable String certificateChainPem,
        @Nullable String privateKeyPem,
        @Nullable String trustedCaPem) {
    public TlsMaterial {
        if ((certificateChainPem == null) != (privateKeyPem == null)) {
            throw new IllegalArgumentException("a certificate and its private key must be given together");
        }
    }

    /** Returns the material for a client that has no certificate and trusts only the given CA. */
    public static TlsMaterial trusting(String trustedCaPem) {
        return new TlsMaterial(null, null, trustedCaPem);
    }

    /**
     * Reads PEM files. The certificate and the key may be in the same file.
     *
     * @throws IOException if one cannot be read
     */
    public static TlsMaterial fromFiles(
            @Nullable Path certificateChain, @Nullable Path privateKey, @Nullable Path trustedCa) throws IOException {
        return new TlsMaterial(read(certificateChain), read(privateKey), read(trustedCa));
    }

    private static @Nullable String read(@Nullable Path file) throws IOException {
        return file == null ? null : TextFiles.readPem(file);
    }

    /** Omits the PEM texts, so that the key cannot be logged. */
    @Override
    public String toString() {
        return "TlsMaterial[certificate=" + (certificateChainPem != null) + ", trustedCa=" + (trustedCaPem != null)
                + "]";
    }
}
