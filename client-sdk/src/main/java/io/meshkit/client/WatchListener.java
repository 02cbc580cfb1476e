package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.WatchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a watch, one call at a time, in order, on the watch's own thread. It may block, which slows
 * only its own stream. Exceptions that it throws are logged, and the watch continues with the next message.
 */
@FunctionalInterface
public interface WatchListener {
    /**
     * The next message of one unbroken stream, as watch.proto orders them: opened, state*, synced, then changes and
     * bookmarks. Connections come and go beneath it. After {@link #onResync} the order begins anew.
     */
    void onMessage(WatchResponse message);

    /**
     * The stream could not resume where it was. A fresh initial state follows, which replaces everything that was
     * delivered before.
     */
    default void onResync(ResyncReason reason, String detail) {}

    /** A node has taken the watch. */
    default void onConnected(String node) {}

    /** The connection is gone, or could not be made; the watch tries again by itself. */
    default void onDisconnected(RegistryException cause) {}

    /**
     * The last call, made once.
     *
     * @param failure why the watch has ended; null if it was closed, or was asked to end when synced
     */
    default void onClosed(@Nullable RegistryException failure) {}
}
