package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Node;
import java.io.IOException;

/**
 * Freezes one node with SIGSTOP, and resumes it with SIGCONT when the fault is healed. The evidence that the fault took
 * effect is that the kernel reports the process as stopped at both times.
 */
record PauseNemesis() implements Nemesis {
    @Override
    public String name() {
        return "pause";
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        Node victim = context.pickVictim();
        return new Injection(victim.id(), pause(victim));
    }

    /**
     * Pauses the node, and returns the action that resumes it and reports the evidence: 1 if confirmed, otherwise 0.
     */
    static Injection.Healer pause(Node victim) throws IOException, InterruptedException {
        boolean paused = victim.pause();
        return () -> {
            boolean stillPaused = victim.isPaused();
            victim.resume();
            return Evidence.of("stopped in /proc until resumed", paused && stillPaused ? 1L : 0L);
        };
    }
}
