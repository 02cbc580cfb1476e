package io.meshkit.client.internal.calls;

import io.meshkit.api.internal.SendingTime;
import io.omnirelay.transport.internal.ResponseProgress;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** The progress of an attempt whose request or response may be large, and which therefore has a stream of its own. Thread-safe. */
final class BulkTransfer implements LongConsumer {
    private final NodeChannel node;
    private final LongSupplier clock;

    /** When the request should have arrived. */
    private final long sentNanos;

    private boolean receiving;
    private long responseBytes;
    private long firstNanos;
    private long lastNanos;
    private long nodeBytesAtFirst;
    private long nodeBytesAtLast;

    BulkTransfer(NodeChannel node, LongSupplier clock, int requestBytes) {
        this.node = node;
        this.clock = clock;
        this.sentNanos =
                clock.getAsLong() + (requestBytes < PathSpeed.LARGE_BYTES ? 0 : SendingTime.nanos(requestBytes));
    }

    /** Records bytes of the response. Its headers do not count, because they can come long before the message. */
    @Override
    public synchronized void accept(long bytes) {
        if (bytes <= ResponseProgress.HEADER_BYTES) {
            return;
        }
        responseBytes += bytes;
        lastNanos = clock.getAsLong();
        nodeBytesAtLast = node.bytesReceived();
        if (!receiving) {
            receiving = true;
            firstNanos = lastNanos;
            nodeBytesAtFirst = nodeBytesAtLast;
        }
    }

    synchronized boolean isReceiving() {
        return receiving;
    }

    /** Returns the time without progress, which is negative while a large request may still be on its way. */
    synchronized long silentNanos() {
        return clock.getAsLong() - (receiving ? lastNanos : sentNanos);
    }

    synchronized void end() {
        node.recordTransfer(responseBytes, nodeBytesAtLast - nodeBytesAtFirst, firstNanos, lastNanos);
    }
}
