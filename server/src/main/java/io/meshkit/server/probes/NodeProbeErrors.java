package io.meshkit.server.probes;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.config.ConfigException;
import io.meshkit.server.config.ServerConfig;
import java.io.IOException;
import java.util.List;

/** Creates the errors about a node's own probes. */
final class NodeProbeErrors {
    private NodeProbeErrors() {}

    static ConfigException invalidFile(ServerConfig.Probes config, Exception cause) {
        return new ConfigException(List.of("probes.file " + config.file() + ": "
                + (cause instanceof IOException
                        ? "cannot be read; check that it exists and that the node's user may read it"
                        : cause.getMessage())));
    }

    static RegistryException shuttingDown() {
        return RegistryException.of(
                ErrorCode.NO_LEADER, "this node is shutting down", "Watch its probes again after it has restarted.");
    }

    static RegistryException watchForbidden(String principal) {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                principal + " may not use WatchProbes",
                "Use a credential that has mesh.read for all records.");
    }
}
