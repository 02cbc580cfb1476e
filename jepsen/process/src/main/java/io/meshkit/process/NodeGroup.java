package io.meshkit.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A group of server processes that a test or benchmark starts and stops together. They are killed when the group is
 * closed or this JVM exits, unless it is killed with SIGKILL. Thread-safe.
 */
public final class NodeGroup implements AutoCloseable {
    private static final Duration STOP_GRACE = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int LOG_TAIL_LINES = 20;

    private final List<SupervisedProcess> nodes;
    private final Cleanup cleanup;

    /** Creates the group without starting the nodes. */
    public NodeGroup(List<? extends SupervisedProcess> nodes) {
        this.nodes = List.copyOf(nodes);
        this.cleanup = new Cleanup("end-nodes", () -> {
            for (SupervisedProcess node : this.nodes) {
                node.disableRestarts();
                var unused = node.kill();
            }
        });
    }

    /**
     * Polls a condition until it holds.
     *
     * @param nodes the processes that must keep running meanwhile
     * @throws IOException with the tail of the log, if a process exits or the timeout passes
     */
    public static void awaitReady(
            List<? extends SupervisedProcess> nodes, BooleanSupplier readinessCheck, Duration timeout)
            throws IOException, InterruptedException {
        boolean isReady = ConditionPoller.await(timeout.toMillis(), POLL_INTERVAL.toMillis(), () -> {
            if (readinessCheck.getAsBoolean()) {
                return true;
            }
            for (SupervisedProcess node : nodes) {
                requireRunning(node);
            }
            return false;
        });
        if (!isReady) {
            StringBuilder message = new StringBuilder("the nodes are not ready after " + timeout.toSeconds() + " s");
            nodes.forEach(node -> message.append("\n" + node.id() + ":\n" + node.lastLines(LOG_TAIL_LINES)));
            throw new IOException(message.toString());
        }
    }

    private static void requireRunning(SupervisedProcess node) throws IOException {
        if (!node.isRunning()) {
            throw new IOException(node.id() + " is not running; the end of " + node.console() + ":\n"
                    + node.lastLines(LOG_TAIL_LINES));
        }
    }

    public List<SupervisedProcess> nodes() {
        return nodes;
    }

    /** Starts every node that is not running. */
    public void start() throws IOException {
        for (SupervisedProcess node : nodes) {
            node.start();
        }
    }

    /**
     * Kills a node and waits for it to exit.
     *
     * @throws IOException with the tail of its log, if it was not running
     */
    public void kill(String id) throws IOException, InterruptedException {
        SupervisedProcess node = nodes.stream()
                .filter(candidate -> candidate.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no node " + id));
        requireRunning(node);
        var unused = node.kill();
    }

    /** Stops all nodes with SIGTERM, and kills those that take too long. They can be started again. */
    public void stop() throws InterruptedException {
        nodes.forEach(SupervisedProcess::beginStop);
        for (SupervisedProcess node : nodes) {
            var unused = node.finishStop(STOP_GRACE);
        }
    }

    /** Kills the running nodes, and prevents restarts. */
    @Override
    public void close() {
        cleanup.close();
    }
}
