package io.meshkit.client.internal.calls;

import io.meshkit.client.Endpoint;
import io.meshkit.v1.NodeAddress;
import java.util.List;

/** Decides whether a client may replace its endpoints with the members that its quorum reports. */
final class MemberDiscovery {
    private MemberDiscovery() {}

    /**
     * Whether the endpoints stand for the whole quorum: they name every member, or they are out of date. A client that
     * reaches the members at other addresses, as through a load balancer, may not be able to use theirs, and one that
     * names only some members has chosen them.
     */
    static boolean applies(List<Endpoint> endpoints, List<NodeAddress> members) {
        int matches = 0;
        for (Endpoint endpoint : endpoints) {
            for (NodeAddress member : members) {
                if (member.getNode().equals(endpoint.node())) {
                    if (!isAt(endpoint, member)) {
                        return false;
                    }
                    matches++;
                }
            }
        }
        return matches > 0 && (matches == members.size() || matches < endpoints.size());
    }

    /** The HTTPS port is not compared, because a client need not know it. */
    static boolean isAt(Endpoint endpoint, NodeAddress member) {
        return endpoint.node().equals(member.getNode())
                && endpoint.host().equalsIgnoreCase(member.getHost())
                && endpoint.grpcPort() == member.getGrpcPort();
    }
}
