package io.omnirelay.transport.tls;

import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.internal.tls.PemTexts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The paths of a server's PEM files, which are read again whenever the certificates are reloaded. Symbolic links are
 * resolved on every read, so swapping a link takes effect.
 *
 * @param ca the CAs of client certificates; null if none are accepted
 * @param named additional certificates, selected by SNI
 * @param trusted a hook that can add or remove trusted CAs; it transforms the CA file's PEM text on every read
 */
public record TlsFiles(
        Path certificate, Path key, @Nullable Path ca, List<Named> named, UnaryOperator<String> trusted) {
    /** The files of an additional certificate, which is served for the DNS names that it contains. */
    public record Named(Path certificate, Path key) {}

    public TlsFiles {
        named = List.copyOf(named);
    }

    public TlsFiles(Path certificate, Path key, @Nullable Path ca, List<Named> named) {
        this(certificate, key, ca, named, UnaryOperator.identity());
    }

    /** Returns a copy that uses the function to add or remove trusted CAs. */
    public TlsFiles trusting(UnaryOperator<String> trusted) {
        return new TlsFiles(certificate, key, ca, named, trusted);
    }

    /**
     * Reads and validates the files.
     *
     * @throws IOException if a file cannot be read
     * @throws IllegalArgumentException if its content is invalid
     */
    public ServerTls read() throws IOException {
        List<TlsMaterial> namedMaterials = new ArrayList<>();
        for (Named namedFiles : named) {
            namedMaterials.add(PemTexts.readForServer(namedFiles.certificate(), namedFiles.key(), null));
        }
        TlsMaterial mainMaterial = PemTexts.readForServer(certificate, key, ca);
        String authorities = mainMaterial.trustedCaPem() == null ? null : trusted.apply(mainMaterial.trustedCaPem());
        return new ServerTls(
                new TlsMaterial(mainMaterial.certificateChainPem(), mainMaterial.privateKeyPem(), authorities),
                namedMaterials);
    }
}
