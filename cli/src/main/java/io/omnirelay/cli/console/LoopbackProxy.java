package io.omnirelay.cli.console;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.http.NoNodeException;
import io.omnirelay.cli.http.NodeHttpClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The HTTP proxy on 127.0.0.1 behind {@code omnirelay console}. It forwards requests to the registry with the user's
 * credential, but only if the URL path begins with a random secret. Other users' programs and other sites' pages in the
 * same browser can connect too, but they do not know the secret.
 */
final class LoopbackProxy implements AutoCloseable {
    private static final long UNKNOWN_LENGTH = 0;
    private static final long NO_BODY = -1;
    private static final int SECRET_BYTES = 24;
    /** Larger than any request that the registry accepts. */
    private static final int BODY_BYTES_MAX = 8 << 20;
    /** Response headers to drop: they are hop-by-hop, set by this server, or valid only for the registry's port. */
    private static final Set<String> UNFORWARDED_HEADERS =
            Set.of(":status", "connection", "transfer-encoding", "content-length", "keep-alive", "alt-svc", "date");

    private final HttpServer server;
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final NodeHttpClient nodeClient;
    private final Runnable refreshToken;
    private final String secret = newSecret();
    private final String oneTimeToken = newSecret();
    private final AtomicBoolean isOneTimeTokenUsed = new AtomicBoolean();

    private LoopbackProxy(HttpServer server, NodeHttpClient nodeClient, Runnable refreshToken) {
        this.server = server;
        this.refreshToken = refreshToken;
        this.nodeClient = nodeClient;
    }

    /**
     * Starts the proxy.
     *
     * @param port the port to listen on, or 0 for a free one
     * @param refreshToken called before each request; throws RegistryException if there is no valid token
     */
    static LoopbackProxy start(int port, NodeHttpClient nodeClient, Runnable refreshToken) throws IOException {
        // Disable Nagle's algorithm, which would delay the last bytes of each response.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 0);
        LoopbackProxy proxy = new LoopbackProxy(server, nodeClient, refreshToken);
        server.setExecutor(proxy.executor);
        server.createContext("/", proxy::handle);
        server.start();
        return proxy;
    }

    private static String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private String origin() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the base URL, including the secret and without a trailing slash. */
    String address() {
        return origin() + "/" + secret;
    }

    /**
     * Returns a URL that redirects to the console once. Unlike the secret URL, it may be put on a browser's command
     * line, which other users can read.
     */
    String oneTimeUrl() {
        return origin() + "/" + oneTimeToken;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getRawPath();
            int end = path.indexOf('/', 1);
            String firstSegment = path.substring(1, end < 0 ? path.length() : end);
            if (!isLoopbackHost(exchange.getRequestHeaders().getFirst("host"))) {
                // If another site's name resolved to this address, its pages would share our origin (DNS rebinding).
                refuse(exchange, 421, "The Host header must be 127.0.0.1 or localhost, with the console's port.");
            } else if (end > 0 && equalsInConstantTime(firstSegment, secret)) {
                forward(exchange, path.substring(end));
            } else if (end < 0
                    && equalsInConstantTime(firstSegment, oneTimeToken)
                    && isOneTimeTokenUsed.compareAndSet(false, true)) {
                exchange.getResponseHeaders().set("location", address() + "/console");
                exchange.getResponseHeaders().set("referrer-policy", "no-referrer");
                exchange.sendResponseHeaders(303, NO_BODY);
            } else {
                refuse(exchange, 404, "Use the whole address that `omnirelay console` has printed.");
            }
        }
    }

    private boolean isLoopbackHost(String host) {
        int port = server.getAddress().getPort();
        return ("127.0.0.1:" + port).equals(host) || ("localhost:" + port).equals(host);
    }

    private static boolean equalsInConstantTime(String actual, String expected) {
        return MessageDigest.isEqual(
                actual.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }

    private static void refuse(HttpExchange exchange, int status, String message) throws IOException {
        send(exchange, status, "text/plain; charset=utf-8", (message + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private static void send(HttpExchange exchange, int status, String type, byte[] body) throws IOException {
        exchange.getResponseHeaders().set("content-type", type);
        boolean isHead = exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, isHead ? NO_BODY : body.length);
        if (!isHead) {
            exchange.getResponseBody().write(body);
        }
    }

    /**
     * Forwards a request.
     *
     * @param requestPath the path after the secret; a {@code /@NODE} prefix selects one node
     */
    private void forward(HttpExchange exchange, String requestPath) throws IOException {
        int pathStart = requestPath.startsWith("/@") ? requestPath.indexOf('/', 1) : 0;
        if (pathStart < 0) {
            refuse(exchange, 404, "A path must follow the node, as in /@node-1/meshkit/quorum.");
            return;
        }
        String node = pathStart == 0 ? null : requestPath.substring(2, pathStart);
        if (node != null && !nodeClient.hasNode(node)) {
            refuse(exchange, 404, "The node in the URL is not listed in client.yaml.");
            return;
        }
        String path = requestPath.substring(pathStart);
        String query = exchange.getRequestURI().getRawQuery();
        byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
        if (body.length > BODY_BYTES_MAX) {
            refuse(exchange, 413, "The request exceeds the registry's size limit.");
            return;
        }
        HttpResponse<InputStream> response;
        try {
            refreshToken.run();
            response = nodeClient.send(
                    node,
                    exchange.getRequestMethod(),
                    query == null ? path : path + "?" + query,
                    exchange.getRequestHeaders(),
                    body);
        } catch (NoNodeException e) {
            send(exchange, e.status(), "application/problem+json", e.problem());
            return;
        } catch (RegistryException e) {
            refuse(
                    exchange,
                    e.code().httpStatus(),
                    e.detail().getMessage() + ". " + e.detail().getHint());
            return;
        }
        try (InputStream source = response.body()) {
            Headers headers = exchange.getResponseHeaders();
            response.headers().map().forEach((name, values) -> {
                if (!UNFORWARDED_HEADERS.contains(name)) {
                    headers.put(name, values);
                }
            });
            // The proxy uses only its own credential. Without a challenge, the page does not ask for a token.
            headers.remove("www-authenticate");
            int status = response.statusCode();
            boolean isEmpty = exchange.getRequestMethod().equals("HEAD") || status == 204 || status == 304;
            // Pass the length on, so that the browser can detect truncation.
            long length = response.headers().firstValueAsLong("content-length").orElse(UNKNOWN_LENGTH);
            exchange.sendResponseHeaders(status, isEmpty ? NO_BODY : length);
            if (!isEmpty) {
                copy(source, exchange.getResponseBody());
            }
        }
    }

    /** Copies the body and flushes whenever the source pauses, so that streamed watch events are not delayed. */
    private static void copy(InputStream source, OutputStream sink) throws IOException {
        byte[] buffer = new byte[1 << 16];
        for (int n = source.read(buffer); n >= 0; n = source.read(buffer)) {
            sink.write(buffer, 0, n);
            if (source.available() == 0) {
                sink.flush();
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        executor.shutdownNow();
    }
}
