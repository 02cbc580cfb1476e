package io.meshkit.server.runtime.calls;

import com.google.protobuf.Message;

/** The response stream of an RPC of the kind DOWNLOAD. Not thread-safe. */
public interface DownloadSink {
    /** Queues a message, whether or not the client has read the earlier ones. */
    void send(Message message);

    /**
     * Waits until the client has read what was sent, and for at least this long.
     *
     * @throws io.meshkit.api.RegistryException if the call has ended, or the caller has lost access
     */
    void awaitReady(long nanosMin);
}
