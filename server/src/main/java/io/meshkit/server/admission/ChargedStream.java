package io.meshkit.server.admission;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * A stream of responses, such as a watch. It is not ready while its identity may have no more responses in flight, so it is
 * slowed down instead of refused. Its handler is not notified when there is room again, and has to check periodically.
 *
 * <p>Thread-safe, because {@link StalledStreams} ends it from another thread.
 */
final class ChargedStream<Q, R> extends ChargedCall<Q, R> {
    static final int WINDOW_BYTES_MAX = 32 << 10;
    static final int WINDOW_BYTES_MIN = 2 << 10;

    /** The transport is ready while it has fewer unsent bytes than this. They cannot be observed, so they are prepaid. */
    private final int windowBytes;

    /** Whether responses are charged, because the transport has not been ready since it got them. */
    private boolean blocked;

    private boolean closed;

    ChargedStream(ServerCall<Q, R> call, Permit permit, StalledStreams stalled, int windowBytes) {
        super(call, permit, stalled);
        this.windowBytes = windowBytes;
        call.setOnReadyThreshold(windowBytes);
    }

    /** A large window lets a busy stream send more at a time, but thousands of them would not fit in memory. */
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
        // The notification may still be waiting for the CPU.
        ready();
        if (permit.hasRoom(Resource.RESPONSES)) {
            return true;
        }
        stalled.endAll();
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
            permit.overdraw(Resource.RESPONSES, sizeOf(response));
            if (!blocked) {
                blocked = true;
                stalled.add(this);
            }
        }
    }

    @Override
    synchronized void ready() {
        if (blocked && !closed && super.isReady()) {
            blocked = false;
            stalled.remove(this);
            permit.refund(Resource.RESPONSES, Long.MAX_VALUE);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            stalled.remove(this);
            super.close(status, trailers);
        }
    }

    @Override
    synchronized void ended() {
        closed = true;
        stalled.remove(this);
        super.ended();
    }
}
