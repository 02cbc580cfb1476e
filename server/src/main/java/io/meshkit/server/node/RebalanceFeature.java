package io.meshkit.server.node;

import io.meshkit.server.leader.rebalance.PlanPreprocessor;

/**
 * Wires shard rebalancing when a node starts. It registers the request preprocessors that compute rebalance plans, and
 * starts the thread that carries out their shard moves while this node is the Raft leader.
 */
final class RebalanceFeature {
    private RebalanceFeature() {}

    static void register(FeatureContext featureContext) {
        featureContext
                .node
                .shutdownStack()
                .add("rebalancer", featureContext.clientState.rebalancer().start());
        PlanPreprocessor.addTo(featureContext.rpcs, featureContext.replica);
    }
}
