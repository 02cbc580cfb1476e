package io.meshkit.server.discovery.xds;

import io.meshkit.api.ServiceRules;

/**
 * The naming scheme of xDS resources. A resource is named after its service: {@code SERVICE}, {@code SERVICE/SUBSET}
 * for a subset of its peers (instances), or {@code SERVICE/holder/PEER} for the peer that currently holds a shard.
 */
final class ResourceNames {
    /** The name of the route configuration that routes to all services by host name. No service can have this name. */
    static final String ALL_ROUTES = ServiceRules.ALL_ROUTES;

    static final String WILDCARD = "*";

    private ResourceNames() {}

    static String serviceOf(String resource) {
        int slash = resource.indexOf('/');
        return slash < 0 ? resource : resource.substring(0, slash);
    }

    static String subset(String service, String subset) {
        return subset.isEmpty() ? service : service + "/" + subset;
    }

    static String holder(String service, String peer) {
        return service + "/holder/" + peer;
    }

    /**
     * Returns the name of an xDS cluster without endpoints. Calls for a shard that has no holder are routed to it and
     * fail as UNAVAILABLE, because gRPC clients do not support routes that return an error directly.
     */
    static String noHolder(String service) {
        return holder(service, "-");
    }
}
