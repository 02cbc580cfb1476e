package io.meshkit.bench.systems;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * A simulated application process with its own connection, leases and watch. The fleet benchmark runs thousands of them
 * to measure service discovery. Each system under test has an implementation. Thread-safe.
 *
 * <p>Each method makes one blocking attempt. If the connected node is down, a later attempt uses another node.
 */
public interface FleetInstance extends AutoCloseable {
    Duration TTL = Duration.ofSeconds(10);

    /** Keeps one registration alive. */
    interface Lease {
        /** Renews the lease. Returns false if it has expired. */
        boolean keepAlive() throws IOException, InterruptedException;
    }

    /** Returns the order in which an instance tries the nodes, so that the instances spread evenly over them. */
    static <T> List<T> connectionOrder(List<T> nodes, int instanceNumber) {
        List<T> order = new ArrayList<>(nodes);
        Collections.rotate(order, -instanceNumber);
        // Varies the fallback order too, so that the instances of a failed node do not all move to the same one.
        Collections.rotate(order.subList(1, order.size()), instanceNumber / order.size());
        return order;
    }

    /** Registers an endpoint of a service with a lease of {@link #TTL}. After a failure, it can be called again. */
    Lease register(String service, String id) throws IOException, InterruptedException;

    /**
     * Reads the endpoints of a service, and watches them until the watch fails.
     *
     * @param onChange receives the id of each changed endpoint, one at a time
     */
    void watch(String service, Consumer<String> onChange) throws IOException, InterruptedException;

    @Override
    void close();
}
