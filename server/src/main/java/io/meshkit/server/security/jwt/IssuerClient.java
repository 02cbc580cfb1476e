package io.meshkit.server.security.jwt;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.meshkit.server.runtime.config.AuthenticationSettings;
import io.omnirelay.internal.https.OutgoingHttps;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to an issuer of JWTs. Unlike Nimbus's own HTTP client, it limits the size and the total time of a
 * response. Thread-safe.
 */
public final class IssuerClient {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int REDIRECTS_MAX = 3;

    private final HttpClient http;

    /**
     * @param ca a PEM file of the CAs that verify the issuer's servers, or null for the host's
     * @throws IOException if the PEM file cannot be used
     */
    public IssuerClient(@Nullable Path ca) throws IOException {
        http = OutgoingHttps.newClient(ca).connectTimeout(TIMEOUT).build();
    }

    /** Follows redirects, which is safe because the description must name the issuer. */
    ProviderDescription discover(String issuer) throws IOException, InterruptedException {
        URI url = URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
        HTTPResponse response = send(getRequest(url), TIMEOUT);
        for (int i = 0;
                i < REDIRECTS_MAX && response.getStatusCode() / 100 == 3 && response.getLocation() != null;
                i++) {
            URI next = url.resolve(response.getLocation());
            if (!url.getScheme().equals(next.getScheme())) {
                break;
            }
            url = next;
            response = send(getRequest(url), TIMEOUT);
        }
        return ProviderDescription.parse(issuer, bodyOf(response, url));
    }

    String get(URI url) throws IOException, InterruptedException {
        return bodyOf(send(getRequest(url), TIMEOUT), url);
    }

    private static HTTPRequest getRequest(URI url) throws IOException {
        HTTPRequest request = new HTTPRequest(HTTPRequest.Method.GET, requireSecure(url));
        request.setAccept("application/json, application/jwk-set+json");
        return request;
    }

    private static String bodyOf(HTTPResponse response, URI url) throws IOException {
        if (response.getStatusCode() != HTTPResponse.SC_OK) {
            throw new IOException(url + " returned HTTP status " + response.getStatusCode());
        }
        return response.getBody();
    }

    HTTPResponse send(HTTPRequest request, Duration timeout) throws IOException, InterruptedException {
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
            HttpResponse<String> received = pendingResponse.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            HTTPResponse response = new HTTPResponse(received.statusCode());
            for (String name : List.of("Content-Type", "Location")) {
                received.headers().firstValue(name).ifPresent(value -> response.setHeader(name, value));
            }
            response.setBody(received.body());
            return response;
        } catch (ExecutionException e) {
            // The JDK's ConnectException has no message.
            Object reason = e.getCause() instanceof ConnectException ? "failed to connect" : e.getCause();
            throw new IOException(url + " cannot be read: " + reason, e);
        } catch (TimeoutException e) {
            pendingResponse.cancel(true);
            throw new IOException(url + " did not answer within " + timeout.toSeconds() + " s", e);
        }
    }

    /** Checks an address from the issuer's description. */
    static URI requireSecure(URI url) throws IOException {
        if (!AuthenticationSettings.isSecureUrl(url.toString())) {
            throw new IOException("the issuer lacks an https address for this request; it has " + url);
        }
        return url;
    }
}
