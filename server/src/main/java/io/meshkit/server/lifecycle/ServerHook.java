package io.meshkit.server.lifecycle;

/**
 * Receives this process's status, so that it can report it to others: the service manager that runs it, for example. A
 * new hook adds its line to {@link io.meshkit.server.RegistryServer#hooks}.
 *
 * <p>The calls come one at a time and hold up the start or the stop, so they must be quick. What they throw is logged,
 * and changes nothing.
 */
public interface ServerHook {
    /** A step of the start begins, for example {@code client ports}. A node that restarts itself begins again. */
    default void starting(String step) {}

    /** The start is complete: every port is open. The node may still wait for a majority of the members. */
    default void started() {}

    /** After {@link #started()}: the node can serve linearizable reads. Again if it has had to restart itself. */
    default void ready() {}

    /** Called every second from the end of the start on, as long as the node can read its own state and write. */
    default void alive() {}

    /** Called every second in place of {@link #alive()} while the node is stuck, for example on its disk. */
    default void stuck(String why) {}

    /** The process was asked to stop, and begins to close the node. */
    default void stopping() {}
}
