package io.meshkit.client.internal.calls;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.client.Negotiated;
import io.meshkit.client.TransportKind;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import io.omnirelay.transport.internal.ResponseProgress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a unary SDK call on one node. It waits for a route (the transport and channel to use), sends the
 * request, and reports the outcome to its {@link Owner}, which decides whether to retry. It also reports to the
 * {@link AttemptPermit}, which updates the node's health. Thread-safe.
 */
final class CallAttempt<R> extends ClientCall.Listener<R> implements InFlight {
    /** The call that makes the attempt. */
    interface Owner<R> {
        /** Called when the attempt has a route. The owner must then send or cancel it. */
        void onRouteChosen(CallAttempt<R> attempt, Route route);

        void succeeded(CallAttempt<R> attempt, R response);

        void failed(CallAttempt<R> attempt, Failure failure);

        /** Called periodically while the attempt is in flight; see {@link InFlight#check}. */
        void check(CallAttempt<R> attempt, boolean unhealthy);

        /** Returns true if an attempt that may still be applied can be given up for another. */
        boolean isRepeatable();

        /** See {@link InFlight#isLargeRead}. */
        boolean isLargeRead(NodeChannel node);

        /** See {@link InFlight#hasAlternative}. */
        boolean hasAlternative(CallAttempt<R> attempt);
    }

    private final AttemptPermit permit;
    private final Owner<R> owner;
    private final long startNanos;
    private final AtomicBoolean awaitingRoute = new AtomicBoolean(true);
    private final AtomicBoolean outcomeUnclaimed = new AtomicBoolean(true);
    private volatile @Nullable Route route;
    private volatile @Nullable ClientCall<?, R> call;
    private volatile boolean cancelled;
    private volatile @Nullable Channel connection;
    private volatile @Nullable BulkTransfer transfer;

    /** Why the client has given up the attempt, which is reported in place of the cancellation. */
    private volatile @Nullable Status abortStatus;

    private final TransportHeaders transport = new TransportHeaders();
    private @Nullable R response;

    CallAttempt(AttemptPermit permit, Owner<R> owner, long startNanos) {
        this.permit = permit;
        this.owner = owner;
        this.startNanos = startNanos;
    }

    NodeChannel node() {
        return permit.node();
    }

    long startNanos() {
        return startNanos;
    }

    @Nullable
    Route route() {
        return route;
    }

    /** Returns the transport and encoding in use, or null if the attempt has no route yet. */
    @Nullable
    Negotiated negotiated() {
        Route chosenRoute = route;
        return chosenRoute == null ? null : transport.negotiated(chosenRoute);
    }

    /** Requests a route, and returns false if the attempt has to wait for it. */
    boolean start() {
        permit.chooseRoute(this, chosenRoute -> {
            if (awaitingRoute.getAndSet(false)) {
                route = chosenRoute;
                owner.onRouteChosen(this, chosenRoute);
            }
        });
        if (cancelled) {
            permit.end();
        }
        return !awaitingRoute.get();
    }

    /**
     * Sends the request. From this point on, a mutation may have been applied.
     *
     * @param bulkTransfer null unless the call needs a stream of its own
     */
    <Q> void send(
            Route chosenRoute,
            MethodDescriptor<Q, R> method,
            Q request,
            Metadata headers,
            long timeoutNanos,
            @Nullable BulkTransfer bulkTransfer) {
        TransportHeaders.putDowngrade(chosenRoute, headers);
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
        connection = chosenRoute.withoutSession();
        transfer = bulkTransfer;
        ClientCall<Q, R> clientCall = bulkTransfer == null
                ? chosenRoute.channel().newCall(method, options)
                : chosenRoute.withoutSession().newCall(method, ResponseProgress.observe(options, bulkTransfer));
        clientCall.start(this, headers);
        // Like gRPC's own stubs, request two messages so that an unexpected second one is detected.
        clientCall.request(2);
        clientCall.sendMessage(request);
        clientCall.halfClose();
        // Publish the call only after sending, because a call that another thread has cancelled cannot be sent.
        call = clientCall;
        if (cancelled) {
            cancel();
        }
    }

    /** Abandons the attempt if it is still waiting for a route. Returns true if so; nothing was sent then. */
    boolean withdraw() {
        boolean withdrawn = awaitingRoute.getAndSet(false);
        if (withdrawn) {
            cancelled = true;
            permit.end();
        }
        return withdrawn;
    }

    /** Returns true for exactly one caller, who may then complete or retry the call on the basis of this attempt. */
    boolean claimOutcome() {
        return outcomeUnclaimed.getAndSet(false);
    }

    /** Cancels the attempt. If it was already sent, the owner is notified of a failure. */
    void cancel() {
        cancelled = true;
        awaitingRoute.set(false);
        ClientCall<?, R> clientCall = call;
        if (clientCall != null) {
            clientCall.cancel("the client does not need the answer any more", null);
        }
        permit.end();
    }

    /**
     * Lets the owner reconsider this attempt; {@code unhealthy} is true if its node does not respond or cannot serve.
     */
    @Override
    public void check(boolean unhealthy) {
        owner.check(this, unhealthy);
    }

    @Override
    public boolean isStream() {
        return false;
    }

    @Nullable
    BulkTransfer transfer() {
        return transfer;
    }

    @Override
    public boolean isLargeRead() {
        return owner.isLargeRead(node());
    }

    @Override
    public boolean isUploading() {
        BulkTransfer current = transfer;
        return current != null
                && current.silentNanos() < 0
                && Objects.requireNonNull(route).kind() != TransportKind.HTTP3;
    }

    @Override
    public boolean hasAlternative() {
        return owner.hasAlternative(this);
    }

    @Override
    public void connectionReplaced(Channel replaced) {
        if (replaced == connection && owner.isRepeatable()) {
            abort(Status.UNAVAILABLE.withDescription("nothing arrives on the connection"));
        }
    }

    /** Fails an attempt that was sent, as if its transport had. */
    void abort(Status status) {
        ClientCall<?, R> clientCall = call;
        if (clientCall != null) {
            abortStatus = status;
            clientCall.cancel("the client has given up the attempt", null);
        }
    }

    /** gRPC calls this once the call can send, which shows that a connection to the node exists. */
    @Override
    public void onReady() {
        permit.recordConnected();
    }

    @Override
    public void onHeaders(Metadata headers) {
        transport.read(headers);
    }

    @Override
    public void onMessage(R message) {
        response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        call = null;
        BulkTransfer current = transfer;
        if (current != null) {
            current.end();
        }
        try {
            onCallClosed(
                    Objects.requireNonNull(route),
                    status.getCode() == Status.Code.CANCELLED
                            ? Objects.requireNonNullElse(abortStatus, status)
                            : status,
                    trailers);
        } finally {
            permit.end();
        }
    }

    private void onCallClosed(Route chosenRoute, Status status, Metadata trailers) {
        R received = response;
        if (status.isOk() && received != null) {
            permit.recordResponse(chosenRoute);
            owner.succeeded(this, received);
            return;
        }
        Failure failure = status.isOk()
                ? Failures.fromStatus(
                        Status.INTERNAL.withDescription("the call ended without a response message"), null, node())
                : Failures.fromStatus(status, trailers, node());
        if (!cancelled) {
            permit.recordFailure(chosenRoute, failure);
        }
        owner.failed(this, failure);
    }
}
