package io.meshkit.server.discovery.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.envoyproxy.envoy.config.cluster.v3.CircuitBreakers;
import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.envoyproxy.envoy.config.route.v3.RetryPolicy;
import io.envoyproxy.envoy.config.route.v3.RouteAction;
import io.envoyproxy.envoy.config.route.v3.RouteConfiguration;
import io.meshkit.domain.services.ClusterOrder;
import io.meshkit.domain.services.Location;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.v1.Service;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the settings that override Envoy's defaults. docs/adr/coordination.md gives the reason for each. */
class ServiceResourcesTest {
    private final Service.Builder service = Service.newBuilder().setName("orders");

    private ServiceResources resources() {
        return new ServiceResources(
                new ServiceResolution(
                        service.build(), List.of(), _ -> new ClusterOrder(new TreeMap<>()), new TreeMap<>(), false),
                new ClientVariants());
    }

    private Message resource(ResourceType type) {
        return EnvoyRules.checked(resources()
                .get(type, "orders", Location.UNKNOWN, new ClientSecrets(false, "", ""))
                .body());
    }

    private Cluster cluster() {
        return (Cluster) resource(ResourceType.CLUSTER);
    }

    private RouteAction firstRoute() {
        return firstRoute((RouteConfiguration) resource(ResourceType.ROUTES));
    }

    private static RouteAction firstRoute(RouteConfiguration routes) {
        return routes.getVirtualHosts(0).getRoutes(0).getRoute();
    }

    @ParameterizedTest
    @CsvSource({
        "3000,  2,    , 1000",
        "2500,  1,    , 1250",
        "100,   4,    , 1000",
        "60000, 2,    , 5000",
        "3000,  0,    , 5000",
        ",      2,    , 5000",
        "3000,  2, 250, 250"
    })
    void connectTimeout_leavesTimeForRetries(Long timeoutMs, int retries, Long configuredMs, long expectedMs) {
        service.setRetries(retries);
        if (timeoutMs != null) {
            service.setTimeout(Durations.fromMillis(timeoutMs));
        }
        if (configuredMs != null) {
            service.setConnectTimeout(Durations.fromMillis(configuredMs));
        }

        assertThat(cluster().getConnectTimeout()).isEqualTo(Durations.fromMillis(expectedMs));
    }

    @Test
    void retry_avoidsThePeersThatFailed_unlessItIsForAShard() {
        assertThat(firstRoute().hasRetryPolicy()).isFalse();

        service.setRetries(2);
        assertThat(firstRoute().getRetryPolicy().getRetryHostPredicateList())
                .extracting(RetryPolicy.RetryHostPredicate::getName)
                .containsExactly("envoy.retry_host_predicates.previous_hosts");
        assertThat(firstRoute().getRetryPolicy().getHostSelectionRetryMaxAttempts())
                .isEqualTo(2);

        service.setShardNamespace("n");
        assertThat(firstRoute().getRetryPolicy().getRetryHostPredicateList()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "grpc, 0,    0,  1024, 1024, 256",
        "http, 8000, 0,  8000, 8000, 2000",
        "grpc, 0,    50, 1024, 1024, 50",
        "grpc, 2,    0,  2,    1024, 3",
        "tcp,  2,    0,  2,    2,    3"
    })
    void circuitBreakers_followTheRecord(
            String transport, int configuredCalls, int configuredRetries, int calls, int connections, int retries) {
        service.setTransport(transport).setMaxConcurrentCalls(configuredCalls);
        service.setMaxConcurrentRetries(configuredRetries);

        CircuitBreakers.Thresholds limits = cluster().getCircuitBreakers().getThresholds(0);
        assertThat(limits.getMaxRequests().getValue()).isEqualTo(calls);
        assertThat(limits.getMaxPendingRequests().getValue()).isEqualTo(calls);
        assertThat(limits.getMaxConnections().getValue()).isEqualTo(connections);
        assertThat(limits.getMaxRetries().getValue()).isEqualTo(retries);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "example:8443"})
    void hostHeader_isReplacedOnlyOnRequest(String configured) throws Exception {
        service.setHostHeader(configured).getTlsBuilder().setServerName("api.example");

        RouteConfiguration allServices =
                RouteConfiguration.parseFrom(resources().hostByName());
        assertThat(firstRoute(allServices).getHostRewriteLiteral()).isEqualTo(configured);
        assertThat(firstRoute().getHostRewriteLiteral()).isEqualTo(configured);
    }

    @Test
    void grpcStream_hasKeepAlivesInsteadOfAnIdleTimeout() {
        service.setTransport("grpc");

        assertThat(firstRoute().hasIdleTimeout()).isTrue();
        assertThat(firstRoute().getIdleTimeout()).isEqualTo(Durations.ZERO);
        assertThat(cluster().getUpstreamConnectionOptions().getTcpKeepalive().hasKeepaliveTime())
                .isTrue();
    }

    @Test
    void httpCall_keepsEnvoysIdleTimeout_unlessTheServiceHasATimeout() {
        service.setTransport("http");
        assertThat(firstRoute().hasIdleTimeout()).isFalse();

        service.setTimeout(Durations.fromHours(1));
        assertThat(firstRoute().hasIdleTimeout()).isTrue();
    }
}
