package io.meshkit.server.node;

import io.meshkit.server.leader.replication.ReplicationRpcHandlers;
import io.meshkit.server.leader.replication.Replicator;
import java.nio.file.Path;

/**
 * Wires cross-region replication when a node starts: the loop that copies records from other regions, and the
 * replication RPCs. It also wraps the request preprocessors that issue and renew certificates,
 * so those must be registered first.
 */
final class ReplicationFeature {
    private ReplicationFeature() {}

    static void register(FeatureContext featureContext) {
        NodeContext node = featureContext.node;
        ClientState clientState = featureContext.clientState;
        NodeServices nodeServices = featureContext.nodeServices;
        // Reloads TLS when the replicated CA certificates of the other regions have changed.
        Runnable reloadTrustedCas = () -> {
            if (clientState.regionAuthorities().hasChanged()) {
                node.certificates().reload();
            }
        };
        Path dataDirectory = node.config().dataDirectory();
        Replicator replicator = new Replicator(
                        clientState.regions(),
                        nodeServices.log(),
                        nodeServices.barrier(),
                        dataDirectory,
                        node.metrics(),
                        reloadTrustedCas)
                .start();
        node.shutdownStack().add("replication", replicator);
        ReplicationRpcHandlers rpcs = new ReplicationRpcHandlers(
                clientState.regions(),
                featureContext.replica,
                nodeServices.barrier(),
                nodeServices.log().disk(),
                clientState.sharedCredentials());
        rpcs.addTo(featureContext.rpcs);
        rpcs.extendPreprocessors(featureContext.rpcs);
    }
}
