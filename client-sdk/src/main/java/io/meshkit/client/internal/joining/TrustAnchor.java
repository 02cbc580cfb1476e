package io.meshkit.client.internal.joining;

import io.meshkit.client.Endpoint;
import io.omnirelay.pki.Fingerprints;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.tls.TrustedCas;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The quorum's id and the CA certificates of its servers, which a joining process downloads before it trusts anything.
 * The process first fetches them over an unverified connection, compares {@link #sha256} with a fingerprint that it
 * already has, and then fetches them again over a verified connection.
 */
public record TrustAnchor(String quorumId, List<X509Certificate> certificates) {
    private static final String PATH = "/meshkit/bootstrap/anchor";
    private static final String QUORUM_ID_PREFIX = "quorum: ";
    private static final int BYTES_MAX = 64 * 1024;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Fetches the anchor without verifying the server. Nothing secret is sent. */
    public static TrustAnchor fetchUnverified(Endpoint server) throws IOException, GeneralSecurityException {
        return fetch(server, new TrustManager[] {new TrustAllManager()});
    }

    /** Fetches the anchor again, and verifies the server's certificate against this anchor's CAs, and its host name. */
    public TrustAnchor fetchVerified(Endpoint server) throws IOException, GeneralSecurityException {
        return fetch(server, new TrustManager[] {TrustedCas.of(certificates)});
    }

    public String sha256() {
        return Fingerprints.sha256(certificates);
    }

    public String pem() {
        return certificates.stream().map(Pem::encode).collect(Collectors.joining());
    }

    private static TrustAnchor fetch(Endpoint server, TrustManager[] trust)
            throws IOException, GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLSv1.3");
        tls.init(null, trust, null);
        HttpClient client =
                HttpClient.newBuilder().sslContext(tls).connectTimeout(TIMEOUT).build();
        String host = server.host().indexOf(':') >= 0 ? "[" + server.host() + "]" : server.host();
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + host + ":" + server.httpsPort() + PATH))
                .timeout(TIMEOUT)
                .build();
        try {
            HttpResponse<InputStream> response = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream body = response.body()) {
                String text = new String(body.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
                if (response.statusCode() != 200 || !text.startsWith(QUORUM_ID_PREFIX)) {
                    throw new IOException("the server did not return a quorum's CA certificates (HTTP status "
                            + response.statusCode() + ")");
                }
                return parse(text);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while fetching the quorum's CA certificates", e);
        }
    }

    private static TrustAnchor parse(String text) throws GeneralSecurityException {
        int end = text.indexOf('\n');
        return new TrustAnchor(
                text.substring(QUORUM_ID_PREFIX.length(), end).strip(), Pem.certificates(text.substring(end + 1)));
    }

    /** Accepts any certificate. The caller must check what it downloads against a known hash. */
    private static final class TrustAllManager extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
