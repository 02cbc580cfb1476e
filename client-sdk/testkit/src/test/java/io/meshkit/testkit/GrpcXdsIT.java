package io.meshkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.xds.XdsNameResolverProvider;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ShardOwner;
import io.meshkit.client.ShardOwnerOptions;
import io.meshkit.testing.Await;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.DemoteClusterRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PromoteClusterRequest;
import io.meshkit.v1.Service;
import io.meshkit.v1.Shard;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** grpc-java's own xDS client calls real servers by name. The registry runs from the jars as they are shipped. */
@RegistryTest
@Timeout(120)
class GrpcXdsIT {
    private static final MutationOptions WHY = MutationOptions.newBuilder()
            .setReason("test")
            .setChangeTicket("T-1")
            .build();
    private static final MethodDescriptor.Marshaller<StringValue> TEXT =
            ProtoUtils.marshaller(StringValue.getDefaultInstance());
    private static final MethodDescriptor<StringValue, StringValue> WHO = MethodDescriptor.newBuilder(TEXT, TEXT)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test.Orders/Who")
            .build();

    private final List<Server> servers = new ArrayList<>();
    private MeshKitClient client;
    private Path tokenFile;
    private XdsNameResolverProvider resolver;
    private ManagedChannel channel;

    @BeforeEach
    void connect(TestRegistry registry, @TempDir Path directory) throws IOException {
        client = registry.client();
        ClientContext context = registry.context();
        tokenFile = Files.copy(context.tokenFile(), directory.resolve("token"));
        // The first address is no node.
        resolver = XdsNameResolverProvider.createForTest(
                "xds-test",
                Map.of(
                        "node",
                        Map.of("id", "test"),
                        "xds_servers",
                        List.of(Map.of(
                                "server_uri",
                                "meshkit:///" + serve("stranger") + ",127.0.0.1:"
                                        + context.endpoints().getFirst().grpcPort(),
                                "channel_creds",
                                List.of(Map.of(
                                        "type",
                                        "meshkit",
                                        "config",
                                        Map.of(
                                                "ca_certificate_file",
                                                context.ca().toString(),
                                                "token_file",
                                                tokenFile.toString())))))));
        NameResolverRegistry.getDefaultRegistry().register(resolver);
        channel = Grpc.newChannelBuilder("xds-test:///orders", InsecureChannelCredentials.create())
                .build();
    }

    @AfterEach
    void close() throws InterruptedException {
        channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
        NameResolverRegistry.getDefaultRegistry().deregister(resolver);
        servers.forEach(Server::shutdownNow);
    }

    private String serve(String id) throws IOException {
        servers.add(NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerServiceDefinition.builder("test.Orders")
                        .addMethod(WHO, ServerCalls.asyncUnaryCall((request, answer) -> {
                            answer.onNext(StringValue.of(id));
                            answer.onCompleted();
                        }))
                        .build())
                .build()
                .start());
        return "127.0.0.1:" + servers.getLast().getPort();
    }

    private void start(String id, String cluster) throws IOException {
        client.peers()
                .register(
                        Peer.newBuilder()
                                .setId(id)
                                .setRole("orders")
                                .setMeshVersion(id)
                                .setClusterId(cluster)
                                .addEndpoints(PeerEndpoint.newBuilder()
                                        .setTransport("grpc")
                                        .setAddress(serve(id)))
                                .build(),
                        WHY);
    }

    private String call(String header, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
        return ClientCalls.blockingUnaryCall(
                        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                        WHO,
                        CallOptions.DEFAULT,
                        StringValue.getDefaultInstance())
                .getValue();
    }

    private List<String> calls(int count) {
        return Stream.generate(() -> call("x-other", "x")).limit(count).toList();
    }

    /** No call may fail meanwhile. */
    private void callUntilAnsweredBy(String... ids) {
        while (!Set.copyOf(calls(40)).equals(Set.of(ids))) {
            Thread.yield();
        }
    }

    @Test
    void calls_followDrainAndFailover_alsoOverARestartOfTheRegistry(TestRegistry registry) throws Exception {
        Cluster.Builder cluster = Cluster.newBuilder().setRegion("r").addOwners("team");
        client.clusters().create(cluster.setId("us").build(), WHY);
        client.clusters()
                .create(
                        cluster.setId("eu")
                                .setState(ClusterState.CLUSTER_STATE_ACTIVE)
                                .build(),
                        WHY);
        start("a", "eu");
        start("b", "eu");
        start("c", "us");
        callUntilAnsweredBy("a", "b");

        client.peers().drain("a", WHY);
        callUntilAnsweredBy("b");

        registry.stop();
        assertThat(calls(20)).containsOnly("b");
        registry.startAgain();
        client.clusters()
                .promote(PromoteClusterRequest.newBuilder()
                        .setId("us")
                        .setOptions(WHY)
                        .build());
        client.clusters()
                .demote(DemoteClusterRequest.newBuilder()
                        .setId("eu")
                        .setOptions(WHY)
                        .build());
        callUntilAnsweredBy("c");
    }

    @Test
    void peersOfOneLocality_areCalledByPriority() throws Exception {
        Cluster.Builder cluster = Cluster.newBuilder().setRegion("r").addOwners("team");
        client.clusters().create(cluster.setId("passive").build(), WHY);
        client.clusters()
                .create(
                        cluster.setId("active")
                                .setState(ClusterState.CLUSTER_STATE_ACTIVE)
                                .build(),
                        WHY);
        start("a", "active");
        start("b", "passive");

        assertThat(calls(20)).containsOnly("a");
    }

    @Test
    void refusedToken_isLogged_andItsReplacementIsUsed() throws Exception {
        start("a", "");
        String token = Files.readString(tokenFile);
        Files.writeString(tokenFile, "mkr_unknown");
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.meshkit.client.xds.RefusalLogger");
        logger.setFilter(entry -> !warnings.add(entry.getMessage()));
        try {
            assertThat(holder("any")).isEqualTo("UNAVAILABLE");
            assertThat(warnings).singleElement().asString().contains("refused", "mesh whoami");

            Files.writeString(tokenFile, token);
            Await.every(20).until(() -> holder("any").equals("a"));
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    void subsets_shareTheCalls_andOneWithoutEndpointsGetsNone() throws Exception {
        start("a", "");
        start("b", "");
        start("c", "");
        callUntilAnsweredBy("a", "b", "c");

        Service.Builder service = Service.newBuilder().setName("orders");
        Map.of("a", 80, "b", 20, "c", 0)
                .forEach((id, weight) -> service.addSubsetsBuilder()
                        .setName(id)
                        .setMeshVersion(id)
                        .setWeight(weight));
        client.services().put(service.build(), WHY);
        callUntilAnsweredBy("a", "b");
        // Six standard deviations to either side.
        assertThat(Collections.frequency(calls(400), "b")).isBetween(32, 128);
        assertThat(call("x-meshkit-subset", "c")).isEqualTo("c");

        client.peers().drain("a", WHY);
        callUntilAnsweredBy("b");

        client.services().delete("orders", WHY);
        callUntilAnsweredBy("b", "c");
        assertThat(client.services().status("orders").getFirst().getFindingsList())
                .isEmpty();
    }

    @Test
    void lastPeer_getsNoCallsOnceCordoned_andAWaitingCallReachesTheNext() throws Exception {
        start("a", "");
        callUntilAnsweredBy("a");

        client.peers().cordon("a", WHY);
        Await.every(20).until(() -> holder("any").equals("UNAVAILABLE"));

        var waiting = ClientCalls.futureUnaryCall(
                channel.newCall(WHO, CallOptions.DEFAULT.withWaitForReady()), StringValue.getDefaultInstance());
        start("b", "");
        assertThat(waiting.get().getValue()).isEqualTo("b");
    }

    @Test
    void settingsForEnvoy_areAccepted() throws Exception {
        Service.Builder service = Service.newBuilder()
                .setName("orders")
                .setRetries(1)
                .setHostHeader("orders.example")
                .setMaxConcurrentCalls(5_000);
        client.services().put(service.build(), WHY);
        start("a", "");

        callUntilAnsweredBy("a");
        assertThat(client.services().status("orders").getFirst().getFindingsList())
                .isEmpty();
    }

    @Test
    void callForAShard_goesToItsHolder() throws Exception {
        client.peers()
                .register(
                        Peer.newBuilder()
                                .setId("idle")
                                .setRole("worker")
                                .addEndpoints(PeerEndpoint.newBuilder()
                                        .setTransport("grpc")
                                        .setAddress(serve("idle")))
                                .build(),
                        WHY);
        client.shards()
                .upsert(Shard.newBuilder().setNamespace("n").setShardId("s1").build(), WHY);
        client.services()
                .put(
                        Service.newBuilder()
                                .setName("orders")
                                .setRole("worker")
                                .setShardNamespace("n")
                                .build(),
                        WHY);
        assertThat(holder("s1")).isEqualTo("UNAVAILABLE");

        for (String id : List.of("a", "b")) {
            try (ShardOwner owner = client.own(
                    "n",
                    new ShardOwnerIT.Notifications(),
                    ShardOwnerOptions.DEFAULT
                            .withNodeId(id)
                            .withEndpoint("grpc", serve(id))
                            .withLeaseTtl(Duration.ofMinutes(1)))) {
                Await.every(20).until(() -> holder("s1").equals(owner.nodeId()));
                assertThat(Stream.generate(() -> holder("s1")).limit(10)).containsOnly(id);
                assertThat(holder("s2")).isEqualTo("UNAVAILABLE");
            }
        }
    }

    private String holder(String shard) {
        try {
            return call("x-meshkit-shard", shard);
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode().name();
        }
    }
}
