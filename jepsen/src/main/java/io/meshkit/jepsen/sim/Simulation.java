package io.meshkit.jepsen.sim;

import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.history.History;
import io.meshkit.v1.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs one schedule (list of steps) in the deterministic cluster simulation. After the last step it heals all faults,
 * waits for the nodes to converge, and checks the recorded history with the same checkers as the tests against real
 * processes. Not thread-safe.
 */
public final class Simulation {
    static final int CLIENTS = 4;
    static final int KEYS = 2;
    static final int WATCHES = 2;

    private static final int SETTLE_ROUNDS = 60;
    /** The maximum number of messages that one {@code Step.Run} delivers while the cluster settles. */
    private static final int SETTLE_MESSAGES = 2_000;

    private static final int TICK_MS = 200;
    private static final Set<String> REGISTER_OPERATIONS = Set.of("read", "write", "cas", "delete");
    private static final Set<String> SHARD_OPERATIONS = Set.of("shard-assign");
    private static final Set<String> RBAC_OPERATIONS = Set.of("rbac-grant", "rbac-revoke", "write");

    /** Creates the nodes. Tests supply nodes with deliberate bugs. */
    @FunctionalInterface
    interface NodeFactory {
        SimNode create(int id, int nodes, SimCluster world);
    }

    private final SimCluster cluster;

    private Simulation(Schedule schedule, NodeFactory nodeFactory) {
        cluster = new SimCluster(schedule.nodes(), nodeFactory);
    }

    /** Runs the schedule with nodes that have no deliberate bugs. */
    public static SimResult run(Schedule schedule) {
        return run(schedule, SimNode::withoutBugs);
    }

    static SimResult run(Schedule schedule, NodeFactory nodeFactory) {
        return new Simulation(schedule, nodeFactory).run(schedule.steps());
    }

    private SimResult run(List<Step> steps) {
        String phase = "setting up";
        try {
            setUp();
            int number = 0;
            for (Step step : steps) {
                phase = "step " + number++ + ", " + step;
                cluster.step(step);
            }
            phase = "healing";
            heal();
        } catch (BrokenInvariant e) {
            return result(Optional.of(e.getMessage() + " (" + phase + ")"), List.of());
        } catch (RuntimeException e) {
            // The state machine halts a node by throwing, and any other exception is a bug too.
            return result(Optional.of("a member crashed: " + e + " (" + phase + ")"), List.of());
        }
        List<Judgement> judgements = checkHistory();
        Optional<String> failure = judgements.stream()
                .filter(judgement -> judgement.verdict() == Verdict.INVALID)
                .map(judgement -> judgement.checker() + ": "
                        + judgement.counterexamples().getFirst().what())
                .findFirst();
        return result(failure, judgements);
    }

    private SimResult result(Optional<String> failure, List<Judgement> judgements) {
        return new SimResult(
                failure,
                judgements,
                cluster.history().toHistory(),
                cluster.trace(),
                cluster.invariants().checkCount(),
                cluster.invariants().failovers.failoverCount());
    }

    private List<Judgement> checkHistory() {
        List<Judgement> judgements = new ArrayList<>();
        judgements.addAll(Checkers.check("register", cluster.history().filter(REGISTER_OPERATIONS::contains)));
        judgements.addAll(Checkers.check("shard", cluster.history().filter(SHARD_OPERATIONS::contains)));
        History rbacHistory = cluster.history().filter(RBAC_OPERATIONS::contains);
        Checkers.forWorkload("rbac").forEach(checker -> judgements.add(checker.check(rbacHistory)));
        History leaseHistory = cluster.history().filter(operationName -> operationName.startsWith("lease-"));
        Checkers.forWorkload("lease").forEach(checker -> judgements.add(checker.check(leaseHistory)));
        return judgements;
    }

    /** Elects node 0, and commits the initial records, which are proposed without a deadline. */
    private void setUp() {
        cluster.step(new Step.Elect(0));
        for (Command command : SimRequests.setup(KEYS)) {
            var unused = cluster.node(0).propose(command, Long.MAX_VALUE);
        }
        for (int i = 0; i < SimRequests.setup(KEYS).size(); i++) {
            cluster.step(new Step.Run(SETTLE_MESSAGES));
        }
    }

    /** Restores all nodes and links. The cluster must then elect a leader and converge on one log index. */
    private void heal() {
        cluster.step(new Step.Heal());
        for (int node = 0; node < cluster.nodeCount(); node++) {
            cluster.step(new Step.Restart(node));
        }
        for (int round = 0; round < SETTLE_ROUNDS; round++) {
            if (cluster.leader().isEmpty()) {
                cluster.step(new Step.Elect(round % cluster.nodeCount()));
            }
            cluster.step(new Step.Tick(TICK_MS));
            cluster.step(new Step.Run(SETTLE_MESSAGES));
            if (cluster.hasConverged()) {
                finish();
                return;
            }
        }
        throw new BrokenInvariant("the members did not converge after all faults were healed");
    }

    /** Performs the clients' final reads, and records the state of every node. */
    private void finish() {
        cluster.abandonPendingRequests();
        int leader = cluster.leader().orElseThrow();
        for (int key = 0; key < KEYS; key++) {
            // Client number "key" reads that key from the leader, so that each read has its own client.
            cluster.step(new Step.Op(key, leader, Step.Kind.READ, key));
        }
        cluster.step(new Step.Run(SETTLE_MESSAGES));
        cluster.abandonPendingRequests();
        cluster.recordFinalState();
    }
}
