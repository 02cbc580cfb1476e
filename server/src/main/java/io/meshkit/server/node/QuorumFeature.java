package io.meshkit.server.node;

import io.meshkit.server.quorum.clocks.ClockRepair;
import io.meshkit.server.quorum.damage.ScrubRpcHandlers;
import io.meshkit.server.quorum.members.MemberRpcHandlers;

/**
 * Registers, when a node starts, the RPCs that administer the quorum (the Raft cluster): membership changes, upgrades,
 * clock repair, and scrubs, which verify the checksums of a node's files.
 */
final class QuorumFeature {
    private QuorumFeature() {}

    static void register(FeatureContext context) {
        NodeServices nodeServices = context.nodeServices;
        MemberRpcHandlers members = new MemberRpcHandlers(
                context.replica, nodeServices.members(), nodeServices.upgrades(), context.calls, nodeServices.retry());
        members.addTo(context.rpcs);
        context.node
                .shutdownStack()
                .add("automatic upgrade", nodeServices.automaticUpgrade().start());
        ClockRepair repair = new ClockRepair(
                nodeServices.clocks(), context.replica, nodeServices.proposals(), nodeServices.barrier());
        repair.register(context.node.metrics());
        repair.addTo(context.rpcs);
        ScrubRpcHandlers scrubs = DamageChecks.startScrubs(context.node, context.replica, context.fatalHandler);
        scrubs.addTo(context.rpcs);
    }
}
