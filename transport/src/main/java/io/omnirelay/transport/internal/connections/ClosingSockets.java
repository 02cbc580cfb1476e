package io.omnirelay.transport.internal.connections;

import io.netty.channel.Channel;
import java.util.HashSet;
import java.util.Set;

/**
 * Closes evicted TCP connections. Each keeps its file descriptor until its event loop has closed it, so the listeners
 * stop accepting while too many are waiting for that. Thread-safe.
 */
final class ClosingSockets {
    private final int max;
    private final Set<Channel> pausedListeners = new HashSet<>();
    private int count;

    ClosingSockets(int max) {
        this.max = max;
    }

    synchronized void close(Channel connection) {
        count++;
        // The listener's thread may not have given the connection an event loop yet.
        connection
                .parent()
                .eventLoop()
                .execute(() -> connection.eventLoop().execute(() -> {
                    // Bypasses the pipeline's close(), in which TLS and HTTP/2 would wait for the client.
                    connection.unsafe().close(connection.newPromise());
                    onClosed();
                }));
    }

    /** Must be called on the listener's event loop. */
    synchronized void pauseIfBehind(Channel listener) {
        if (count >= max) {
            pausedListeners.add(listener);
            listener.config().setAutoRead(false);
        }
    }

    private synchronized void onClosed() {
        if (--count < max) {
            pausedListeners.forEach(listener ->
                    listener.eventLoop().execute(() -> listener.config().setAutoRead(true)));
            pausedListeners.clear();
        }
    }
}
