package io.meshkit.server.discovery.xds;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The types of xDS resources that the registry serves, in the order in which a client needs them. */
enum ResourceType {
    CLUSTER("cluster.v3.Cluster"),
    ENDPOINTS("endpoint.v3.ClusterLoadAssignment"),
    LISTENER("listener.v3.Listener"),
    ROUTES("route.v3.RouteConfiguration");

    final String url;

    ResourceType(String message) {
        this.url = "type.googleapis.com/envoy.config." + message;
    }

    static Optional<ResourceType> fromUrl(String url) {
        return Stream.of(values()).filter(type -> type.url.equals(url)).findFirst();
    }

    /** Returns true if the type supports wildcards, and state-of-the-world responses must list all its resources. */
    boolean isRoot() {
        return this == CLUSTER || this == LISTENER;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
