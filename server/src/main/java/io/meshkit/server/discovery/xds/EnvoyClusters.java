package io.meshkit.server.discovery.xds;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import io.envoyproxy.envoy.config.cluster.v3.CircuitBreakers;
import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.envoyproxy.envoy.config.core.v3.Address;
import io.envoyproxy.envoy.config.core.v3.AggregatedConfigSource;
import io.envoyproxy.envoy.config.core.v3.ApiVersion;
import io.envoyproxy.envoy.config.core.v3.ConfigSource;
import io.envoyproxy.envoy.config.core.v3.HealthStatus;
import io.envoyproxy.envoy.config.core.v3.Http1ProtocolOptions;
import io.envoyproxy.envoy.config.core.v3.Http2ProtocolOptions;
import io.envoyproxy.envoy.config.core.v3.Locality;
import io.envoyproxy.envoy.config.core.v3.SocketAddress;
import io.envoyproxy.envoy.config.core.v3.TcpKeepalive;
import io.envoyproxy.envoy.config.core.v3.TransportSocket;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.endpoint.v3.Endpoint;
import io.envoyproxy.envoy.config.endpoint.v3.LbEndpoint;
import io.envoyproxy.envoy.config.endpoint.v3.LocalityLbEndpoints;
import io.envoyproxy.envoy.extensions.upstreams.http.v3.HttpProtocolOptions;
import io.meshkit.domain.services.CallPolicy;
import io.meshkit.domain.services.Location;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceProtocol;
import io.meshkit.v1.Service;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the xDS cluster (CDS) and endpoint (EDS) resources of a service. gRPC's xDS client receives them too, so
 * they may only have fields that it supports or ignores.
 */
final class EnvoyClusters {
    static final ConfigSource ADS_CONFIG_SOURCE = ConfigSource.newBuilder()
            .setAds(AggregatedConfigSource.getDefaultInstance())
            .setResourceApiVersion(ApiVersion.V3)
            .build();

    /**
     * Ends quiet streams to a dead machine after 90 s, since they have no idle timeout. HTTP/2 pings are no alternative,
     * because gRPC servers disconnect clients that send them this often.
     */
    private static final TcpKeepalive KEEPALIVE = TcpKeepalive.newBuilder()
            .setKeepaliveTime(UInt32Value.of(60))
            .setKeepaliveInterval(UInt32Value.of(10))
            .setKeepaliveProbes(UInt32Value.of(3))
            .build();

    /** Envoy's default. Even a few calls need many connections, because each worker thread has its own to each peer. */
    private static final int HTTP_CONNECTION_LIMIT_MIN = 1_024;

    private EnvoyClusters() {}

    /**
     * Builds a cluster. It holds as few settings as possible, because Envoy closes a cluster's connections whenever it
     * changes.
     */
    static ByteString cluster(String name, Service service, ServiceProtocol protocol, @Nullable TransportSocket tls) {
        Cluster.Builder cluster = Cluster.newBuilder()
                .setName(name)
                .setType(Cluster.DiscoveryType.EDS)
                .setEdsClusterConfig(Cluster.EdsClusterConfig.newBuilder().setEdsConfig(ADS_CONFIG_SOURCE))
                .setLbPolicy(Cluster.LbPolicy.ROUND_ROBIN)
                .setConnectTimeout(Durations.fromMillis(CallPolicy.connectTimeoutMs(service)))
                .setCircuitBreakers(circuitBreakers(service, protocol));
        cluster.getUpstreamConnectionOptionsBuilder().setTcpKeepalive(KEEPALIVE);
        if (tls != null) {
            cluster.setTransportSocket(tls);
        }
        HttpProtocolOptions.Builder http = HttpProtocolOptions.newBuilder();
        switch (protocol) {
            case HTTP2 ->
                http.getExplicitHttpConfigBuilder().setHttp2ProtocolOptions(Http2ProtocolOptions.getDefaultInstance());
            case HTTP ->
                http.getExplicitHttpConfigBuilder().setHttpProtocolOptions(Http1ProtocolOptions.getDefaultInstance());
            // ALPN decides between HTTP/2 and HTTP/1.1.
            case HTTPS -> http.setAutoConfig(HttpProtocolOptions.AutoHttpConfig.getDefaultInstance());
            case TCP -> {
                return cluster.build().toByteString();
            }
        }
        return cluster.putTypedExtensionProtocolOptions(
                        HttpProtocolOptions.getDescriptor().getFullName(), Any.pack(http.build()))
                .build()
                .toByteString();
    }

    /** Sets the limits together, because a call may first wait for a connection, and in HTTP/1.1 needs its own. */
    private static CircuitBreakers.Builder circuitBreakers(Service service, ServiceProtocol protocol) {
        int calls = CallPolicy.maxConcurrentCalls(service);
        int connections = protocol == ServiceProtocol.TCP ? calls : Math.max(calls, HTTP_CONNECTION_LIMIT_MIN);
        return CircuitBreakers.newBuilder()
                .addThresholds(CircuitBreakers.Thresholds.newBuilder()
                        .setMaxRequests(UInt32Value.of(calls))
                        .setMaxPendingRequests(UInt32Value.of(calls))
                        .setMaxConnections(UInt32Value.of(connections))
                        .setMaxRetries(UInt32Value.of(CallPolicy.maxConcurrentRetries(service))));
    }

    /**
     * Builds a cluster's endpoints.
     *
     * @param priorities the instances by priority, highest first; each has an IP address
     */
    static ByteString endpoints(String cluster, List<List<ServiceInstance>> priorities) {
        ClusterLoadAssignment.Builder assignment =
                ClusterLoadAssignment.newBuilder().setClusterName(cluster);
        for (int priority = 0; priority < priorities.size(); priority++) {
            Map<Location, List<LbEndpoint>> endpointsByLocation = new LinkedHashMap<>();
            priorities
                    .get(priority)
                    .forEach(instance -> endpointsByLocation
                            .computeIfAbsent(instance.location(), unused -> new ArrayList<>())
                            .add(endpoint(
                                    instance.target().host(), instance.target().port())));
            for (Map.Entry<Location, List<LbEndpoint>> location : endpointsByLocation.entrySet()) {
                LocalityLbEndpoints.Builder group = locality(location.getKey(), location.getValue());
                // grpc-java keeps only the last group of each locality, whatever its priority. Priority 0 has no
                // sub-zone, because Envoy's zone-aware routing compares its localities with the client's.
                if (priority > 0) {
                    group.getLocalityBuilder().setSubZone("priority-" + priority);
                }
                assignment.addEndpoints(group.setPriority(priority));
            }
        }
        return assignment.build().toByteString();
    }

    /**
     * Builds the endpoints of an empty cluster for grpc-java, which treats a list without a healthy endpoint as a
     * resolution error and keeps its connections. Nothing can listen on port 0, so calls fail as unavailable. A route to
     * another cluster is no alternative, because wait-for-ready calls would stay there after a peer has returned.
     */
    static ByteString unreachableEndpoint(String cluster) {
        return ClusterLoadAssignment.newBuilder()
                .setClusterName(cluster)
                .addEndpoints(locality(Location.UNKNOWN, List.of(endpoint("127.0.0.1", 0))))
                .build()
                .toByteString();
    }

    /**
     * Builds a locality whose weight is its number of endpoints. gRPC picks a locality first, so this gives every
     * endpoint the same share.
     */
    private static LocalityLbEndpoints.Builder locality(Location location, List<LbEndpoint> endpoints) {
        return LocalityLbEndpoints.newBuilder()
                .setLocality(Locality.newBuilder().setRegion(location.region()).setZone(location.zone()))
                .setLoadBalancingWeight(UInt32Value.of(endpoints.size()))
                .addAllLbEndpoints(endpoints);
    }

    private static LbEndpoint endpoint(String ip, int port) {
        SocketAddress.Builder socket = SocketAddress.newBuilder().setAddress(ip).setPortValue(port);
        return LbEndpoint.newBuilder()
                .setEndpoint(
                        Endpoint.newBuilder().setAddress(Address.newBuilder().setSocketAddress(socket)))
                .setHealthStatus(HealthStatus.HEALTHY)
                .build();
    }
}
