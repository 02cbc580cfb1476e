package io.meshkit.bench.run.loop;

import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.systems.Driver;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A system under test together with the client that calls it, reported under one name such as {@code meshkit/grpc}. One
 * system can be measured through several clients.
 *
 * @param nodes the system's processes on this machine
 * @param writesKeys whether this target writes the keys before the first round; one target per system suffices
 * @param pinning if not null, supplies the clients to measure instead of {@code driver}
 */
public record BenchmarkTarget(
        String name,
        Driver driver,
        LocalNodes nodes,
        boolean writesKeys,
        @Nullable Pinning pinning) {
    public BenchmarkTarget(String name, Driver driver, LocalNodes nodes, boolean writesKeys) {
        this(name, driver, nodes, writesKeys, null);
    }

    public static BenchmarkTarget writingKeys(String name, Driver driver, LocalNodes nodes) {
        return new BenchmarkTarget(name, driver, nodes, true);
    }

    public static BenchmarkTarget withExistingKeys(String name, Driver driver, LocalNodes nodes) {
        return new BenchmarkTarget(name, driver, nodes, false);
    }

    /** Supplies clients that call a single node. Each measurement chooses again, because the leader can change. */
    public interface Pinning {
        String findLeader() throws IOException, InterruptedException;

        /** Returns the node to measure while the given node is the leader. */
        String chooseNode(String leader);

        /** Returns a connected client that calls only this node. The caller must not close it. */
        Driver clientOf(String node) throws IOException, InterruptedException;

        void close();
    }

    /** Closes the clients. */
    public void close() {
        driver.close();
        if (pinning != null) {
            pinning.close();
        }
    }
}
