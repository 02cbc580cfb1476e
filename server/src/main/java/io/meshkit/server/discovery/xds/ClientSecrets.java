package io.meshkit.server.discovery.xds;

import com.google.protobuf.Value;
import io.envoyproxy.envoy.config.core.v3.Node;

/**
 * The locations of an xDS client's own certificate and of the registry's CA, read from the node metadata in its
 * bootstrap file. The TLS configuration that the registry sends to Envoy refers to these files through Envoy's Secret
 * Discovery Service (SDS).
 *
 * @param configuresOwnTls true for a gRPC client, which configures its own TLS and rejects xDS clusters that use SDS
 * @param certificateFile the SDS file of the certificate; empty if the bootstrap file defines that secret statically
 * @param caFile the SDS file of the CA; empty if the bootstrap file defines that secret statically
 */
record ClientSecrets(boolean configuresOwnTls, String certificateFile, String caFile) {
    static final ClientSecrets NONE = new ClientSecrets(true, "", "");

    static final String CERTIFICATE = "meshkit.certificate";
    static final String CA = "meshkit.ca";

    private static final int PATH_LENGTH_MAX = 4_096;

    static ClientSecrets of(Node node) {
        return node.getUserAgentName().startsWith("gRPC")
                ? NONE
                : new ClientSecrets(false, path(node, CERTIFICATE), path(node, CA));
    }

    int estimatedHeapBytes() {
        return 2 * (certificateFile.length() + caFile.length());
    }

    private static String path(Node node, String secret) {
        String path = node.getMetadata()
                .getFieldsOrDefault(secret, Value.getDefaultInstance())
                .getStringValue();
        return path.length() > PATH_LENGTH_MAX ? "" : path;
    }
}
