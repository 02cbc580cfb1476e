package io.omnirelay.cli.http;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.internal.TextFiles;
import io.omnirelay.transport.internal.tls.PemTexts;
import io.omnirelay.transport.tls.OneKey;
import io.omnirelay.transport.tls.PemMaterial;
import io.omnirelay.transport.tls.TrustedCas;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests to the registry's nodes, with the TLS settings and credential
 * of the user's client.yaml. It fails over to the next node on an error, and keeps using the last one that responded.
 */
public final class NodeHttpClient implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    /** Longer than the registry's own limit for a call. */
    private static final long RESPONSE_TIMEOUT_SECONDS = 40;
    /** Headers that are hop-by-hop, are set by the HTTP client itself, or are replaced by this proxy. */
    private static final Set<String> UNFORWARDED_HEADERS = Set.of(
            "host",
            "connection",
            "content-length",
            "expect",
            "upgrade",
            "keep-alive",
            "transfer-encoding",
            "te",
            "http2-settings",
            "authorization",
            "cookie",
            "origin",
            "referer");

    private final Map<String, URI> addresses;
    private final Map<URI, NodeWatchdog> watchdogs = new HashMap<>();
    private final HttpClient http;
    private final @Nullable Path tokenFile;
    private volatile int preferredIndex;

    private NodeHttpClient(Map<String, URI> addresses, HttpClient http, @Nullable Path tokenFile) {
        this.addresses = addresses;
        this.http = http;
        this.tokenFile = tokenFile;
        if (addresses.size() > 1) {
            addresses.values().forEach(node -> watchdogs.computeIfAbsent(node, _ -> new NodeWatchdog(http, node)));
        }
    }

    /**
     * Creates a client from a client.yaml.
     *
     * @param nodeId the only node to call, or null for any
     * @throws RegistryException INVALID_REQUEST if a file that client.yaml names cannot be used, or client.yaml lists
     *     no such node
     */
    public static NodeHttpClient create(ClientContext context, @Nullable String nodeId) {
        Map<String, URI> addresses = new LinkedHashMap<>();
        for (Endpoint node : context.endpoints()) {
            if (node.httpsPort() > 0 && (nodeId == null || nodeId.equals(node.node()))) {
                addresses.put(node.node(), baseUri(node));
            }
        }
        if (addresses.isEmpty()) {
            throw RegistryException.invalid(
                    "client.yaml has no endpoint with an HTTPS port" + (nodeId == null ? "" : " for node " + nodeId),
                    nodeId == null
                            ? "Add httpsPort to the endpoints of client.yaml."
                            : "Check that --node matches an endpoint in client.yaml, and that the endpoint has"
                                    + " httpsPort.");
        }
        boolean usesCertificate = context.certificate() != null && context.key() != null;
        HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_2)
                .connectTimeout(CONNECT_TIMEOUT)
                .sslContext(tls(context))
                .build();
        return new NodeHttpClient(addresses, http, usesCertificate ? null : context.tokenFile());
    }

    private static URI baseUri(Endpoint node) {
        String host = node.host().contains(":") ? "[" + node.host() + "]" : node.host();
        return URI.create("https://" + host + ":" + node.httpsPort());
    }

    private static SSLContext tls(ClientContext context) {
        try {
            Path ca = context.ca();
            Path certificate = context.certificate();
            Path key = context.key();
            TrustManager[] trustManagers = ca == null
                    ? null
                    : new TrustManager[] {TrustedCas.of(List.of(PemMaterial.certificates(TextFiles.readPem(ca))))};
            KeyManager[] keyManagers = certificate == null || key == null
                    ? null
                    : new KeyManager[] {OneKey.of(PemTexts.readValidated(certificate, key, null))};
            SSLContext tls = SSLContext.getInstance("TLSv1.3");
            tls.init(keyManagers, trustManagers, null);
            return tls;
        } catch (IOException | IllegalArgumentException | GeneralSecurityException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "failed to load the context's TLS files: "
                            + (e instanceof IOException ioError ? FileErrors.describe(ioError) : e.getMessage()),
                    "Check ca, certificate and key in client.yaml.",
                    e);
        }
    }

    /**
     * Sends a request to the first node that responds. A request that may have arrived is retried only if it is
     * idempotent.
     *
     * @param nodeId the only node to call, which must be in client.yaml, or null for any
     * @param path the URL-encoded path and query
     * @param headers a map that ignores the case of names
     * @throws NoNodeException if no node responds
     */
    public HttpResponse<InputStream> send(
            @Nullable String nodeId, String method, String path, Map<String, List<String>> headers, byte[] body)
            throws IOException {
        List<URI> baseUris = nodeId == null
                ? List.copyOf(addresses.values())
                : List.of(Objects.requireNonNull(addresses.get(nodeId)));
        boolean isRead = method.equals("GET")
                || method.equals("HEAD")
                || path.equals("/meshkit/access/can-i")
                || List.of("true").equals(headers.get("x-meshkit-dry-run"));
        boolean isIdempotent = isRead || headers.containsKey("idempotency-key");
        int startIndex = nodeId == null ? preferredIndex : 0;
        boolean mayBeApplied = false;
        for (int i = 0; ; i++) {
            int index = (startIndex + i) % baseUris.size();
            try {
                // If all nodes are slow, the last one gets its full time.
                boolean mayGiveUp = isIdempotent && (nodeId != null || i + 1 < baseUris.size());
                HttpResponse<InputStream> response = sendWithTimeout(
                        request(method, URI.create(baseUris.get(index) + path), headers, body),
                        watchdogs.get(baseUris.get(index)),
                        mayGiveUp);
                preferredIndex = nodeId == null ? index : preferredIndex;
                return response;
            } catch (IOException e) {
                boolean mayHaveArrived = !(e instanceof ConnectException || e instanceof HttpConnectTimeoutException);
                mayBeApplied |= mayHaveArrived && !isRead;
                if (i + 1 == baseUris.size() || mayHaveArrived && !isIdempotent) {
                    // The JDK's ConnectException has no message.
                    String reason = mayHaveArrived ? FileErrors.reason(e) : "failed to connect";
                    throw new NoNodeException(baseUris.get(index) + " does not answer: " + reason, mayBeApplied, e);
                }
            }
        }
    }

    /** Sends the request. The timeout covers only the response headers, as the body may be an endless stream. */
    private HttpResponse<InputStream> sendWithTimeout(
            HttpRequest request, @Nullable NodeWatchdog watchdog, boolean mayGiveUp) throws IOException {
        CompletableFuture<HttpResponse<InputStream>> responseFuture = http.sendAsync(
                request,
                _ -> BodySubscribers.mapping(
                        BodySubscribers.ofInputStream(), body -> watchdog == null ? body : watchdog.watch(body)));
        if (watchdog != null && mayGiveUp) {
            watchdog.watch(responseFuture);
        }
        try {
            return responseFuture.get(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (CancellationException e) {
            throw new HttpTimeoutException("it has stopped responding");
        } catch (TimeoutException e) {
            responseFuture.cancel(true);
            throw new HttpTimeoutException("no answer for " + RESPONSE_TIMEOUT_SECONDS + " s");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException ioError ? ioError : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the command is stopping");
        }
    }

    /** Returns true if client.yaml lists the node. */
    public boolean hasNode(String node) {
        return addresses.containsKey(node);
    }

    private HttpRequest request(String method, URI uri, Map<String, List<String>> headers, byte[] body)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .method(method, body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
        headers.forEach((name, values) -> {
            if (!UNFORWARDED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> request.header(name, value));
            }
        });
        if (tokenFile != null) {
            request.header(
                    "authorization", "Bearer " + TextFiles.read(tokenFile).strip());
        }
        return request.build();
    }

    @Override
    public void close() {
        watchdogs.values().forEach(NodeWatchdog::close);
        http.shutdownNow();
    }
}
