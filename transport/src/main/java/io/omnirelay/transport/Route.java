package io.omnirelay.transport;

import io.omnirelay.transport.NegotiatedTransport.Protocol;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A plain HTTP endpoint that the server offers in addition to its gRPC services, such as {@code /healthz},
 * {@code /metrics} or {@code /openapi.json}.
 *
 * @param path the exact path, starting with a slash
 * @param methods GET (which includes HEAD), POST, or both; other methods get 405
 */
public record Route(String path, Set<String> methods, Handler handler) {
    /** Creates a route for GET and HEAD. */
    public Route(String path, Handler handler) {
        this(path, Set.of("GET"), handler);
    }

    public Route {
        methods = Set.copyOf(methods);
        if (!Set.of("GET", "POST").containsAll(methods) || methods.isEmpty()) {
            throw new IllegalArgumentException("a route's methods must be GET or POST: " + methods);
        }
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException("a route's path must start with a slash: " + path);
        }
    }

    /** Produces a route's response. Called concurrently on the server's executor; may block. */
    @FunctionalInterface
    public interface Handler {
        Response handle(Request request) throws Exception;
    }

    /**
     * A request to a route.
     *
     * @param method GET, HEAD or POST
     * @param query the raw query, without the question mark; may be empty
     * @param headers by lower-case name; only the first value of a repeated header
     * @param session the TLS session, from which the client's certificate can be read
     */
    public record Request(
            String method,
            String path,
            String query,
            Map<String, String> headers,
            Protocol protocol,
            SocketAddress remote,
            @Nullable SSLSession session) {}

    /**
     * A route's response.
     *
     * @param headers additional headers; {@code cache-control} defaults to {@code no-store}
     */
    @SuppressWarnings("ArrayRecordComponent") // Responses are never compared.
    public record Response(int status, String contentType, byte[] body, Map<String, String> headers) {
        public Response {
            headers = Map.copyOf(headers);
        }

        public Response(int status, String contentType, byte[] body) {
            this(status, contentType, body, Map.of());
        }

        /** Creates a plain-text response in UTF-8. */
        public static Response text(int status, String text) {
            return new Response(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
        }

        /** Creates a JSON response in UTF-8. */
        public static Response json(int status, String json) {
            return new Response(status, "application/json", json.getBytes(StandardCharsets.UTF_8));
        }
    }
}
