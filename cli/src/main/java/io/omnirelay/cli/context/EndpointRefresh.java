package io.omnirelay.cli.context;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.ListRegionsRequest;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.omnirelay.cli.common.CurrentMembers;
import io.omnirelay.cli.common.Session;
import java.util.List;
import java.util.Set;

/** Replaces the endpoints in a client.yaml with the quorum's current members, for {@code omnirelay context refresh}. */
final class EndpointRefresh {
    private EndpointRefresh() {}

    /**
     * Returns a copy of the context with new endpoints.
     *
     * @param endpoints the addresses of the current members
     * @param force whether to replace the old endpoints even if they seem to belong to a load balancer or proxy,
     *     because none of them is a member's address
     */
    static ClientContext withMembers(ClientContext context, List<Endpoint> endpoints, boolean force) {
        if (Set.copyOf(endpoints).equals(Set.copyOf(context.endpoints()))) {
            return context;
        }
        if (!force && !CurrentMembers.areDirect(context.endpoints(), endpoints)) {
            throw RegistryException.precondition(
                    "the context's endpoints were not replaced, because they seem to belong to a load balancer or a"
                            + " proxy: none of them is a member's address",
                    "Add --force if this machine can reach the members directly.");
        }
        return context.withEndpoints(endpoints);
    }

    /** Fetches the members' addresses. If no node answers at once, slow ones get the command's whole timeout. */
    static List<Endpoint> fetchMembers(Session session) {
        List<Endpoint> members = CurrentMembers.fetch(session.client());
        return members.isEmpty()
                ? CurrentMembers.endpoints(session.call(
                                ReplicationServiceGrpc.getListRegionsMethod(), ListRegionsRequest.getDefaultInstance())
                        .getMembersList())
                : members;
    }
}
