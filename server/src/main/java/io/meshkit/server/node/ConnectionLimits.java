package io.meshkit.server.node;

import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.lifecycle.RuntimeInfo;
import io.omnirelay.transport.internal.connections.ConnectionTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the limits on TCP connections from the process's limit on open files, so that clients cannot use up the file
 * descriptors without which the node would halt.
 *
 * @param clientSocketsMax the limit for the HTTPS and gRPC ports together
 * @param spare the places beyond the limits of the client ports, in which new connections can authenticate
 * @param dnsSocketsMax the limit for the DNS port
 */
record ConnectionLimits(int clientSocketsMax, int spare, int dnsSocketsMax) {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimits.class);

    /**
     * The descriptors reserved for jars, event loops, logs, the Raft log, checkpoints, probes and member connections.
     * Each core adds up to eight event loops with three descriptors each.
     */
    private static final int RESERVED_DESCRIPTORS =
            272 + 24 * Math.max(2, Runtime.getRuntime().availableProcessors());

    /** An administrator must be able to connect even if the limit is far too low. */
    private static final int SOCKETS_MIN = 32;

    private static final int DNS_SOCKETS_MAX = 1_024;
    private static final int SPARE_MIN = 8;
    private static final int SPARE_MAX = 512;

    static ConnectionLimits of(ServerConfig config) {
        long limit = RuntimeInfo.openFilesMax().orElse(Long.MAX_VALUE);
        long freeDescriptors = limit - RESERVED_DESCRIPTORS - config.storage().openFilesMax();
        int sockets = Math.clamp(freeDescriptors, SOCKETS_MIN, Integer.MAX_VALUE);
        int dnsSocketsMax = config.dns() == null ? 0 : Math.min(DNS_SOCKETS_MAX, sockets / 4);
        int spare =
                Math.clamp(Math.min(sockets, config.get(LimitsSettings.CONNECTIONS_MAX)) / 16, SPARE_MIN, SPARE_MAX);
        int closingSockets = ConnectionTable.closingMax(spare)
                + (dnsSocketsMax == 0 ? 0 : ConnectionTable.closingMax(dnsSocketsMax));
        return new ConnectionLimits(sockets - dnsSocketsMax - spare - closingSockets, spare, dnsSocketsMax);
    }

    void warnIfBelow(int connectionsMax) {
        if (clientSocketsMax < connectionsMax) {
            LOG.warn(
                    "This node accepts only {} client TCP connections, because its limit on open files is too low;"
                            + " raise that limit (LimitNOFILE, ulimit -n) and restart the node, or lower"
                            + " limits.connections-max if that many are enough",
                    clientSocketsMax);
        }
    }
}
