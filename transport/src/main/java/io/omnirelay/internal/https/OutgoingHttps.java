package io.omnirelay.internal.https;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Sets up HTTP clients that reach other systems as the host's own programs do. */
public final class OutgoingHttps {
    private OutgoingHttps() {}

    /**
     * @param ca a PEM file of the CAs to trust, or null for those of the host
     * @throws IOException if that file, or the variable that names the proxy, cannot be used
     */
    public static HttpClient.Builder newClient(@Nullable Path ca) throws IOException {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(
                    null,
                    new TrustManager[] {ca == null ? HostAuthorities.ofSystem() : HostAuthorities.ofFile(ca)},
                    null);
            return HttpClient.newBuilder().sslContext(tls).proxy(EnvironmentProxy.of(System.getenv()));
        } catch (GeneralSecurityException e) {
            throw new IOException((ca == null ? "the host's CAs" : ca) + " cannot be used: " + e.getMessage(), e);
        }
    }
}
