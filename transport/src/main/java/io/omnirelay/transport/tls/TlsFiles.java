package io.omnirelay.transport.tls;

import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.internal.PemTexts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of a server. Symbolic links are followed at every reading, so that a link which is swapped is seen.
 *
 * @param ca null: no client certificates
 * @param trusted makes the PEM text of all trusted CAs from that of the file, at every reading
 */
public record TlsFiles(
        Path certificate, Path key, @Nullable Path ca, List<Named> named, UnaryOperator<String> trusted) {
    /** An additional certificate. */
    public record Named(Path certificate, Path key) {}

    public TlsFiles {
        named = List.copyOf(named);
    }

    public TlsFiles(Path certificate, Path key, @Nullable Path ca, List<Named> named) {
        this(certificate, key, ca, named, UnaryOperator.identity());
    }

    /** The same files, with CAs that come from elsewhere. */
    public TlsFiles trusting(UnaryOperator<String> trusted) {
        return new TlsFiles(certificate, key, ca, named, trusted);
    }

    /**
     * @throws IOException if one cannot be read
     * @throws IllegalArgumentException if one does not hold what it should
     */
    public ServerTls read() throws IOException {
        List<TlsMaterial> more = new ArrayList<>();
        for (Named each : named) {
            more.add(PemTexts.ofServer(each.certificate(), each.key(), null));
        }
        TlsMaterial own = PemTexts.ofServer(certificate, key, ca);
        String authorities = own.trustedCaPem() == null ? null : trusted.apply(own.trustedCaPem());
        return new ServerTls(new TlsMaterial(own.certificateChainPem(), own.privateKeyPem(), authorities), more);
    }
}
