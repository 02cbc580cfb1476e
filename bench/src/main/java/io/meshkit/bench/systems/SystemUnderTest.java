package io.meshkit.bench.systems;

import io.meshkit.process.NodeGroup;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A system that the benchmark compares (see {@link SystemKind}), run as a cluster of three local processes.
 * Subclasses configure the processes and create the clients. Not thread-safe.
 *
 * <p>{@link #start} returns once the processes are running, which may be before they serve requests.
 */
public abstract class SystemUnderTest implements AutoCloseable {
    /** A running node. */
    public record Member(String name, long pid) {}

    private final NodeGroup group;

    SystemUnderTest(List<SupervisedProcess> nodes) {
        this.group = new NodeGroup(nodes);
    }

    /** Returns a one-line description of the system and its configuration, for reports. */
    public abstract String description();

    /**
     * Opens a new client.
     *
     * @param transport the transport of the registry's client, or empty for the default; other systems ignore it
     * @param nodes the nodes that the client may call, at least one
     */
    public abstract Driver openDriver(Dataset dataset, String transport, List<String> nodes) throws IOException;

    /**
     * Returns a factory of simulated application instances for the fleet workload. An instance's number selects its
     * node, to which it connects on its first call.
     */
    public abstract IntFunction<FleetInstance> instanceFactory() throws IOException;

    public List<String> nodeNames() {
        return group.nodes().stream().map(SupervisedProcess::id).toList();
    }

    /** Returns the running nodes, ordered by name. */
    public List<Member> runningMembers() {
        return group.nodes().stream()
                .flatMap(node -> node.pid().stream().mapToObj(pid -> new Member(node.id(), pid)))
                .toList();
    }

    /** Starts every node that is not running, with its existing data. */
    public void start() throws IOException {
        group.start();
    }

    /** Kills a node with SIGKILL and waits for it to exit. */
    public void kill(String node) throws IOException, InterruptedException {
        group.kill(node);
    }

    /** Stops all nodes gracefully. */
    public void stop() throws InterruptedException {
        group.stop();
    }

    @Override
    public void close() throws InterruptedException {
        try (group) {
            group.stop();
        }
    }
}
