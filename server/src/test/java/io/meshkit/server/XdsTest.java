package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Values;
import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.envoyproxy.envoy.config.route.v3.RouteAction;
import io.envoyproxy.envoy.config.route.v3.RouteConfiguration;
import io.envoyproxy.envoy.config.route.v3.VirtualHost;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.CommonTlsContext;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext;
import io.envoyproxy.envoy.extensions.upstreams.http.v3.HttpProtocolOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.meshkit.api.DownReasons;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceCache;
import io.meshkit.server.discovery.xds.AdsClient;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.Binding;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.LabelPeerRequest;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceLocality;
import io.meshkit.v1.ServiceStatus;
import io.meshkit.v1.ServiceSubset;
import io.meshkit.v1.ServiceTls;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.OmniRelayChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of xDS that Envoy relies on, in both variants. That nothing is sent is shown by what comes next. */
@Timeout(120)
@ParameterizedClass(name = "delta: {0}")
@ValueSource(booleans = {false, true})
@Order(40)
@Slow
class XdsTest {
    private static final MutationOptions NONE = MutationOptions.getDefaultInstance();

    @Parameter
    boolean delta;

    private MemoryRegion region;
    private MeshKitClient client;
    private ManagedChannel channel;
    private AdsClient ads;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        region = new MemoryRegion(directory, "eu");
        region.start("xds.streams-max=2", "http3.enabled=false", "leases.suspect-grace-ms=600000");
        client = region.client;
        channel = OmniRelayChannel.builder(
                        "127.0.0.1", region.files.members().getFirst().grpc())
                .tls(TlsMaterial.trusting(region.files.clientCaPem()))
                .build();
        register("orders", 1, "a");
        register("orders", 2, "b");
        register("pay", 3, "a");
        ads = open(QuorumFiles.READER_TOKEN);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        region.close();
    }

    private AdsClient open(String token) {
        return new AdsClient(channel, token, delta);
    }

    private void register(String role, int port, String zone) {
        register(role, port, zone, "grpc");
    }

    private void register(String role, int port, String zone, String transport) {
        client.peers()
                .register(
                        Peer.newBuilder()
                                .setId("p" + port)
                                .setRole(role)
                                .setRegion("eu")
                                .setZone(zone)
                                .setMeshVersion("v" + port)
                                .addEndpoints(PeerEndpoint.newBuilder()
                                        .setTransport(transport)
                                        .setAddress("127.0.0.1:" + port))
                                .build(),
                        NONE);
    }

    private void put(Service.Builder service) {
        client.services().put(service.build(), NONE);
    }

    private static Service.Builder orders() {
        return Service.newBuilder().setName("orders");
    }

    /** When it returns, the node has also notified its streams of all changes. */
    private ServiceStatus status() {
        return client.services().status("orders").getFirst();
    }

    @Test
    void changedEndpoint_sendsItsClusterAlone() throws Exception {
        assertThat(ads.want("cluster").accept("cluster").holds()).containsOnlyKeys("orders", "pay");
        assertThat(ads.want("endpoints", "orders", "pay").accept("endpoints").ports("orders"))
                .isEqualTo("{0=[1, 2]}");
        assertThat(ads.want("listener").accept("listener").holds()).isEmpty();
        assertThat(ads.want("listener", "pay", "nothing").accept("listener").holds())
                .containsOnlyKeys("pay");

        client.peers()
                .label(LabelPeerRequest.newBuilder()
                        .setId("p3")
                        .putSet("of", "no-concern")
                        .build());
        client.peers().cordon("p1", NONE);

        AdsClient.Response response = ads.accept("endpoints");
        assertThat(response.brings()).containsOnlyKeys("orders");
        assertThat(response.ports("orders")).isEqualTo("{0=[2]}");
    }

    private static HttpProtocolOptions http(Message cluster) throws Exception {
        return ((Cluster) cluster)
                .getTypedExtensionProtocolOptionsOrThrow(
                        HttpProtocolOptions.getDescriptor().getFullName())
                .unpack(HttpProtocolOptions.class);
    }

    private static UpstreamTlsContext tls(Message cluster) throws Exception {
        return ((Cluster) cluster).getTransportSocket().getTypedConfig().unpack(UpstreamTlsContext.class);
    }

    @Test
    void peers_areCalledWithTheProtocolThatTheySpeak() throws Exception {
        register("flask", 4, "a", "http");
        register("secure", 5, "a", "https");
        register("postgres", 6, "a", "tcp");
        status();

        Map<String, Message> clusters = ads.want("cluster").accept("cluster").holds();
        assertThat(http(clusters.get("pay")).getExplicitHttpConfig().hasHttp2ProtocolOptions())
                .isTrue();
        assertThat(http(clusters.get("flask")).getExplicitHttpConfig().hasHttpProtocolOptions())
                .isTrue();
        assertThat(http(clusters.get("secure")).hasAutoConfig()).isTrue();
        assertThat(((Cluster) clusters.get("postgres")).getTypedExtensionProtocolOptionsMap())
                .isEmpty();
        assertThat(clusters.keySet())
                .filteredOn(name -> ((Cluster) clusters.get(name)).hasTransportSocket())
                .containsExactly("secure");
        assertThat(ads.want("listener", "pay", "flask", "secure", "postgres")
                        .accept("listener")
                        .holds())
                .containsOnlyKeys("pay");
        RouteConfiguration routes = (RouteConfiguration)
                ads.want("routes", "all.services").accept("routes").holds().get("all.services");
        assertThat(routes.getVirtualHostsList())
                .extracting(VirtualHost::getName)
                .containsExactly("flask", "orders", "pay", "secure");

        client.peers().cordon("p4", NONE);
        register("flask", 7, "a", "grpc");
        assertThat(http(ads.accept("cluster").holds().get("flask"))
                        .getExplicitHttpConfig()
                        .hasHttp2ProtocolOptions())
                .isTrue();
    }

    @Test
    void callPolicy_reachesRoutes_andTlsOnlyClientsWithoutTheirOwn() throws Exception {
        put(orders().setTimeout(Durations.fromSeconds(3))
                .setRetries(2)
                .setTls(ServiceTls.newBuilder().setServerName("orders.example").addSubjectAltNames("spiffe://a/b")));
        put(Service.newBuilder()
                .setName("pay")
                .setTls(ServiceTls.newBuilder().setServerName("pay.example").setCaFile("/public.pem")));
        status();
        ads.node.getMetadataBuilder().putFields("meshkit.certificate", Values.of("/own.yaml"));
        ads.node.getMetadataBuilder().putFields("meshkit.ca", Values.of("/peers.yaml"));

        Map<String, Message> clusters = ads.want("cluster").accept("cluster").holds();
        assertThat(tls(clusters.get("orders")).getSni()).isEqualTo("orders.example");
        CommonTlsContext orders = tls(clusters.get("orders")).getCommonTlsContext();
        assertThat(orders.getAlpnProtocolsList()).containsExactly("h2");
        assertThat(orders.getTlsCertificateSdsSecretConfigs(0).toString()).contains("/own.yaml");
        assertThat(orders.getCombinedValidationContext().toString())
                .contains("/peers.yaml", "URI", "spiffe://a/b")
                .doesNotContain("orders.example");
        assertThat(tls(clusters.get("pay"))
                        .getCommonTlsContext()
                        .getValidationContext()
                        .toString())
                .contains("/public.pem", "DNS", "pay.example");

        AdsClient grpc = open(QuorumFiles.READER_TOKEN);
        grpc.node.setUserAgentName("gRPC Java");
        assertThat(((Cluster) grpc.want("cluster", "orders")
                                .accept("cluster")
                                .holds()
                                .get("orders"))
                        .hasTransportSocket())
                .isFalse();
        RouteAction action = ((RouteConfiguration)
                        grpc.want("routes", "orders").accept("routes").holds().get("orders"))
                .getVirtualHosts(0)
                .getRoutes(0)
                .getRoute();
        assertThat(List.of(action.getTimeout(), action.getMaxStreamDuration().getMaxStreamDuration()))
                .containsOnly(Durations.fromSeconds(3));
        assertThat(action.getRetryPolicy().getNumRetries().getValue()).isEqualTo(2);
        assertThat(action.getRetryPolicy().getRetryOn()).isEqualTo("connect-failure,refused-stream,unavailable");
    }

    @Test
    void slowClient_skipsStates_andGetsNothingThatItHasDropped() throws Exception {
        ads.want("endpoints", "orders", "pay").next("endpoints");
        for (int port = 4; port < 7; port++) {
            register("orders", port, "a");
            status();
        }
        ads.answer("endpoints", null);
        assertThat(ads.next("endpoints").ports("orders")).isEqualTo("{0=[1, 2, 4, 5, 6]}");

        assertThat(ads.want("endpoints", "pay", "later").accept("endpoints").ports("later"))
                .isEqualTo("{}");
        client.peers().cordon("p1", NONE);
        register("later", 9, "a");
        assertThat(ads.accept("endpoints").brings()).containsOnlyKeys("later");

        client.peers().deregister("p9", NONE);
        assertThat(ads.accept("endpoints").ports("later")).isEqualTo("{}");
    }

    @Test
    void routesByHost_haveOneSpellingOfEachName_andNoRoleImitatesAnotherResource() throws Exception {
        List<String> roles = List.of("Orders", "Node_Exporter", "pay.example", "pay/v1", "all.services");
        roles.forEach(role -> register(role, 10 + roles.indexOf(role), "a"));
        status();

        assertThat(ads.want("cluster").accept("cluster").holds())
                .containsOnlyKeys("orders", "pay", "Orders", "Node_Exporter", "pay.example");
        RouteConfiguration routes = (RouteConfiguration)
                ads.want("routes", "all.services").accept("routes").holds().get("all.services");
        assertThat(routes.getVirtualHostsList())
                .extracting(host -> host.getName() + "=" + host.getDomains(0))
                .containsExactly("Node_Exporter=node_exporter", "orders=orders", "pay=pay");
    }

    @Test
    void status_countsNoCleanStop_andShowsTheOutputOfAFailure() {
        LeavePeerRequest.Builder leave = LeavePeerRequest.newBuilder();
        client.call(PeerServiceGrpc.getLeavePeerMethod(), leave.setId("p1").build());
        leave.setDown(DownReasons.of(DownReason.DOWN_REASON_CHECK_FAILED, "status 503"));
        client.call(PeerServiceGrpc.getLeavePeerMethod(), leave.setId("p2").build());

        ServiceStatus status = status();
        assertThat(List.of(status.getPeers(), status.getStopped())).containsExactly(1, 1);
        assertThat(status.getDownList())
                .extracting(each -> each.getPeerId() + " " + DownReasons.describe(each.getDown()))
                .containsExactly("p2 check failed: status 503", "p1 stopped");
    }

    @Test
    void cluster_comesBeforeItsRoute_andGoesAfterIt() throws Exception {
        put(orders().addSubsets(ServiceSubset.newBuilder()
                .setName("v1")
                .setMeshVersion("v1")
                .setWeight(1)));
        status();
        ads.want("cluster").accept("cluster");
        ads.want("endpoints", "orders/v1").accept("endpoints");
        RouteConfiguration routes = (RouteConfiguration)
                ads.want("routes", "all.services").accept("routes").holds().get("all.services");
        assertThat(routes.getVirtualHostsList())
                .flatExtracting(VirtualHost::getDomainsList)
                .containsExactly("orders", "orders:*", "pay", "pay:*");

        put(orders().addSubsets(ServiceSubset.newBuilder()
                        .setName("v2")
                        .setMeshVersion("v2")
                        .setWeight(1))
                .setShardNamespace("n"));

        assertThat(ads.next("cluster").holds()).containsKeys("orders/v1", "orders/v2");
        assertThat(ads.want("endpoints", "orders/v1", "orders/v2")
                        .accept("endpoints")
                        .brings())
                .containsOnlyKeys("orders/v2");
        ads.answer("cluster", null);
        assertThat(ads.accept("routes").holds().toString())
                .contains("orders/v2")
                .doesNotContain("orders/v1");
        assertThat(ads.accept("cluster").holds()).containsKey("orders/v2").doesNotContainKey("orders/v1");
    }

    @Test
    void clusterThatIsGone_staysWithAClientOfGrpcWhileItAsksForIt() throws Exception {
        put(orders().addSubsets(ServiceSubset.newBuilder()
                .setName("v1")
                .setMeshVersion("v1")
                .setWeight(1)));
        status();
        ads.want("listener", "orders").accept("listener");
        ads.want("routes", "orders").accept("routes");
        ads.want("cluster", "orders/v1").accept("cluster");
        ads.want("endpoints", "orders/v1").accept("endpoints");

        client.services().delete("orders", NONE);

        ads.accept("routes");
        assertThat(ads.want("cluster", "orders/v1", "orders").accept("cluster").holds())
                .containsOnlyKeys("orders/v1", "orders");
        assertThat(ads.want("endpoints", "orders/v1", "orders")
                        .accept("endpoints")
                        .ports("orders/v1"))
                .isEqualTo("{0=[1]}");
    }

    @Test
    void emptyCluster_hasAnUnreachableEndpointForGrpcJava() throws Exception {
        ads.node.setUserAgentName("gRPC Java");
        ads.want("endpoints", "pay").accept("endpoints");

        client.peers().cordon("p3", NONE);
        assertThat(ads.accept("endpoints").ports("pay")).isEqualTo("{0=[0]}");

        register("pay", 4, "a");
        assertThat(ads.accept("endpoints").ports("pay")).isEqualTo("{0=[4]}");
    }

    @Test
    void subset_losesItsShareBeforeItsLastEndpoint_andRegainsItAfterItsFirst() throws Exception {
        Service.Builder service = orders();
        for (String version : List.of("v1", "v2")) {
            service.addSubsetsBuilder().setName(version).setMeshVersion(version).setWeight(1);
        }
        put(service);
        status();
        ads.want("listener", "orders").accept("listener");
        ads.want("routes", "orders").accept("routes");
        ads.want("endpoints", "orders/v1").accept("endpoints");
        // This response shows that the node has read the earlier acknowledgements.
        ads.want("cluster", "orders/v2").accept("cluster");

        client.peers().cordon("p1", NONE);
        ads.accept("routes");
        assertThat(ads.accept("endpoints").ports("orders/v1")).isEqualTo("{}");
        ads.want("cluster", "orders/v2", "orders").accept("cluster");

        client.peers().uncordon("p1", NONE);
        assertThat(ads.accept("endpoints").ports("orders/v1")).isEqualTo("{0=[1]}");
        ads.accept("routes");
    }

    @Test
    void record_takesThePlaceOfItsRole_untilItIsDeleted() throws Exception {
        ads.want("endpoints", "orders").accept("endpoints");

        put(orders().setLocality(ServiceLocality.SERVICE_LOCALITY_ZONE));
        assertThat(ads.accept("endpoints").ports("orders")).isEqualTo("{0=[1], 1=[2]}");

        put(Service.newBuilder().setName("twin").setRole("orders"));
        assertThat(status().getFindings(0).getMessage()).startsWith("shares endpoints with twin");

        client.services().delete("orders", NONE);
        assertThat(ads.accept("endpoints").ports("orders")).isEqualTo("{0=[1, 2]}");
    }

    @Test
    void suspect_isGivenOutOnlyIfNobodyElseIs() throws Exception {
        ads.want("endpoints", "pay").accept("endpoints");
        client.peers()
                .register(
                        Peer.newBuilder()
                                .setId("silent")
                                .setRole("pay")
                                .addEndpoints(PeerEndpoint.newBuilder()
                                        .setTransport("grpc")
                                        .setAddress("127.0.0.1:4"))
                                .build(),
                        Duration.ofMinutes(10),
                        NONE);
        assertThat(ads.accept("endpoints").ports("pay")).isEqualTo("{0=[3, 4]}");

        region.node.advance(Duration.ofMinutes(11));
        assertThat(ads.accept("endpoints").ports("pay")).isEqualTo("{0=[3]}");

        client.peers().cordon("p3", NONE);
        assertThat(ads.accept("endpoints").ports("pay")).isEqualTo("{0=[4]}");

        client.peers().cordon("silent", NONE);
        assertThat(ads.accept("endpoints").ports("pay")).isEqualTo("{}");
    }

    @Test
    void clients_areTheXdsStreamsAndTheWatches_byPrincipal() throws Exception {
        String principal = client.quorum().whoAmI().getPrincipal();
        ads.want("endpoints", "orders").accept("endpoints");
        try (ServiceCache cache = ServiceCache.of(client)) {
            var unused = cache.get("orders");
            unused = cache.get("another");

            Await.until(() -> status().getClients() == 2);
            assertThat(status().getClientsByPrincipalMap()).isEqualTo(Map.of(principal, 1, "reader", 1));
        }
        Await.until(() -> status().getClients() == 1);
    }

    @Test
    void refusal_isInTheStatus_andIsNotSentAgain() throws Exception {
        ads.want("endpoints", "orders").next("endpoints");
        ads.answer("endpoints", "too\nfew");
        ads.want("listener").accept("listener");
        assertThat(status().getClients()).isOne();
        assertThat(status().getFindings(0).getMessage()).contains("proxy-1").endsWith("endpoints orders: too few");

        register("orders", 4, "a");
        ads.accept("endpoints");
        ads.want("cluster").accept("cluster");
        assertThat(status().getFindingsList()).isEmpty();
    }

    @Test
    void rejectedCluster_isReportedOnlyForItsService_untilItIsRepaired() throws Exception {
        ads.want("cluster").next("cluster");
        ads.answer("cluster", "Error adding/updating cluster(s) orders: Invalid path: /ca.pem");
        ads.want("listener").accept("listener");
        assertThat(client.services().status("pay").getFirst().getFindingsList()).isEmpty();
        assertThat(status().getFindings(0).getMessage()).endsWith("cluster orders: Invalid path: /ca.pem");

        put(orders().setTls(ServiceTls.getDefaultInstance()));
        ads.next("cluster");
        ads.answer("cluster", "Error adding/updating cluster(s) pay: Unknown static secret");
        ads.want("endpoints", "orders").accept("endpoints");
        assertThat(status().getFindingsList()).isEmpty();
    }

    @Test
    void newStream_ofDelta_getsOnlyChangedClusters_butAllEndpoints() throws Exception {
        ads.want("cluster").accept("cluster");
        ads.want("endpoints", "orders", "pay").accept("endpoints");
        put(orders().setTls(ServiceTls.getDefaultInstance()));
        status();

        AdsClient again = open(QuorumFiles.READER_TOKEN).resume(ads);

        var clusters = again.want("cluster").accept("cluster").brings();
        assertThat(clusters).containsKey("orders");
        assertThat(clusters.containsKey("pay")).isEqualTo(!delta);
        assertThat(again.want("endpoints", "orders", "pay").accept("endpoints").brings())
                .containsOnlyKeys("orders", "pay");
    }

    /** Envoy does not ask for clusters while one is warming. */
    @Test
    void newStream_withoutClusters_getsUnchangedEndpoints_andOneTooManyIsRefused() throws Exception {
        ads.want("endpoints", "orders", "pay").accept("endpoints");

        AdsClient again = open(QuorumFiles.READER_TOKEN).resume(ads);

        assertThat(again.want("endpoints", "orders", "pay").accept("endpoints").brings())
                .containsOnlyKeys("orders", "pay");
        assertThat(open(QuorumFiles.READER_TOKEN).end()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void bindings_decideWhatAClientGets_alsoLater() throws Exception {
        assertThat(open("mkr_nobody").end()).isEqualTo(Status.Code.UNAUTHENTICATED);
        put(orders().setMeta(RecordMeta.newBuilder().putLabels("team", "shop")));
        grant("shop", "team=shop");
        IssueTokenResponse token = client.access()
                .issueToken(IssueTokenRequest.newBuilder().setPrincipal("proxy").build());
        AdsClient narrowed = open(token.getSecret());
        assertThat(narrowed.want("cluster").accept("cluster").holds()).containsOnlyKeys("orders");
        assertThat(narrowed.want("endpoints", "pay").accept("endpoints").ports("pay"))
                .isEqualTo("{}");
        assertThat(narrowed.want("routes", "all.services", "pay")
                        .accept("routes")
                        .holds()
                        .toString())
                .doesNotContain("cluster: \"pay\"");
        narrowed.want("routes").want("listener").accept("listener");

        grant("all", "");
        assertThat(narrowed.accept("cluster").holds()).containsOnlyKeys("orders", "pay");
        assertThat(narrowed.accept("endpoints").ports("pay")).isEqualTo("{0=[3]}");

        client.access().revokeToken(token.getToken().getId(), NONE);
        register("pay", 4, "a");
        assertThat(narrowed.end()).isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    private void grant(String id, String selector) {
        client.access()
                .grant(GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setId(id)
                                .setPrincipal("proxy")
                                .setRole("mesh.read")
                                .addVerbs("ResolveService")
                                .setLabelSelector(selector))
                        .build());
    }
}
