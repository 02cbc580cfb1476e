package io.omnirelay.cli.mesh.watch;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ResyncReason;
import io.meshkit.v1.WatchResponse;

/** Shows a watch. Called by one thread. */
public interface WatchView {
    void received(WatchResponse message);

    /** The whole state follows again. */
    void resync(ResyncReason reason, String detail);

    void connected(String node);

    void disconnected(RegistryException cause);

    /** Called when nothing has arrived for a moment. */
    default void idle() {}

    /** Whether it has seen what it was waiting for. */
    default boolean isDone() {
        return false;
    }

    /** The exit code if the watch is interrupted before that. */
    default int interrupted() {
        return 0;
    }

    /** Called when nothing more will arrive. */
    default void end() {}
}
