package io.meshkit.server.runtime.lifecycle;

/**
 * A listener for the lifecycle of the server process, used for example to notify systemd. Hooks are registered in
 * {@link io.meshkit.server.RegistryServer#hooks}.
 *
 * <p>Calls are serialized and block start-up or shutdown, so they must be quick. Exceptions are logged and ignored.
 */
public interface ServerHook {
    /** Called when a start-up step, such as {@code client ports}, begins. The steps repeat after a self-restart. */
    default void starting(String step) {}

    /** Called about every second while the start waits for other members, which can take any time. */
    default void waiting(String reason) {}

    /** Called when every port is open. The node may still be waiting for a majority. */
    default void started() {}

    /** Called after each start, once the node can serve linearizable reads. */
    default void ready() {}

    /** Called every second after start-up, as long as the node can read its own state and makes progress. */
    default void alive() {}

    /** Called every second in place of {@link #alive()} while the node is stuck, for example on its disk. */
    default void stuck(String reason) {}

    /** Called when the process begins to shut down. */
    default void stopping() {}
}
