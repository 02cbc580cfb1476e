package io.omnirelay.transport.rest;

import io.grpc.Context;
import io.grpc.Status;
import io.meshkit.api.RegistryException;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.http.Exchange;
import io.omnirelay.transport.http.RequestHead;
import io.omnirelay.transport.internal.call.AdmittedHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up and runs the server's plain HTTP routes, such as {@code /healthz} and {@code /metrics}, which are not backed
 * by a gRPC service.
 */
final class PlainRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(PlainRoutes.class);

    private final Map<String, Route> byPath = new HashMap<>();

    /** Indexes the routes by path, and throws IllegalArgumentException if two have the same one. */
    PlainRoutes(List<Route> routes) {
        for (Route route : routes) {
            if (byPath.putIfAbsent(route.path(), route) != null) {
                throw new IllegalArgumentException("duplicate route " + route.path());
            }
        }
    }

    @Nullable
    Route find(String path) {
        if (path.indexOf('%') < 0) {
            return byPath.get(path);
        }
        try {
            return byPath.get(PercentDecoder.decodePath(path));
        } catch (IllegalArgumentException e) {
            return null; // The RPC router reports the malformed path.
        }
    }

    Set<String> paths() {
        return byPath.keySet();
    }

    /** Runs the route's handler and sends its response. An exception becomes an RFC 9457 error response. */
    void serve(RestExchange restExchange, Route route) {
        Exchange exchange = restExchange.exchange();
        CompletableFuture<Boolean> encoded = new CompletableFuture<>();
        if (!(route.handler() instanceof AdmittedHandler)) {
            respond(restExchange, route, encoded);
            return;
        }
        AdmittedHandler.Call call = new AdmittedHandler.Call(
                exchange.client().slot(), encoded, CompletableFuture.allOf(encoded, exchange.ended()));
        Context.CancellableContext context =
                Context.ROOT.withValue(AdmittedHandler.CALL, call).withCancellation();
        exchange.ended().thenRun(context::close);
        try {
            context.run(() -> respond(restExchange, route, encoded));
        } finally {
            encoded.complete(false);
        }
    }

    private void respond(RestExchange restExchange, Route route, CompletableFuture<Boolean> encoded) {
        RequestHead head = restExchange.exchange().head();
        Map<String, String> requestHeaders = new HashMap<>();
        head.headers()
                .forEach(header ->
                        requestHeaders.putIfAbsent(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        // Pass on all Authorization headers, so that the authenticator decides how to treat duplicates.
        requestHeaders.computeIfPresent(
                "authorization",
                (name, first) -> String.join(",", head.headers().getAll(name)));
        try {
            Route.Response response = route.handler()
                    .handle(new Route.Request(
                            head.method(),
                            head.path(),
                            head.query(),
                            Map.copyOf(requestHeaders),
                            head.connection().protocol(),
                            head.connection().remote(),
                            head.connection().session()));
            HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
            headers.set(HttpHeaderNames.CONTENT_TYPE, response.contentType());
            headers.set(HttpHeaderNames.CACHE_CONTROL, "no-store");
            response.headers().forEach(headers::set);
            // The gRPC status is only used to record the call's outcome; the client sees the HTTP status.
            Status status = response.status() < 400 ? Status.OK : Status.UNAVAILABLE;
            byte[] body = response.body();
            if (status.isOk() && !head.method().equals("POST")) {
                body = Compression.apply(head.headers(), headers, body);
            }
            encoded.complete(true);
            if (!(route.handler() instanceof AdmittedHandler)) {
                // Count the response against the connection's memory budget until it has been sent.
                restExchange.exchange().chargeAnswer(body.length);
            }
            restExchange.respond(status, response.status(), headers, body);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            RegistryException error = GrpcErrors.of(e);
            // Errors.of() wraps an unexpected exception as the cause. Expected errors have no cause, and are not
            // logged.
            if (error.getCause() != null) {
                LOG.error(
                        "HTTP request to {} failed unexpectedly; the client gets an error. If this"
                                + " repeats, report a bug",
                        route.path(),
                        e);
            }
            restExchange.fail(GrpcErrors.toGrpc(error).getStatus(), error, null);
        }
    }
}
