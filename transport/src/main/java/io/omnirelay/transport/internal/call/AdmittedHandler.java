package io.omnirelay.transport.internal.call;

import io.grpc.Context;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.internal.connections.ConnectionSlot;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The handler of a plain route that the application admits and charges itself, as its interceptors do for an RPC. It
 * runs in a gRPC context that holds its {@link Call} and is cancelled when the exchange ends.
 *
 * @param executor runs the handler
 * @param isHealthCheck exempts the route from the limit on requests in flight, so that a busy server does not look dead
 */
public record AdmittedHandler(Route.Handler delegate, Executor executor, boolean isHealthCheck)
        implements Route.Handler {
    public static final Context.Key<Call> CALL = Context.key("route-call");

    /**
     * One request to the route.
     *
     * @param encoded completes when the handler has returned and its response has been compressed
     * @param released completes after that, when the transport no longer holds the response
     */
    public record Call(
            @Nullable ConnectionSlot connection, CompletableFuture<?> encoded, CompletableFuture<?> released) {}

    @Override
    public Route.Response handle(Route.Request request) throws Exception {
        return delegate.handle(request);
    }
}
