package io.meshkit.server.security.admission;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * Wraps a server-streaming call, such as a watch, and counts (charges) the bytes of responses that its client has not
 * yet received against the caller's memory budget, through the call's admission {@link Permit}. While the caller has no
 * budget left for unsent responses, {@link #isReady} returns false, so the stream is slowed down instead of failed. The
 * handler is not notified when there is room again, and must poll.
 *
 * <p>Thread-safe, because {@link StalledStreams} closes it from another thread.
 */
final class ChargedStream<Q, R> extends ChargedCall<Q, R> {
    static final int WINDOW_BYTES_MAX = 32 << 10;
    static final int WINDOW_BYTES_MIN = 2 << 10;

    /** The transport's on-ready threshold. Unsent bytes below it cannot be observed, so they are charged up front. */
    private final int windowBytes;

    /** True while the transport is not ready. Responses sent in this state are charged to the permit. */
    private boolean blocked;

    private boolean closed;

    ChargedStream(ServerCall<Q, R> call, Permit permit, StalledStreams stalledStreams, int windowBytes) {
        super(call, permit, stalledStreams);
        this.windowBytes = windowBytes;
        call.setOnReadyThreshold(windowBytes);
    }

    /** Chooses the on-ready threshold: large for throughput while memory use is low, and small otherwise. */
    static int windowBytes(Admission admission) {
        return admission.total(Resource.MEMORY) < admission.limits.get().memoryBytesMax() / 8
                ? WINDOW_BYTES_MAX
                : WINDOW_BYTES_MIN;
    }

    @Override
    int prepaidBytes() {
        return windowBytes;
    }

    @Override
    public boolean isReady() {
        if (!super.isReady()) {
            return false;
        }
        // The transport's onReady callback may still be queued, so refund the charges here.
        onTransportReady();
        if (permit.hasRoom(Resource.RESPONSES)) {
            return true;
        }
        // Free some budget by closing streams whose clients have stopped reading.
        stalledStreams.closeStalled();
        return false;
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(R response) {
        if (closed) {
            return;
        }
        super.sendMessage(response);
        if (!super.isReady()) {
            // The response is already queued, so charge it even if that exceeds the limit.
            permit.overdraw(Resource.RESPONSES, sizeOf(response));
            if (!blocked) {
                blocked = true;
                stalledStreams.add(this);
            }
        }
    }

    @Override
    synchronized void onTransportReady() {
        if (blocked && !closed && super.isReady()) {
            blocked = false;
            stalledStreams.remove(this);
            // Refund everything that was charged for responses.
            permit.refund(Resource.RESPONSES, Long.MAX_VALUE);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            stalledStreams.remove(this);
            super.close(status, trailers);
        }
    }

    @Override
    synchronized void onEnded() {
        closed = true;
        stalledStreams.remove(this);
        super.onEnded();
    }
}
