package io.meshkit.server.security.jwt;

import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import io.meshkit.server.runtime.config.AuthenticationSettings;
import io.omnirelay.transport.tls.TrustedCas;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to an issuer of JWTs. Unlike Nimbus's own HTTP client, it limits the size and the total time of a
 * response. It follows no redirects. Thread-safe.
 */
public final class IssuerClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final HttpClient http;

    /**
     * @param ca a PEM file of the CAs that verify the issuer's servers, or null for the system's
     * @throws IOException if the PEM file cannot be used
     */
    public IssuerClient(@Nullable Path ca) throws IOException {
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
        if (ca != null) {
            builder.sslContext(sslContextTrusting(ca));
        }
        http = builder.build();
    }

    /** Fetches the issuer's description of itself, as in OpenID Connect Discovery. */
    OIDCProviderMetadata discover(String issuer) throws IOException, InterruptedException {
        try {
            URI url = URI.create(
                    OIDCProviderMetadata.resolveURL(new Issuer(issuer)).toString());
            OIDCProviderMetadata metadata = OIDCProviderMetadata.parse(get(url));
            if (!metadata.getIssuer().getValue().equals(issuer)) {
                throw new IOException(url + " describes the issuer " + metadata.getIssuer()
                        + ", but the node's settings have " + issuer);
            }
            return metadata;
        } catch (GeneralException e) {
            throw new IOException(issuer + " does not describe an OpenID provider: " + e.getMessage(), e);
        }
    }

    String get(URI url) throws IOException, InterruptedException {
        HTTPRequest request = new HTTPRequest(HTTPRequest.Method.GET, requireSecure(url));
        request.setAccept("application/json, application/jwk-set+json");
        HTTPResponse response = send(request);
        if (response.getStatusCode() != HTTPResponse.SC_OK) {
            throw new IOException(url + " returned HTTP status " + response.getStatusCode());
        }
        return response.getBody();
    }

    HTTPResponse send(HTTPRequest request) throws IOException, InterruptedException {
        URI url = requireSecure(request.getURI());
        HttpRequest.Builder builder = HttpRequest.newBuilder(url)
                // Some servers drop a request to upgrade an unencrypted connection.
                .version(HttpClient.Version.HTTP_1_1)
                .method(
                        request.getMethod().name(),
                        request.getBody() == null
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofString(request.getBody()));
        request.getHeaderMap().forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
        CompletableFuture<HttpResponse<String>> pendingResponse =
                http.sendAsync(builder.build(), BodyHandlers.limiting(BodyHandlers.ofString(), JwksSource.BYTES_MAX));
        try {
            HttpResponse<String> received = pendingResponse.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            HTTPResponse response = new HTTPResponse(received.statusCode());
            received.headers().firstValue("content-type").ifPresent(type -> response.setHeader("Content-Type", type));
            response.setBody(received.body());
            return response;
        } catch (ExecutionException e) {
            // The JDK's ConnectException has no message.
            Object reason = e.getCause() instanceof ConnectException ? "failed to connect" : e.getCause();
            throw new IOException(url + " cannot be read: " + reason, e);
        } catch (TimeoutException e) {
            pendingResponse.cancel(true);
            throw new IOException(url + " did not answer within " + TIMEOUT.toSeconds() + " s", e);
        }
    }

    /** Checks an address from the issuer's description. */
    static URI requireSecure(@Nullable URI url) throws IOException {
        if (url == null || !AuthenticationSettings.isSecureUrl(url.toString())) {
            throw new IOException("the issuer lacks an https address for this request; it has " + url);
        }
        return url;
    }

    private static SSLContext sslContextTrusting(Path ca) throws IOException {
        try (InputStream in = new FileInputStream(ca.toFile())) {
            List<X509Certificate> authorities = new ArrayList<>();
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                authorities.add((X509Certificate) certificate);
            }
            if (authorities.isEmpty()) {
                throw new IOException(ca + " holds no certificate");
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {TrustedCas.of(authorities)}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(ca + " cannot be used: " + e.getMessage(), e);
        }
    }
}
