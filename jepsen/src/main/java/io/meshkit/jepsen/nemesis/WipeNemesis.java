package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.disk.FileTrees;
import io.meshkit.v1.GetQuorumStatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A nemesis (fault injector) that simulates the loss of a node's disk: it kills the node and empties its data
 * directory. When the fault is healed, the node is restarted normally and must recover by itself. The test reports
 * evidence that the fault took effect: 1 if the node serves and votes again, otherwise 0.
 */
record WipeNemesis() implements Nemesis {
    /** How long to wait for all nodes to be ready. Wiping is safe only if the other nodes hold all the data. */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

    /** If the load saturates the CPUs, even an undamaged node can need over a minute to restart and catch up. */
    static final long RECOVERY_TIMEOUT_MS = 120_000;

    private static final long POLL_INTERVAL_MS = 100;

    /** The membership value of every voting member in the status, including the leader. */
    static final String VOTER = "follower";

    @Override
    public String name() {
        return "wipe";
    }

    @Override
    public boolean needsSeparateRun() {
        return true;
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        Node node = context.pickVictim();
        if (!context.cluster().isReady(context.cluster().awaitReady(READY_TIMEOUT))) {
            return new Injection(node.id(), () -> Evidence.noEffect("not wiped: not every member was up to date"));
        }
        node.kill();
        FileTrees.deleteContents(node.data());
        // The lambda runs when the fault is healed.
        return new Injection(node.id(), () -> {
            node.start();
            return Evidence.of("serves and votes with new data", awaitRecovery(context, node) ? 1 : 0);
        });
    }

    /** Waits until the node serves and votes again. Returns false if it exits or the time is up. */
    static boolean awaitRecovery(FaultContext context, Node node) throws InterruptedException {
        long start = System.nanoTime();
        while (node.isRunning() && System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(RECOVERY_TIMEOUT_MS)) {
            if (servesAndVotes(context, node)) {
                return true;
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
        return false;
    }

    static boolean servesAndVotes(FaultContext context, Node node) {
        GetQuorumStatusResponse status = context.cluster().queryStatuses().get(node.id());
        return status != null && status.getReady() && isVoter(status);
    }

    private static boolean isVoter(GetQuorumStatusResponse status) {
        return status.getMembersList().stream()
                .anyMatch(member -> member.getNode().equals(status.getNode())
                        && member.getMembership().equals(VOTER));
    }
}
