package io.omnirelay.transport.http3;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects HTTP/3 streams on which the client has sent STOP_SENDING, which is how it cancels a request that it has
 * already sent completely.
 *
 * <p>Netty has no event for that frame. A write fails only if it happens within one round trip of the frame's arrival,
 * and a later one hangs forever. The only other sign is that the stream's capacity turns into an error code, which this
 * class reads by reflection from a non-public Netty method. If that method is missing, cancelled requests run until
 * their deadline. Runs on the event loop.
 */
final class StopSendingDetector {
    private static final Logger LOG = LoggerFactory.getLogger(StopSendingDetector.class);

    /**
     * The "done" code of quiche, the native QUIC library, for a busy or closing connection. Lower values are errors.
     */
    private static final long DONE = -1;

    private @Nullable Method capacityMethod;
    private boolean supported = true;

    /** Returns true if the client has stopped this open stream. */
    boolean isStopped(QuicStreamChannel stream) {
        return stream.isActive() && !stream.isOutputShutdown() && capacity(stream.parent(), stream.streamId()) < DONE;
    }

    /**
     * Returns true once quiche has freed a stream that Netty has closed. If STOP_SENDING arrives late, quiche keeps the
     * stream, which counts against the client's limit on open streams, until its capacity is queried. This method makes
     * that query.
     */
    boolean isReleased(QuicChannel connection, long streamId) {
        return !supported || capacity(connection, streamId) < DONE;
    }

    /** Returns the stream's capacity in bytes, an error code below {@link #DONE}, or 0 if it is unknown. */
    private long capacity(QuicChannel connection, long streamId) {
        if (capacityMethod == null && supported) {
            capacityMethod = findCapacityMethod(connection.getClass());
            supported = capacityMethod != null;
        }
        if (capacityMethod == null) {
            return 0;
        }
        try {
            return (long) capacityMethod.invoke(connection, streamId);
        } catch (ReflectiveOperationException e) {
            capacityMethod = null;
            supported = false;
            return 0;
        }
    }

    private static @Nullable Method findCapacityMethod(Class<?> type) {
        try {
            Method capacityMethod = type.getDeclaredMethod("streamCapacity", long.class);
            capacityMethod.setAccessible(true);
            return capacityMethod;
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn(
                    "This Netty version does not report STOP_SENDING; cancelled HTTP/3 requests keep"
                            + " running until their deadline. Use the Netty version that this release ships"
                            + " with",
                    e);
            return null;
        }
    }
}
