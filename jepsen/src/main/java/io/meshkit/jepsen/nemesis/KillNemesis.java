package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Node;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A fault injector ("nemesis", as in Jepsen) that crashes one node or all of them with SIGKILL, and restarts them when
 * the fault is healed. As evidence that the fault took effect, it reports how many processes the signal ended.
 */
record KillNemesis(boolean everyNode) implements Nemesis {
    @Override
    public String name() {
        return everyNode ? "kill:all" : "kill";
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        List<Node> victims = everyNode ? context.cluster().nodes() : List.of(context.pickVictim());
        return new Injection(victims.stream().map(Node::id).collect(Collectors.joining(",")), kill(victims));
    }

    /** Kills the nodes, and returns the action that restarts them and reports the evidence. */
    static Injection.Healer kill(List<? extends SupervisedProcess> victims) throws InterruptedException {
        List<SupervisedProcess> killedNodes = new ArrayList<>();
        for (SupervisedProcess victim : victims) {
            if (victim.kill()) {
                killedNodes.add(victim);
            }
        }
        return () -> {
            for (SupervisedProcess victim : victims) {
                victim.start();
            }
            return Evidence.of("ended by SIGKILL", killedNodes.size());
        };
    }
}
