package io.meshkit.client.internal.watches;

import com.google.protobuf.Message;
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
import io.meshkit.client.internal.calls.NodeChannel;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import io.meshkit.client.internal.calls.TransportHeaders;
import io.meshkit.client.internal.calls.WatchConnections;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.transport.internal.ResponseProgress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC stream of a watch to one node. It queues incoming messages for the watch, and requests more only as
 * they are consumed (see {@link ReadAhead}). A slow consumer therefore applies backpressure, and the server keeps only
 * the stream's position instead of buffering messages.
 */
final class WatchStream extends ClientCall.Listener<WatchResponse> implements InFlight {
    /** A received message, or the end of the stream if the message is null. */
    record Arrival(
            @Nullable WatchResponse message, @Nullable Failure failure) {}

    /** The permit for one attempt on a node. It chooses the route (connection), and reports to the node's health. */
    private final AttemptPermit permit;

    private final Consumer<WatchStream> onUnhealthyNode;
    private final Executor executor;
    private final Runnable onArrival;
    private final LongConsumer onBytes;
    private final Predicate<NodeChannel> hasAlternative;
    private final ReadAhead readAhead = new ReadAhead();
    private final long startNanos = System.nanoTime();
    private final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();
    /** The unconsumed messages of the current batch. Used only during the watch's turns. */
    private final Deque<WatchResponse> batch = new ArrayDeque<>();

    private final TransportHeaders transport = new TransportHeaders();
    private @Nullable Route route;
    private @Nullable ClientCall<Message, WatchResponse> call;
    private WatchConnections.@Nullable Reservation reservation;
    private boolean cancelled;

    /** True if the last message was handed out, and has not been credited to the read-ahead yet. */
    private boolean hasConsumed;

    /**
     * Creates the stream.
     * @param executor runs the transport's callbacks, whose own pool would start a thread for each busy stream
     * @param onArrival called when {@link #poll} has something new
     * @param onBytes receives the size of each part of a message that arrives
     * @param onUnhealthyNode called repeatedly while the node is unhealthy; must not block
     */
    WatchStream(
            AttemptPermit permit,
            Executor executor,
            Runnable onArrival,
            LongConsumer onBytes,
            Consumer<WatchStream> onUnhealthyNode,
            Predicate<NodeChannel> hasAlternative) {
        this.hasAlternative = hasAlternative;
        this.onBytes = onBytes;
        this.executor = executor;
        this.onArrival = onArrival;
        this.permit = permit;
        this.onUnhealthyNode = onUnhealthyNode;
    }

    /** Connects, and sends the request as soon as there is a connection. */
    void start(MethodDescriptor<Message, WatchResponse> method, Message request, Metadata headers) {
        permit.chooseRoute(this, chosenRoute -> send(chosenRoute, method, request, headers));
    }

    private synchronized void send(
            Route chosenRoute, MethodDescriptor<Message, WatchResponse> method, Message request, Metadata headers) {
        if (cancelled) {
            permit.end();
            return;
        }
        route = chosenRoute;
        TransportHeaders.putDowngrade(chosenRoute, headers);
        try {
            reservation = permit.node().reserveWatchStream(chosenRoute);
            ClientCall<Message, WatchResponse> clientCall = reservation
                    .channel()
                    .newCall(method, ResponseProgress.observe(CallOptions.DEFAULT.withExecutor(executor), onBytes));
            call = clientCall;
            clientCall.start(this, headers);
            clientCall.request(ReadAhead.INITIAL);
            clientCall.sendMessage(request);
            clientCall.halfClose();
        } catch (RuntimeException e) {
            onClose(Status.INTERNAL.withDescription(String.valueOf(e)).withCause(e), new Metadata());
        }
    }

    @Override
    public void check(boolean unhealthy) {
        if (unhealthy) {
            onUnhealthyNode.accept(this);
        }
    }

    @Override
    public boolean hasAlternative() {
        return hasAlternative.test(node());
    }

    @Override
    public synchronized void connectionReplaced(Channel connection) {
        if (reservation != null && reservation.channel() == connection) {
            interrupt(localFailure(
                    ErrorCode.NO_QUORUM, "nothing arrives on the connection to node " + node().endpoint(), ""));
        }
    }

    @Override
    public boolean isStream() {
        return true;
    }

    /**
     * Returns the next message or the end of the stream, or null if neither has arrived. The previous message counts as
     * consumed, so more are requested once the read-ahead window has room.
     *
     * @param synced true once the initial state is complete
     */
    @Nullable
    Arrival poll(boolean synced) {
        if (batch.isEmpty()) {
            if (hasConsumed) {
                request(readAhead.onConsumed(synced));
            }
            Arrival arrival = arrivals.poll();
            hasConsumed = arrival != null;
            WatchResponse message = arrival == null ? null : arrival.message();
            if (message == null || !message.hasEarlier()) {
                return arrival;
            }
            // The server batches messages by embedding the preceding ones in the last one.
            batch.addAll(message.getEarlier().getMessagesList());
            batch.add(message.toBuilder().clearEarlier().build());
        }
        return new Arrival(batch.remove(), null);
    }

    private synchronized void request(int count) {
        if (count > 0 && call != null && !cancelled) {
            call.request(count);
        }
    }

    private void add(Arrival arrival) {
        arrivals.add(arrival);
        onArrival.run();
    }

    /** Cancels the stream, and queues the failure behind the received messages. Any thread may call it. */
    synchronized void interrupt(Failure failure) {
        if (!cancelled) {
            add(new Arrival(null, failure));
            cancel();
        }
    }

    /** Cancels the stream. Any thread may call it. */
    void cancel() {
        synchronized (this) {
            if (call != null && !cancelled) {
                call.cancel("the watch does not need this stream any more", null);
            }
            cancelled = true;
            if (reservation != null) {
                reservation.release();
            }
        }
        permit.end();
    }

    NodeChannel node() {
        return permit.node();
    }

    /** Reports to the node's health that it responded. */
    synchronized void recordResponse() {
        if (route != null) {
            permit.recordResponse(route);
        }
    }

    /** Reports a failure to the node's health; see {@link AttemptPermit#recordFailure}. */
    synchronized void recordFailure(Failure failure) {
        if (route != null) {
            permit.recordFailure(route, failure);
        }
    }

    /** Returns the node and transport of the stream, or null if it has no route yet. */
    synchronized @Nullable ResponseInfo info(int attempts) {
        return route == null ? null : transport.streamInfo(permit.node(), route, attempts, startNanos);
    }

    @Override
    public void onReady() {
        permit.recordConnected();
    }

    @Override
    public void onHeaders(Metadata headers) {
        transport.read(headers);
    }

    @Override
    public void onMessage(WatchResponse message) {

        add(new Arrival(message, null));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        add(new Arrival(null, status.isOk() ? null : Failures.fromWatchStatus(status, trailers, permit.node())));
    }

    static Failure localFailure(ErrorCode code, String message, String hint) {
        boolean mayHaveBeenSent = true;
        boolean fromNode = false;
        return new Failure(RegistryException.detail(code, message, hint).build(), mayHaveBeenSent, fromNode);
    }
}
