package io.meshkit.bench.systems;

import io.meshkit.process.NodeGroup;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A system of three processes on this machine, with data of its own. Not thread-safe.
 *
 * <p>{@link #start} returns when the processes run; that they serve is seen by asking them.
 */
public abstract class Contender implements AutoCloseable {
    /** A node that runs. */
    public record Member(String name, long pid) {}

    private final NodeGroup group;

    Contender(List<SupervisedProcess> nodes) {
        this.group = new NodeGroup(nodes);
    }

    /** What it is and how it is set up, for people, on one line. */
    public abstract String description();

    /**
     * A new client.
     *
     * @param transport of the registry's client, or empty for its own choice; other systems have one only
     * @param nodes     those that it may ask, at least one
     */
    public abstract Driver open(Dataset dataset, String transport, List<String> nodes) throws IOException;

    /** Creates the instances of a fleet by their number, which spreads them over the nodes. They connect at their first call. */
    public abstract IntFunction<Instance> instances() throws IOException;

    /** The names of its nodes. */
    public List<String> nodes() {
        return group.nodes().stream().map(SupervisedProcess::id).toList();
    }

    /** The nodes that run, in the order of their names. */
    public List<Member> members() {
        return group.nodes().stream()
                .flatMap(node -> node.pid().stream().mapToObj(pid -> new Member(node.id(), pid)))
                .toList();
    }

    /** Starts every node that does not run. What they kept is there again. */
    public void start() throws IOException {
        group.start();
    }

    /** Ends a node by signal 9 and waits for its end. */
    public void kill(String node) throws IOException, InterruptedException {
        group.kill(node);
    }

    /** Ends all nodes in good order. */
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
