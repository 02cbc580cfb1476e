package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.os.Capability;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Injects one kind of fault, such as a crash or a partition, into the cluster of a Jepsen-style test. The runner calls
 * {@link #prepare} before the nodes start, {@link #inject} at each scheduled time, and {@link #finish} after the load.
 * Methods are called on the runner's single fault thread unless noted otherwise.
 */
public interface Nemesis {
    /** Returns the name on the command line, for example {@code partition:leader}. */
    String name();

    /** Returns the operating system features that the fault requires. */
    default Set<Capability> requiredCapabilities() {
        return Set.of();
    }

    /** Returns the names of the workloads that create what this fault acts on. */
    default List<String> requiredWorkloads() {
        return List.of();
    }

    /** Returns true if the fault has lasting effects, so that a test run must not combine it with other faults. */
    default boolean needsSeparateRun() {
        return false;
    }

    /** Called before the first start of the nodes. */
    default void prepare(FaultContext context) throws IOException, InterruptedException {}

    /** Returns true if this fault must be healed after any simultaneous ones, which could block its recovery. */
    default boolean isHealedLast() {
        return false;
    }

    /** Returns how long the load must continue after an injection, for a fault that depends on load. */
    default Duration requiredLoadDuration() {
        return Duration.ZERO;
    }

    /** Starts a fault, which lasts until the injection is healed. */
    Injection inject(FaultContext context) throws IOException, InterruptedException;

    /**
     * Returns true while a fault that consists of several injections still has some to make. The runner then keeps the
     * client load running. Called on any thread.
     */
    default boolean isUnfinished() {
        return false;
    }

    /**
     * Completes a fault that consists of several injections, after the client load has ended.
     *
     * @return counters that prove that the whole sequence had an effect; empty if each injection reports its own
     */
    default SequencedMap<String, Long> finish(FaultContext context) throws IOException, InterruptedException {
        return new LinkedHashMap<>();
    }
}
