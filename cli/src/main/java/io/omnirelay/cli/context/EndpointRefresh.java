package io.omnirelay.cli.context;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.ops.members.Addresses;
import java.util.List;
import java.util.Set;

/** Replaces the endpoints in a client.yaml with the quorum's current members. */
final class EndpointRefresh {
    private EndpointRefresh() {}

    /**
     * @param force whether to replace endpoints of which none is a member's own address
     * @return the same context if it already names exactly the members
     */
    static ClientContext of(ClientContext context, List<QuorumMember> members, boolean force) {
        List<Endpoint> endpoints = members.stream().map(Addresses::endpointOf).toList();
        if (Set.copyOf(endpoints).equals(Set.copyOf(context.endpoints()))) {
            return context;
        }
        if (!force
                && context.endpoints().stream()
                        .noneMatch(known -> endpoints.stream().anyMatch(member -> isSameAddress(known, member)))) {
            throw RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "no endpoint of this context is the address of a member, so it may go through a load balancer or a proxy",
                    "Add --force if this machine can reach the members directly.");
        }
        return new ClientContext(
                context.name(),
                context.clusterId(),
                endpoints,
                context.ca(),
                context.certificate(),
                context.key(),
                context.tokenFile(),
                context.transport());
    }

    private static boolean isSameAddress(Endpoint one, Endpoint other) {
        return one.host().equalsIgnoreCase(other.host()) && one.httpsPort() == other.httpsPort();
    }
}
