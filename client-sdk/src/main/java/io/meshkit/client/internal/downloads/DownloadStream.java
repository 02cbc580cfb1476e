package io.meshkit.client.internal.downloads;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ResponseInfo;
import io.meshkit.client.internal.calls.AttemptPermit;
import io.meshkit.client.internal.calls.Failures;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.InFlight;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import io.meshkit.client.internal.calls.TransportHeaders;
import io.meshkit.client.internal.calls.WatchConnections.Reservation;
import io.meshkit.client.internal.threads.ClientThreads;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a download on one node. Other threads only queue its events, and the thread in {@link #receive} handles
 * them. It requests a message for each that was consumed, so a slow consumer slows the node down.
 */
final class DownloadStream<Q, R> extends ClientCall.Listener<R> implements InFlight {
    private static final int READ_AHEAD = 16;

    private final AttemptPermit permit;
    private final long timeoutNanos;
    private final BooleanSupplier hasHealthyAlternative;
    private final long startNanos = System.nanoTime();
    private final BlockingQueue<Event<R>> events = new LinkedBlockingQueue<>();
    private final TransportHeaders transport = new TransportHeaders();
    private volatile boolean isUnhealthy;
    private volatile boolean hasHeaders;
    private volatile @Nullable Reservation reservation;
    private @Nullable Route route;
    private @Nullable R lastMessage;

    private sealed interface Event<R> {}

    private record Routed<R>(Route route) implements Event<R> {}

    private record Received<R>(R message) implements Event<R> {}

    private record Ended<R>(@Nullable Failure failure) implements Event<R> {}

    DownloadStream(AttemptPermit permit, long timeoutNanos, BooleanSupplier hasHealthyAlternative) {
        this.hasHealthyAlternative = hasHealthyAlternative;
        this.permit = permit;
        this.timeoutNanos = timeoutNanos;
    }

    /** Makes the call, and returns why it has failed, or null. An exception of the consumer cancels it. */
    @Nullable
    Failure receive(MethodDescriptor<Q, R> method, Q request, Metadata headers, Consumer<R> consumer)
            throws InterruptedException {
        ClientCall<Q, R> call = null;
        try {
            permit.chooseRoute(this, chosen -> events.add(new Routed<>(chosen)));
            while (true) {
                switch (next()) {
                    case Routed<R>(Route chosen) -> call = start(chosen, method, request, headers);
                    case Received<R>(R message) -> {
                        lastMessage = message;
                        permit.recordResponse(Objects.requireNonNull(route));
                        consumer.accept(message);
                        Objects.requireNonNull(call).request(1);
                    }
                    case Ended<R> end -> {
                        if (end.failure() != null && route != null) {
                            permit.recordFailure(route, end.failure());
                        }
                        return end.failure();
                    }
                }
            }
        } finally {
            if (call != null) {
                call.cancel("the download has ended", null);
            }
            Reservation reserved = reservation;
            if (reserved != null) {
                reserved.release();
            }
            permit.end();
        }
    }

    private ClientCall<Q, R> start(Route chosen, MethodDescriptor<Q, R> method, Q request, Metadata headers) {
        route = chosen;
        TransportHeaders.putDowngrade(chosen, headers);
        Reservation reserved = permit.node().reserveWatchStream(chosen);
        reservation = reserved;
        ClientCall<Q, R> call =
                reserved.channel().newCall(method, CallOptions.DEFAULT.withExecutor(ClientThreads.WATCHES));
        call.start(this, headers);
        call.request(READ_AHEAD);
        call.sendMessage(request);
        call.halfClose();
        return call;
    }

    /** Once the file has begun, a healthy node may be silent for longer than the timeout, to keep to a rate limit. */
    private Event<R> next() throws InterruptedException {
        Event<R> event;
        do {
            event = events.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        } while (event == null && lastMessage != null && !isUnhealthy);
        return event == null ? silence() : event;
    }

    private Ended<R> silence() {
        return new Ended<>(new Failure(
                RegistryException.detail(
                                ErrorCode.NO_QUORUM,
                                "nothing arrives from node " + permit.node().endpoint(),
                                "To check the quorum, run: omnirelay quorum status")
                        .build(),
                true,
                false));
    }

    /** Returns null if no message has arrived. */
    @Nullable
    R lastMessage() {
        return lastMessage;
    }

    /** Returns the node and transport of the attempt, or null if it had no connection. */
    @Nullable
    ResponseInfo info(int attempts) {
        return route == null ? null : transport.streamInfo(permit.node(), route, attempts, startNanos);
    }

    @Override
    public void check(boolean unhealthy) {
        isUnhealthy = unhealthy;
        // Nothing is lost by going to another node before the first message.
        if (unhealthy && !hasHeaders && hasHealthyAlternative.getAsBoolean()) {
            events.add(silence());
        }
    }

    @Override
    public boolean isStream() {
        return true;
    }

    @Override
    public void connectionReplaced(Channel connection) {
        Reservation reserved = reservation;
        if (reserved != null && reserved.channel() == connection) {
            events.add(silence());
        }
    }

    @Override
    public void onReady() {
        permit.recordConnected();
    }

    @Override
    public void onHeaders(Metadata headers) {
        hasHeaders = true;
        transport.read(headers);
    }

    @Override
    public void onMessage(R message) {
        events.add(new Received<>(message));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        events.add(new Ended<>(status.isOk() ? null : Failures.fromWatchStatus(status, trailers, permit.node())));
    }
}
