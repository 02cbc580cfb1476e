package io.meshkit.domain.services;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.services.ServiceKind.SERVICE;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.records.DnsSpellings;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.Service;
import org.jspecify.annotations.Nullable;

/**
 * Checks a PutService request so that one team cannot take over another team's traffic. A service record selects peers
 * (service instances) by their role, such as "billing", or by their labels. Without a record, a service name resolves
 * to the peers whose role has that name.
 *
 * <p>Teams are separated by access bindings (permission grants) that are limited to certain peer roles. A caller with
 * such a binding may not select other roles, or give a service the name of another role. While such bindings exist, a
 * service that selects peers only by label needs an explicit confirmation.
 *
 * <p>These checks apply from feature level 4 on. They cover only what the request changes, so an older record that
 * violates them can still be updated in other ways.
 */
final class ServiceIsolation {
    private final CommandContext context;
    private final PutServiceRequest request;
    private final Service service;

    private ServiceIsolation(CommandContext context, PutServiceRequest request) {
        this.context = context;
        this.request = request;
        this.service = request.getService();
    }

    /**
     * Returns an error if the record may not be stored, otherwise null.
     *
     * @param current the stored service record, or null if the request creates it
     */
    static @Nullable ErrorDetail check(CommandContext context, PutServiceRequest request, @Nullable Service current) {
        return context.featureLevel() < DnsSpellings.LEVEL
                ? null
                : new ServiceIsolation(context, request).check(current);
    }

    private @Nullable ErrorDetail check(@Nullable Service current) {
        // The checkAccess methods return an error, or null if access is allowed.
        boolean hasLimitedPermissions = context.authority().checkAccessToAllRecords(request, context.timeMs()) != null;
        if (hasLimitedPermissions && !mayAddRoles(current)) {
            return Errors.of(
                    ErrorCode.FORBIDDEN,
                    context.principal()
                            + " may not add these peer roles to the service: each role requires permission to write the"
                            + " service of the same name",
                    "Select only peer roles that your bindings allow, or have an administrator with an unrestricted"
                            + " binding change the service.");
        }
        if (hasLimitedPermissions && current == null && !mayTakeName()) {
            return Errors.of(
                    ErrorCode.FORBIDDEN,
                    context.principal()
                            + " may not create the service: that requires permission for any peers whose role has the"
                            + " same name, because the service would take over their traffic",
                    "Choose another name, or have an administrator with an unrestricted binding create the service.");
        }
        if (current == null && DnsNames.resolveRecord(context.view(), service.getName()) != null) {
            return Errors.precondition(
                    "the name of another service record differs from " + service.getName() + " only in case",
                    "Choose another name, because DNS and Envoy ignore case.");
        }
        // An "open" service selects peers of any role, without the explicit anyRole confirmation.
        if (ServiceRules.isOpen(service)
                && (current == null || !ServiceRules.isOpen(current))
                && ServiceKind.isAnyBindingLimitedToRoles(context.view())) {
            return Errors.invalid(
                    "service.role",
                    "the service selects peers only by their labels, so a peer of any role could take its traffic by"
                            + " registering with those labels",
                    "Specify the role of its peers (--role), or confirm that any peer may join (--any-role, or"
                            + " anyRole).");
        }
        return null;
    }

    /** Checks each added role, because the general access checks ignore a service's list of roles. */
    private boolean mayAddRoles(@Nullable Service current) {
        return service.getRolesList().stream()
                .allMatch(role -> (current != null && current.getRolesList().contains(role)) || coversRole(role));
    }

    /**
     * Returns true if the caller has access to all peers that the name currently resolves to. A new record would take
     * over the traffic of the role with the same name and, in DNS, of a role whose name differs only in case.
     */
    private boolean mayTakeName() {
        String dnsResolvedName = DnsNames.resolve(context.view(), service.getName());
        return coversPeers(ServiceSelector.ofRole(service.getName()))
                && (dnsResolvedName == null || coversPeers(ServiceSelector.ofRole(dnsResolvedName)));
    }

    /**
     * Returns true if the caller may put a service that is named after the role, which is how access to a role is
     * tested.
     */
    private boolean coversRole(String role) {
        Service serviceNamedAfterRole = service.toBuilder().setName(role).build();
        return context.authority().checkAccess(request, SERVICE.ref(role), serviceNamedAfterRole, context.timeMs())
                == null;
    }

    /** Returns true if the caller has access to every selected peer. */
    private boolean coversPeers(ServiceSelector selector) {
        boolean[] allPermitted = {true};
        ServiceSources.forEachCandidate(
                context.view(),
                selector,
                peer -> allPermitted[0] &= !selector.selects(peer)
                        || context.authority().checkAccess(request, PEER.refOf(peer), peer, context.timeMs()) == null);
        return allPermitted[0];
    }
}
