package io.meshkit.bench.systems;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * One process of a fleet, as the system sees it: a connection of its own, leases and a watch. Thread-safe.
 *
 * <p>Each method makes one attempt and blocks. If the connection's node is gone, a later attempt goes to another one.
 */
public interface Instance extends AutoCloseable {
    Duration TTL = Duration.ofSeconds(10);

    /** Keeps one registration alive. */
    interface Lease {
        /** Returns false if the lease has expired. */
        boolean keepAlive() throws IOException, InterruptedException;
    }

    /** Registers an endpoint of a service with a lease of {@link #TTL}. After a failure, it can be called again. */
    Lease register(String service, String id) throws IOException, InterruptedException;

    /**
     * Reads the endpoints of a service, and follows their changes until the watch breaks.
     *
     * @param onChange receives the id of each changed endpoint, one at a time
     */
    void watch(String service, Consumer<String> onChange) throws IOException, InterruptedException;

    @Override
    void close();
}
