package io.meshkit.server.xds;

import com.google.protobuf.Value;
import io.envoyproxy.envoy.config.core.v3.Node;

/**
 * Where a client has its certificate and the registry's CA, as the metadata in its bootstrap file says.
 *
 * @param ownCredentials the client is gRPC, whose channels bring their own TLS and which rejects clusters that use SDS
 * @param certificateFile an SDS file; empty: the secret is a static one
 * @param caFile the same, for the CA
 */
record ClientSecrets(boolean ownCredentials, String certificateFile, String caFile) {
    static final ClientSecrets NONE = new ClientSecrets(true, "", "");

    static final String CERTIFICATE = "meshkit.certificate";
    static final String CA = "meshkit.ca";

    private static final int PATH_LENGTH_MAX = 4_096;

    static ClientSecrets of(Node node) {
        return node.getUserAgentName().startsWith("gRPC")
                ? NONE
                : new ClientSecrets(false, path(node, CERTIFICATE), path(node, CA));
    }

    int bytes() {
        return 2 * (certificateFile.length() + caFile.length());
    }

    private static String path(Node node, String secret) {
        String path = node.getMetadata()
                .getFieldsOrDefault(secret, Value.getDefaultInstance())
                .getStringValue();
        return path.length() > PATH_LENGTH_MAX ? "" : path;
    }
}
