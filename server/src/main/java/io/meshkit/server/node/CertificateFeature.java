package io.meshkit.server.node;

import io.meshkit.server.quorum.certificates.AuthorityRpcHandlers;

/**
 * Wires certificate issuance into the client API when a node starts. It registers the handling of join tokens, which
 * workloads exchange for certificates, the HTTP route that serves the CA certificates, and the RPCs that rotate CAs.
 */
final class CertificateFeature {
    private CertificateFeature() {}

    static void register(FeatureContext api) {
        NodeServices nodeServices = api.nodeServices;
        nodeServices.bootstrapping().addTo(api.rpcs);
        api.routes.add(nodeServices.bootstrapping().anchorRoute());
        new AuthorityRpcHandlers(
                        api.node.config(), nodeServices.authorities(), nodeServices.proposals(), api.node.clock())
                .addTo(api.rpcs);
    }
}
