package io.meshkit.api;

import io.meshkit.v1.Binding;
import io.meshkit.v1.Service;
import io.meshkit.v1.WatchPeersRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Rules of service discovery that servers and clients share: which peer roles a service selects, and whether its name
 * is valid in DNS and xDS. A service is a name that resolves to a set of peers (registered instances).
 */
public final class ServiceRules {
    /** The peer role that the shard workers of all namespaces register under. */
    public static final String WORKER_ROLE = "worker";

    /** The label by which bindings (access grants) distinguish the workers of different namespaces. */
    public static final String NAMESPACE_LABEL = "meshkit.io/namespace";

    /** The reserved name of the xDS route configuration that covers all services. */
    public static final String ALL_ROUTES = "all.services";

    /** Excludes dots, which separate a subset from its service, and the leading underscore of SRV names. */
    private static final Pattern DNS_LABEL = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

    private static final Pattern XDS_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");
    private static final List<String> READ_ONLY_ROLES = List.of("mesh.observe", "mesh.read");

    private ServiceRules() {}

    /** Returns true if the name is valid as a DNS label and in a host header. */
    public static boolean fitsDns(String name) {
        return DNS_LABEL.matcher(name).matches();
    }

    /** Returns true if the name is valid for xDS resources and service records. */
    public static boolean fitsXds(String name) {
        return XDS_NAME.matcher(name).matches() && !name.equals(ALL_ROUTES);
    }

    /** Normalizes the name for DNS, which ignores case. */
    public static String dnsName(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /** Returns a warning if DNS or xDS cannot resolve a service or role with this name. */
    public static Optional<String> nameWarning(String name) {
        if (name.isEmpty() || fitsDns(name)) {
            return Optional.empty();
        }
        return Optional.of("the name \"" + name + "\" cannot be found through DNS or "
                + (fitsXds(name) ? "Envoy's host-based routes" : "xDS")
                + ". Use up to 63 letters, digits, - and _, or create a service with a valid name:"
                + " omnirelay mesh services put NAME --role ROLE");
    }

    /** Returns the roles that the service's peers can have, or an empty list if any role matches. */
    public static List<String> roles(Service service) {
        if (!service.getRole().isEmpty()) {
            return List.of(service.getRole());
        }
        // Without a role or a label selector, the service selects the peers whose role equals its name.
        return service.getLabelSelector().isBlank() ? List.of(service.getName()) : service.getRolesList();
    }

    /**
     * Returns true if the service accepts peers of any role by their labels, without having opted in through any_role.
     */
    public static boolean isOpen(Service service) {
        return roles(service).isEmpty() && !service.getAnyRole();
    }

    /** Returns true if the binding (an access grant) allows writes, but only for peers of certain roles. */
    public static boolean limitsPeerRoles(Binding binding) {
        return binding.getPeerRolesCount() > 0 && !READ_ONLY_ROLES.contains(binding.getRole());
    }

    /** Returns the watch of the service's peers. It names a role if it can, because that needs fewer rights. */
    public static WatchPeersRequest peerWatch(Service service) {
        WatchPeersRequest.Builder watch = WatchPeersRequest.newBuilder();
        return (service.getRole().isEmpty() && !service.getLabelSelector().isBlank()
                        ? watch.setLabelSelector(service.getLabelSelector())
                        : watch.setRole(roles(service).getFirst()))
                .build();
    }
}
