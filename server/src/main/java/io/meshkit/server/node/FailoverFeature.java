package io.meshkit.server.node;

import io.meshkit.server.leader.upkeep.FailoverController;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;

/** Starts the thread that fails clusters over automatically while this node is the leader. */
final class FailoverFeature {
    private FailoverFeature() {}

    static void register(FeatureContext context) {
        NodeContext node = context.node;
        FailoverController controller =
                new FailoverController(context.replica, context.clientState.lessor(), node.clock(), node.metrics());
        node.shutdownStack().add("cluster failover", new BackgroundLoop("cluster-failover", controller::step).start());
    }
}
