package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Node;
import java.util.concurrent.TimeUnit;

/**
 * A fault injector that transfers the Raft leadership to a random other node, as an operator would. The evidence that
 * it took effect is that the chosen node has become the leader.
 */
record TransferNemesis() implements Nemesis {
    /** How long to keep retrying. An attempt fails if there is no leader, or if the target node lags behind. */
    private static final long RETRY_TIMEOUT_MS = 20_000;

    private static final long RETRY_INTERVAL_MS = 200;

    @Override
    public String name() {
        return "transfer";
    }

    @Override
    public Injection inject(FaultContext context) throws InterruptedException {
        long start = System.nanoTime();
        String formerLeader;
        String newLeader;
        boolean transferred;
        do {
            formerLeader = context.cluster().leader();
            Node target = context.pick(context.cluster().nodesExcept(formerLeader));
            newLeader = target.id();
            transferred = !formerLeader.isEmpty() && LeaderMove.transferTo(context.cluster(), target);
            if (!transferred) {
                Thread.sleep(RETRY_INTERVAL_MS);
            }
        } while (!transferred && System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(RETRY_TIMEOUT_MS));
        long transferCount = transferred ? 1 : 0;
        // A transfer needs no healing, so the callback that ends the fault only reports the evidence.
        return new Injection(formerLeader + " to " + newLeader, () -> Evidence.of("leader changed", transferCount));
    }
}
