package io.meshkit.server.discovery.xds;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import io.envoyproxy.envoy.config.listener.v3.ApiListener;
import io.envoyproxy.envoy.config.listener.v3.Listener;
import io.envoyproxy.envoy.config.route.v3.HeaderMatcher;
import io.envoyproxy.envoy.config.route.v3.RetryPolicy;
import io.envoyproxy.envoy.config.route.v3.Route;
import io.envoyproxy.envoy.config.route.v3.RouteAction;
import io.envoyproxy.envoy.config.route.v3.RouteConfiguration;
import io.envoyproxy.envoy.config.route.v3.RouteMatch;
import io.envoyproxy.envoy.config.route.v3.VirtualHost;
import io.envoyproxy.envoy.config.route.v3.WeightedCluster;
import io.envoyproxy.envoy.extensions.filters.http.router.v3.Router;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpFilter;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.Rds;
import io.envoyproxy.envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate;
import io.envoyproxy.envoy.type.matcher.v3.StringMatcher;
import io.meshkit.domain.services.CallPolicy;
import io.meshkit.domain.services.ServiceProtocol;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceSubset;
import java.util.List;

/**
 * Builds the xDS listener (LDS) and route (RDS) resources of a service, using only fields that gRPC's xDS client
 * supports or ignores. A request header can select the instance that currently holds a shard, or a named subset of the
 * instances. Other traffic is split between the subsets by weight.
 */
final class EnvoyRoutes {
    private static final String SHARD_HEADER = "x-meshkit-shard";
    private static final String SUBSET_HEADER = "x-meshkit-subset";

    /** Makes a retry avoid the peers that the call has tried. Under load, round robin alone can pick them again. */
    private static final RetryPolicy.RetryHostPredicate OTHER_PEER = RetryPolicy.RetryHostPredicate.newBuilder()
            .setName("envoy.retry_host_predicates.previous_hosts")
            .setTypedConfig(Any.pack(PreviousHostsPredicate.getDefaultInstance()))
            .build();

    private EnvoyRoutes() {}

    /** Builds the listener that a gRPC client requests for the target {@code xds:///NAME}. */
    static ByteString listener(String service) {
        HttpConnectionManager manager = HttpConnectionManager.newBuilder()
                .setStatPrefix(service)
                .setRds(Rds.newBuilder().setRouteConfigName(service).setConfigSource(EnvoyClusters.ADS_CONFIG_SOURCE))
                .addHttpFilters(HttpFilter.newBuilder()
                        .setName("envoy.filters.http.router")
                        .setTypedConfig(Any.pack(Router.getDefaultInstance())))
                .build();
        return Listener.newBuilder()
                .setName(service)
                .setApiListener(ApiListener.newBuilder().setApiListener(Any.pack(manager)))
                .build()
                .toByteString();
    }

    /** Builds a route configuration without hosts. Appending the bytes of {@link #virtualHost} merges that host into it. */
    static ByteString emptyRouteConfiguration(String name) {
        return RouteConfiguration.newBuilder().setName(name).build().toByteString();
    }

    /**
     * Builds a route configuration with only the service's virtual host.
     */
    static ByteString virtualHost(Routing routing, ServiceProtocol protocol, List<String> domains) {
        String service = routing.service().getName();
        // A shard has only one holder, so its route, of which there can be thousands, omits the choice of another peer.
        RouteAction shardAction = action(routing.service(), protocol);
        RouteAction action = withRetriesOnOtherPeers(shardAction);
        VirtualHost.Builder host = VirtualHost.newBuilder().setName(service).addAllDomains(domains);
        routing.peerByShard()
                .forEach((shard, peer) -> host.addRoutes(
                        route(header(SHARD_HEADER, shard), shardAction, ResourceNames.holder(service, peer))));
        // Route requests for a shard without a holder to an empty cluster, so that they fail as unavailable.
        if (!routing.service().getShardNamespace().isEmpty()) {
            host.addRoutes(route(
                    HeaderMatcher.newBuilder().setName(SHARD_HEADER).setPresentMatch(true),
                    shardAction,
                    ResourceNames.noHolder(service)));
        }
        for (ServiceSubset subset : routing.service().getSubsetsList()) {
            host.addRoutes(route(
                    header(SUBSET_HEADER, subset.getName()), action, ResourceNames.subset(service, subset.getName())));
        }
        WeightedCluster.Builder split = WeightedCluster.newBuilder();
        routing.weightedSubsets()
                .forEach(subset -> split.addClustersBuilder()
                        .setName(ResourceNames.subset(service, subset.getName()))
                        .setWeight(UInt32Value.of(subset.getWeight())));
        host.addRoutes(Route.newBuilder()
                .setMatch(anyPath())
                .setRoute(
                        routing.weightedSubsets().isEmpty()
                                ? action.toBuilder().setCluster(service)
                                : action.toBuilder().setWeightedClusters(split)));
        return RouteConfiguration.newBuilder().addVirtualHosts(host).build().toByteString();
    }

    private static HeaderMatcher.Builder header(String name, String value) {
        return HeaderMatcher.newBuilder()
                .setName(name)
                .setStringMatch(StringMatcher.newBuilder().setExact(value));
    }

    private static Route.Builder route(HeaderMatcher.Builder header, RouteAction action, String cluster) {
        return Route.newBuilder()
                .setMatch(anyPath().addHeaders(header))
                .setRoute(action.toBuilder().setCluster(cluster));
    }

    private static RouteMatch.Builder anyPath() {
        return RouteMatch.newBuilder().setPrefix("/");
    }

    private static RouteAction withRetriesOnOtherPeers(RouteAction action) {
        if (!action.hasRetryPolicy()) {
            return action;
        }
        RetryPolicy policy = action.getRetryPolicy();
        return action.toBuilder()
                .setRetryPolicy(policy.toBuilder()
                        .addRetryHostPredicate(OTHER_PEER)
                        .setHostSelectionRetryMaxAttempts(policy.getNumRetries().getValue()))
                .build();
    }

    private static RouteAction action(Service service, ServiceProtocol protocol) {
        // The timeout is zero (disabled) if the service has none, because Envoy's default would end every stream after
        // 15 s.
        RouteAction.Builder action = RouteAction.newBuilder().setTimeout(service.getTimeout());
        if (service.hasTimeout()) {
            // gRPC ignores the route's timeout, and reads only the maximum stream duration.
            action.getMaxStreamDurationBuilder().setMaxStreamDuration(service.getTimeout());
        }
        if (service.hasTimeout() || protocol == ServiceProtocol.HTTP2) {
            // By default, Envoy ends a call after five quiet minutes, even a gRPC stream or one with a longer timeout.
            action.setIdleTimeout(Durations.ZERO);
        }
        if (!service.getHostHeader().isEmpty()) {
            action.setHostRewriteLiteral(service.getHostHeader());
        }
        if (service.getRetries() > 0) {
            action.getRetryPolicyBuilder()
                    .setRetryOn(String.join(",", CallPolicy.retryOn(service)))
                    .setNumRetries(UInt32Value.of(service.getRetries()));
        }
        return action.build();
    }
}
