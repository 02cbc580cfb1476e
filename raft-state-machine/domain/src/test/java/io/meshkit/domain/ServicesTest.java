package io.meshkit.domain;

import static io.meshkit.v1.ClusterState.CLUSTER_STATE_ACTIVE;
import static io.meshkit.v1.ClusterState.CLUSTER_STATE_DRAINING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import io.meshkit.api.DownReasons;
import io.meshkit.domain.services.ServiceSelector;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.FailoverPolicy;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceFinding;
import io.meshkit.v1.ServiceLocality;
import io.meshkit.v1.ServiceSubset;
import io.meshkit.v1.ServiceTls;
import io.meshkit.v1.TransactRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ServicesTest {
    private final Registry registry = new Registry().atNewestLevel();
    private int peers;

    @AfterEach
    void close() {
        registry.close();
    }

    private Peer.Builder peer(String id) {
        return peer(id, "grpc", "10.0.0." + ++peers + ":80");
    }

    private static Peer.Builder peer(String id, String transport, String address) {
        return Peer.newBuilder()
                .setId(id)
                .setRole("orders")
                .addEndpoints(PeerEndpoint.newBuilder().setTransport(transport).setAddress(address));
    }

    private static Service.Builder orders() {
        return Service.newBuilder().setName("orders");
    }

    private static ServiceSubset.Builder subset(String name, int weight) {
        return ServiceSubset.newBuilder().setName(name).setWeight(weight);
    }

    private static Message request(Object what) {
        return switch (what) {
            case Peer.Builder peer -> Make.register(peer.build());
            case Cluster.Builder cluster -> Make.create(cluster.build());
            case Service.Builder service ->
                PutServiceRequest.newBuilder().setService(service).build();
            default -> (Message) what;
        };
    }

    private void given(Object... all) {
        for (Object each : all) {
            assertThat(registry.mutate(request(each)).error()).as("%s", each).isNull();
        }
    }

    private ResolveServiceResponse resolve(String region, String zone) {
        return registry.query(
                ResolveServiceRequest.newBuilder()
                        .setName("orders")
                        .setRegion(region)
                        .setZone(zone)
                        .build(),
                ResolveServiceResponse.class);
    }

    private String order(String region, String zone) {
        return resolve(region, zone).getEndpointsList().stream()
                .map(each ->
                        each.getPeerId() + "=" + (each.getLeftOut().isEmpty() ? each.getPriority() : each.getLeftOut()))
                .collect(Collectors.joining(" "));
    }

    private Stream<String> findings() {
        return resolve("", "").getFindingsList().stream().map(ServiceFinding::getMessage);
    }

    private static Cluster.Builder activeWithTarget(String id, String target) {
        return Make.descriptor(id)
                .setState(ClusterState.CLUSTER_STATE_ACTIVE)
                .setFailoverPolicy(FailoverPolicy.newBuilder()
                        .setMode(FailoverMode.FAILOVER_MODE_MANUAL)
                        .addTargets(target));
    }

    @Test
    void failoverTargets_rankOnlyTheServicesOfTheirCluster() {
        given(Make.descriptor("west"), Make.descriptor("staging"), activeWithTarget("edge", "staging"));
        given(peer("s").setClusterId("staging"), peer("w").setClusterId("west"));
        assertThat(order("", "")).isEqualTo("s=0 w=0");

        given(activeWithTarget("east", "west"), peer("e").setClusterId("east"), Make.leave("e", 0));
        assertThat(order("", "")).isEqualTo("w=0 s=1 e=left");
    }

    @Test
    void restrictedTarget_keepsItsPosition_onlyWhileTheServiceHasNoActiveCluster() {
        Cluster.Builder west = Make.descriptor("west");
        west.getMetaBuilder().putLabels("meshkit.io/restricted", "true");
        given(west, Make.descriptor("staging"), activeWithTarget("east", "west"), activeWithTarget("edge", "staging"));
        given(peer("s").setClusterId("staging"), peer("w").setClusterId("west"));
        assertThat(order("", "")).isEqualTo("w=0 s=1");

        given(peer("e").setClusterId("edge"));
        assertThat(order("", "")).isEqualTo("e=0 s=1 w=2");
    }

    @Test
    void role_isAService_ofThoseWhoTakeCalls() {
        assertThat(registry.refused(ResolveServiceRequest.newBuilder()
                                .setName("orders")
                                .build())
                        .getMessage())
                .contains("no service or peer role");
        given(
                peer("a").setHealth(PeerHealth.newBuilder().setErrorRate(0.5)),
                peer("b"),
                peer("c"),
                peer("d"),
                peer("e"),
                peer("f").setRole("other"));
        given(Make.cordon("c"), Make.drain("d"), Make.leave("e", 0));

        assertThat(order("", "")).isEqualTo("b=0 a=1 c=cordoned d=draining e=left");
        assertThat(findings()).isEmpty();

        given(Make.cordon("a"), Make.cordon("b"));
        assertThat(findings()).containsExactly("no peer can receive calls (cordoned: 3, draining: 1)");
    }

    @Test
    void cleanStop_isNoFinding_andAFailureNamesItsReasonButNotItsOutput() {
        given(peer("a"), peer("b"), leave("a", DownReasons.STOPPED));
        given(leave("b", DownReasons.of(DownReason.DOWN_REASON_CHECK_FAILED, "status 503")));

        assertThat(findings()).containsExactly("no peer can receive calls (check failed: 1)");
        assertThat(resolve("", "").toString()).contains("CHECK_FAILED").doesNotContain("status 503");

        given(Make.deregister("b"));
        assertThat(findings()).isEmpty();
    }

    private static LeavePeerRequest leave(String id, PeerDown why) {
        return LeavePeerRequest.newBuilder().setId(id).setDown(why).build();
    }

    @Test
    void priorities_followTheDescriptors() {
        given(
                Make.descriptor("ap").setPriority(900),
                Make.descriptor("us").setPriority(1),
                Make.descriptor("sa").setPriority(5));
        given(Make.descriptor("eu")
                .setState(CLUSTER_STATE_ACTIVE)
                .setPriority(7)
                .setFailoverPolicy(FailoverPolicy.newBuilder()
                        .setMode(FailoverMode.FAILOVER_MODE_MANUAL)
                        .addTargets("us")));
        Stream.of("ap", "eu", "sa", "us").forEach(id -> given(peer(id).setClusterId(id)));
        given(peer("none"));
        assertThat(order("", "")).isEqualTo("eu=0 none=0 us=1 ap=2 sa=3");

        given(Make.promote("us"), Make.demote("eu"), Make.state("sa", CLUSTER_STATE_DRAINING));
        assertThat(order("", "")).isEqualTo("none=0 us=0 ap=1 eu=2 sa=cluster draining");
    }

    @Test
    void locality_countsOnlyIfTheServiceSaysSo() {
        given(
                peer("far").setRegion("us").setZone("a"),
                peer("here").setRegion("eu").setZone("a"),
                peer("near").setRegion("eu").setZone("b"));
        assertThat(order("eu", "a")).isEqualTo("far=0 here=0 near=0");

        given(orders().setLocality(ServiceLocality.SERVICE_LOCALITY_REGION));
        assertThat(order("eu", "a")).isEqualTo("here=0 near=0 far=1");

        given(orders().setLocality(ServiceLocality.SERVICE_LOCALITY_ZONE));
        assertThat(order("eu", "a")).isEqualTo("here=0 near=1 far=2");
        assertThat(order("", "")).isEqualTo("far=0 here=0 near=0");
    }

    @Test
    void addresses_thatClientsWouldRefuse_areNamed() {
        given(
                peer("a", "grpc", "[::1]:80"),
                peer("b", "http2", "[0::01]:80"),
                peer("c", "grpc", "0.0.0.0:80"),
                peer("d", "http3", "10.0.0.1:80"),
                peer("e", "grpc", "host:80"));
        assertThat(findings())
                .containsExactly(
                        "excluded, address is malformed or a wildcard: c",
                        "excluded, address of another peer: b",
                        "excluded, no grpc, http2, http, https or tcp endpoint: d",
                        "peers that appear only in SRV records, as xDS and A records need an IP address: e");

        given(Make.leave("a", 0), orders().setPort(81));
        assertThat(order("", "")).startsWith("b=0 d=0 e=0 a=left");
        assertThat(resolve("", "").getEndpoints(1).getAddress()).isEqualTo("10.0.0.1:81");
    }

    @Test
    void guessedTransport_excludesNoPeer() {
        var first = peer("a", "tcp", "10.0.0.1:80");
        var second = peer("b", "tcp", "10.0.0.2:80");
        for (var guessed : List.of(first, second)) {
            guessed.getMetaBuilder().putAnnotations(ServiceSelector.CONSUL_ANNOTATION, "1");
        }
        given(first, second, peer("c", "https", "10.0.0.3:80"));
        assertThat(order("", "")).isEqualTo("a=0 b=0 c=0");
        assertThat(resolve("", "").getEndpoints(0).getTransport()).isEqualTo("https");

        given(orders().setTransport("grpc"));
        assertThat(order("", "")).isEqualTo("a=0 b=0 c=no grpc endpoint");
    }

    @Test
    void protocol_isThatOfMostPeers_unlessTheServiceNamesOne() {
        given(peer("a", "http", "10.0.0.1:80"), peer("b", "http", "10.0.0.2:80"), peer("c", "grpc", "10.0.0.3:80"));
        assertThat(order("", "")).isEqualTo("a=0 b=0 c=grpc endpoint in a service of http peers");
        assertThat(resolve("", "").getEndpoints(0).getTransport()).isEqualTo("http");

        given(Make.cordon("a"), Make.cordon("b"));
        assertThat(order("", "")).isEqualTo("c=0 a=cordoned b=cordoned");

        given(peer("d", "tcp", "10.0.0.4:80"), orders().setTransport("tcp"));
        assertThat(order("", "")).isEqualTo("d=0 a=cordoned b=cordoned c=no tcp endpoint");
    }

    @Test
    void newTransports_waitForFeatureLevel3_alsoInATransaction() {
        for (String transport : List.of("grpc", "http2", "http", "https", "tcp")) {
            RegisterPeerRequest register =
                    Make.register(peer("a", transport, "h:1").build());
            TransactRequest.Builder transaction = TransactRequest.newBuilder();
            transaction.addOperationsBuilder().setRegisterPeer(register);
            assertThat(Stream.of(register, transaction.build(), request(orders().setTransport(transport))))
                    .extracting(FeatureGatedFields.FOR_COMMANDS::requiredLevel)
                    .containsOnly(Set.of("grpc", "http2").contains(transport) ? 1 : 3);
        }
    }

    @Test
    void connectTimeoutLimitsAndHostHeader_needFeatureLevel4() {
        assertThat(Stream.of(
                        orders().setConnectTimeout(Duration.newBuilder().setSeconds(1)),
                        orders().setMaxConcurrentCalls(1),
                        orders().setMaxConcurrentRetries(1),
                        orders().setHostHeader("a.example")))
                .extracting(service -> FeatureGatedFields.FOR_COMMANDS.requiredLevel(request(service)))
                .containsOnly(4);
    }

    @Test
    void malformedCallPolicy_isRefusedByItsField() {
        ServiceTls.Builder tls = ServiceTls.newBuilder();
        List.of(
                        Map.entry("timeout", orders().setTimeout(Duration.newBuilder())),
                        Map.entry(
                                "timeout",
                                orders().setTimeout(Duration.newBuilder()
                                        .setSeconds(1)
                                        .setNanos(-1))),
                        Map.entry(
                                "timeout",
                                orders().setTimeout(Duration.newBuilder().setSeconds(86_401))),
                        Map.entry("connectTimeout", orders().setConnectTimeout(Duration.newBuilder())),
                        Map.entry("maxConcurrentCalls", orders().setMaxConcurrentCalls(-1)),
                        Map.entry("maxConcurrentRetries", orders().setRetries(1).setMaxConcurrentRetries(-1)),
                        Map.entry("maxConcurrentRetries", orders().setMaxConcurrentRetries(5)),
                        Map.entry("hostHeader", orders().setHostHeader("a.example\n")),
                        Map.entry("hostHeader", orders().setHostHeader("https://a.example")),
                        Map.entry("hostHeader", orders().setTransport("tcp").setHostHeader("a.example")),
                        Map.entry("retries", orders().setRetries(5)),
                        Map.entry("retryOn", orders().addRetryOn("5xx")),
                        Map.entry("retryOn[0]", orders().setRetries(1).addRetryOn("always")),
                        Map.entry("transport", orders().setTransport("tcp").setRetries(1)),
                        Map.entry("tls", orders().setTransport("http").setTls(tls)),
                        Map.entry("tls.serverName", orders().setTls(tls.clone().setServerName("a b"))),
                        Map.entry("tls.serverName", orders().setTls(tls.clone().setCaFile("/ca.pem"))),
                        Map.entry("tls.caFile", orders().setTls(tls.clone().setCaFile("ca.pem"))),
                        Map.entry(
                                "tls.subjectAltNames[0]",
                                orders().setTls(tls.clone().addSubjectAltNames("a b"))))
                .forEach(row -> assertThat(
                                registry.mutate(request(row.getValue())).error().getField())
                        .isEqualTo("service." + row.getKey()));
    }

    @Test
    void selectors_thatMissOrOverlap_areNamed() {
        given(
                peer("a").setMeshVersion("1"),
                peer("b").setMeshVersion("2"),
                Make.label("a", "canary", "yes"),
                orders().setLabelSelector("canray"));
        assertThat(findings()).containsExactly("no peer has the labels canray");

        given(
                orders().addSubsets(subset("old", 9).setMeshVersion("1"))
                        .addSubsets(subset("canary", 1).setLabelSelector("canary"))
                        .setShardNamespace("n"),
                Make.shard("n", "s", "a"));
        assertThat(findings())
                .containsExactly(
                        "excluded, in no subset: b",
                        "peers that match several subsets, of which the first is used: a",
                        "subsets without endpoints, whose share goes to the others: canary",
                        "shards that no endpoint of the service holds: s");
    }

    @Test
    void malformedService_isRefusedByItsField() {
        Map.of(
                        "name",
                        orders().setName("all.services"),
                        "labelSelector",
                        orders().setLabelSelector("a in"),
                        "port",
                        orders().setPort(65_536),
                        "transport",
                        orders().setTransport("http3"),
                        "subsets",
                        orders().addSubsets(subset("a", 0)),
                        "subsets[0].weight",
                        orders().addSubsets(subset("a", 1_001)),
                        "subsets[1].name",
                        orders().addSubsets(subset("a", 1)).addSubsets(subset("a", 1)))
                .forEach((field, service) -> assertThat(
                                registry.mutate(request(service)).error().getField())
                        .isEqualTo("service." + field));
    }
}
