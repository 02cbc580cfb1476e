package io.omnirelay.agent.consul;

import io.omnirelay.agent.consul.CatalogInstance.Node;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the Consul API.
 *
 * @param token what clients must send; empty if they need none
 * @param nodeName this host's name in the catalog
 * @param nodeAddress the address of the instances that register without one
 * @param directory where registrations are saved
 * @param oldConsul the URL of this host's Consul agent during a migration, without a path
 * @param oldConsulToken the ACL token for that agent, or empty
 * @param dns null if the agent serves no DNS
 */
public record ConsulSettings(
        InetSocketAddress listen,
        String token,
        String datacenter,
        String nodeName,
        String nodeAddress,
        Map<String, String> nodeMeta,
        Path directory,
        @Nullable URI oldConsul,
        String oldConsulToken,
        @Nullable Dns dns) {

    /**
     * The settings of the DNS server.
     *
     * @param domain without a final dot
     * @param onlyPassing true if instances with a warning are left out
     */
    public record Dns(InetSocketAddress listen, String domain, boolean onlyPassing) {}

    Node node() {
        return new Node(nodeName, nodeAddress, nodeMeta);
    }

    /** Omits the tokens. */
    @Override
    public String toString() {
        return listen.getHostString() + ":" + listen.getPort() + " as the node " + nodeName + " (" + nodeAddress
                + ") in " + datacenter;
    }
}
