package io.meshkit.jepsen.sim;

import io.meshkit.domain.Commands;
import io.meshkit.domain.failover.FailoverMonitor;
import io.meshkit.domain.failover.Renewals;
import io.meshkit.v1.FailOverClusterRequest;
import java.util.concurrent.TimeUnit;

/**
 * Fails clusters over on the simulated leader. It stands in for the server's controller, which has its own thread, but
 * the real monitor decides. Not thread-safe.
 */
final class SimFailover {
    private static final long DEADLINE_MS = 3_000;

    private final SimNode node;
    private final FailoverMonitor monitor = new FailoverMonitor(Renewals.UNKNOWN);
    private long requestCount;

    SimFailover(SimNode node) {
        this.node = node;
    }

    /** Checks the clusters. Unlike the server, it does so even if it is cut off, so the state machine must stop it. */
    void tick() {
        if (!node.isReady() || !FailoverMonitor.hasClusters(node.state.view())) {
            monitor.reset();
            return;
        }
        SimClock clock = node.world.clock();
        FailoverMonitor.Findings findings = monitor.check(
                node.state.view(), node.term(), TimeUnit.NANOSECONDS.toMillis(clock.nanos()), clock.wallMs(node.id));
        for (FailOverClusterRequest request : findings.failovers()) {
            var unused = node.propose(
                    Commands.withRequestId(
                            Commands.wrapAsSystem(request, FailoverMonitor.PRINCIPAL),
                            "failover-" + node.id + "-" + ++requestCount),
                    DEADLINE_MS);
        }
    }
}
