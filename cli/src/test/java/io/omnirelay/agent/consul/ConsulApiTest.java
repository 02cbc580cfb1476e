package io.omnirelay.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.server.EmbeddedNode;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Node;
import io.omnirelay.agent.consul.CatalogInstance.Service;
import io.omnirelay.agent.consul.CatalogInstance.Weights;
import io.omnirelay.agent.consul.http.ConsulResponse;
import io.omnirelay.agent.consul.http.Request;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** The Consul API over HTTP, against a real node, with the credential of a service. */
@Timeout(120)
@Slow
class ConsulApiTest {
    private static final String REGISTER = "agent/service/register";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static Path state;
    private static EmbeddedNode node;
    private static Cli admin;
    private static MeshKitClient operator;
    private static MeshKitClient client;
    private static Agent agent;

    /** An agent's Consul API on a free port. */
    record Agent(ConsulApi api, int port, int dnsPort, List<String> log) implements AutoCloseable {
        static Agent start(MeshKitClient client, String name, String token) throws IOException {
            return start(client, name, token, state);
        }

        static Agent start(MeshKitClient client, String name, String token, Path directory) throws IOException {
            int dnsPort = TestPorts.base(1);
            var dns = new ConsulSettings.Dns(
                    new InetSocketAddress("127.0.0.1", dnsPort), "consul", /* onlyPassing= */ false);
            List<String> log = new CopyOnWriteArrayList<>();
            InetSocketAddress address;
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                address = new InetSocketAddress(free.getInetAddress(), free.getLocalPort());
            }
            ConsulSettings settings = new ConsulSettings(
                    address, token, "dc1", name, "10.0.0.1", Map.of(), directory.resolve(name), null, "", dns);
            return new Agent(ConsulApi.start(client, settings, log::add), address.getPort(), dnsPort, log);
        }

        CompletableFuture<HttpResponse<String>> send(String method, String path, String body, String... headers) {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/v1/" + path))
                    .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
            return HTTP.sendAsync(
                    (headers.length == 0 ? request : request.headers(headers)).build(),
                    HttpResponse.BodyHandlers.ofString());
        }

        HttpResponse<String> get(String path, String... headers) {
            return send("GET", path, "", headers).join();
        }

        void put(String path, String body) {
            HttpResponse<String> response = send("PUT", path, body).join();
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }

        List<String> lookUp(String name, int type) throws IOException {
            Message query = Message.newQuery(
                    org.xbill.DNS.Record.newRecord(Name.fromString(name + ".consul."), type, DClass.IN));
            return new SimpleResolver(new InetSocketAddress("127.0.0.1", dnsPort))
                    .send(query).getSection(Section.ANSWER).stream()
                            .map(answer -> answer.rdataToString())
                            .toList();
        }

        List<CatalogInstance> health(String query) {
            return Fields.parse(get("health/service/" + query).body()).getAsJsonArray().asList().stream()
                    .map(ConsulJson::readInstance)
                    .toList();
        }

        @Override
        public void close() {
            api.close();
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        state = directory;
        Path quorum = state.resolve("quorum");
        admin = new Cli(state).with("OMNIRELAY_CONTEXT", quorum.toString());
        admin.ok("quorum", "init", "--data", "" + quorum, "--host", "127.0.0.1", "--base-port", "" + TestPorts.base(1));
        node = new EmbeddedNode(quorum.resolve("node-1/server.yaml"));
        Await.until(node::isReady);
        String grant =
                "mesh access grant host --as=service --role=a,b,c,d,e,f,g,h,i,j,k,Mixed --calls=native --context-out";
        // It is refused until the new quorum has raised its feature level.
        Await.until(() -> admin.run(Stream.concat(Stream.of(grant.split(" ")), Stream.of("" + state.resolve("host")))
                                .toArray(String[]::new))
                        .exitCode()
                == 0);
        operator = MeshKitClient.open(ClientContext.load(quorum.resolve("client.yaml")));
        client = MeshKitClient.open(ClientContext.load(state.resolve("host/client.yaml")));
        agent = Agent.start(client, "h1", "");
    }

    @AfterAll
    static void stop() {
        agent.close();
        client.close();
        operator.close();
        node.close();
    }

    private static String index(HttpResponse<String> response) {
        return response.headers().firstValue("X-Consul-Index").orElseThrow();
    }

    @Test
    void register_returnsTextThatNoPeerCouldHoldUnchanged() {
        String tag = "rule=Host(`ü.test`) && 😀 " + "x".repeat(5000);
        agent.put(REGISTER, "{'name':'a','id':'a:1/ü','port':80,'tags':['" + tag + "','b','b']}");
        agent.put(REGISTER, "{'Name':'a','ID':'a-1--','Meta':{'version':'1.10'},'Weights':{'Passing':7,'Warning':2}}");

        List<CatalogInstance> instances = agent.health("a?passing");
        assertThat(instances).extracting(each -> each.service().id()).containsExactly("a-1--", "a:1/ü");
        assertThat(instances.get(0).service().weights()).isEqualTo(new Weights(7, 2));
        assertThat(instances.get(0).service().meta()).isEqualTo(Map.of("version", "1.10"));
        assertThat(instances.get(1).service().tags()).containsExactly(tag, "b", "b");
        assertThat(agent.health("a?tag=b")).containsExactly(instances.get(1));
    }

    @Test
    void blockingQuery_returnsOnlyWhenItsServiceChanges() {
        agent.put(REGISTER, "{'Name':'b','Port':80,'Check':{'TTL':'1h','Status':'passing'}}");
        String index = index(agent.get("health/service/b"));
        var blocked = agent.send("GET", "health/service/b?index=" + index, "");

        agent.put(REGISTER, "{'Name':'c','Port':80}");
        agent.put("agent/check/pass/service:b", "");
        assertThat(index(agent.get("health/service/b?wait=1ms&index=" + index))).isEqualTo(index);
        agent.put("agent/check/fail/service:b?note=disk+full", "");

        assertThat(blocked.join().body()).contains("critical", "disk full");
        assertThat(Long.parseLong(index(blocked.join()))).isGreaterThan(Long.parseLong(index));
        assertThat(agent.health("b?passing")).isEmpty();
        assertThat(operator.peers().get("h1.b").getDown().getMessage()).contains("disk full");
    }

    @Test
    void cordon_outlastsARestartOfTheApplication() {
        agent.put(REGISTER, "{'Name':'d','Port':80}");
        operator.peers().cordon("h1.d");
        Await.until(() -> agent.health("d?passing").isEmpty());

        agent.put("agent/service/deregister/d", "");
        assertThat(agent.health("d")).isEmpty();
        agent.put(REGISTER, "{'Name':'d','Port':80}");

        assertThat(agent.health("d").getFirst().firstCritical().orElseThrow().output())
                .isEqualTo("cordoned");
    }

    @Test
    void peersOfAClusterWithLowerPriority_areCritical() {
        for (String cluster : List.of("1", "2")) {
            Cluster record = Cluster.newBuilder()
                    .setId("c" + cluster)
                    .setRegion("eu")
                    .setState(ClusterState.CLUSTER_STATE_ACTIVE)
                    .addOwners("team")
                    .setPriority(Integer.parseInt(cluster))
                    .build();
            operator.clusters()
                    .create(
                            record,
                            MutationOptions.newBuilder()
                                    .setChangeTicket("T-1")
                                    .setReason("test")
                                    .build());
            Peer.Builder peer = Peer.newBuilder().setId("n" + cluster).setRole("native");
            peer.addEndpointsBuilder().setTransport("http").setAddress("[fd00::" + cluster + "]:80");
            operator.peers().register(peer.setClusterId("c" + cluster).build());
        }
        Await.until(() -> agent.health("native").size() == 2);

        assertThat(agent.health("native?passing"))
                .extracting(each -> each.service().address())
                .containsExactly("fd00:0:0:0:0:0:0:2");
    }

    @Test
    void checks_failByProbeAndByTtl() throws IOException {
        try (ServerSocket service = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            agent.put(REGISTER, "{'Name':'e','Check':{'TCP':':" + service.getLocalPort() + "','Interval':'1s'}}");
            Await.until(() -> agent.health("e?passing").size() == 1);
        }
        agent.put(REGISTER, "{'Name':'e','ID':'ttl','Check':{'TTL':'1ms','Status':'passing'}}");

        Await.until(() -> agent.health("e?passing").isEmpty());
        assertThat(agent.get("health/checks/e").body()).contains("cannot connect", "TTL expired");
        assertThat(Fields.parse(agent.get("agent/checks?pretty").body())
                        .getAsJsonObject()
                        .keySet())
                .contains("service:e", "service:ttl");
    }

    @Test
    void registrations_surviveARestart_withMaintenanceAndStatus() throws IOException {
        try (Agent first = Agent.start(client, "h2", "")) {
            for (String id : List.of("kept", "paused", "gone")) {
                first.put(REGISTER, "{'Name':'f','ID':'" + id + "','Check':{'TTL':'1h'}}");
                first.put("agent/check/pass/service:" + id, "");
            }
            first.put("agent/service/maintenance/paused?enable=true", "");
            first.put("agent/service/deregister/gone", "");
            first.api().withdrawAll(Duration.ZERO).join();
        }
        Await.until(() -> agent.health("f").isEmpty());
        Files.writeString(state.resolve("h2/service-damaged.json"), "{");

        try (Agent _ = Agent.start(client, "h2", "")) {
            Await.until(() -> agent.health("f").size() == 2);
            assertThat(agent.health("f?passing"))
                    .extracting(CatalogInstance::key)
                    .containsExactly("h2/kept");
        }
    }

    @Test
    void dns_hasTheInstancesAndWeightsOfTheHttpApi() throws IOException {
        agent.put(
                REGISTER + "?wait=5s&stale",
                "{'Name':'Mixed','ID':'m1','Port':81,'Tags':['v1.2'],'Namespace':'default'}");
        agent.put(
                REGISTER,
                "{'Name':'Mixed','ID':'m2','Address':'10.0.0.2','Weights':{'Passing':7,'Warning':2},"
                        + "'Check':{'TTL':'1h','Status':'warning'}}");
        agent.put(REGISTER, "{'Name':'Mixed','ID':'m3','Address':'http://a.test/','Port':80,'Check':{'TTL':'1h'}}");
        agent.put(REGISTER, "{'Name':'Mixed','ID':'m4','Address':'h1.node.consul','Tags':['named']}");

        assertThat(agent.lookUp("mixed.service", Type.A)).containsExactlyInAnyOrder("10.0.0.1", "10.0.0.2");
        assertThat(agent.lookUp("v1.2.mixed.service.dc1", Type.A)).containsExactly("10.0.0.1");
        assertThat(agent.lookUp("named.mixed.service", Type.A)).containsExactly("h1.node.consul.", "10.0.0.1");
        assertThat(agent.lookUp("_mixed._tcp", Type.SRV))
                .containsExactlyInAnyOrder(
                        "1 1 81 h1.node.dc1.consul.", "1 2 0 0a000002.addr.dc1.consul.", "1 1 0 h1.node.consul.");
        assertThat(agent.lookUp("mixed.service.dc2", Type.A)).isEmpty();

        agent.put(REGISTER, "{'Name':'Mixed','ID':'m4','TaggedAddresses':{'lan_ipv6':{'Address':'::1','Port':1}}}");
        assertThat(agent.lookUp("mixed.service", Type.AAAA)).containsExactly("0:0:0:0:0:0:0:1");
    }

    @Test
    void checksOfTheNodeAndAliases_takeInstancesOut_alsoAfterARestart() throws IOException {
        try (Agent host = Agent.start(client, "h5", "")) {
            host.put(REGISTER, "{'Name':'j'}");
            host.put(REGISTER, "{'Name':'j','ID':'alias','Check':{'AliasService':'j'}}");
            Await.until(() -> host.health("j?passing").size() == 2);
            host.put("agent/service/maintenance/j?enable=true", "");
            Await.until(() -> host.health("j?passing").isEmpty());
            host.put("agent/check/register", "{'Name':'disk','TTL':'1h'}");
            host.put("agent/service/maintenance/j?enable=false", "");
        }
        try (Agent host = Agent.start(client, "h5", "")) {
            assertThat(host.get("agent/health/service/id/j").statusCode()).isEqualTo(503);
            host.put("agent/check/pass/disk", "");
            Await.until(() -> host.health("j?passing").size() == 2);
            host.put("agent/maintenance?enable=true", "");
            Await.until(() -> host.health("j?passing").isEmpty());
        }
    }

    @Test
    void criticalInstance_goesOnceItsAgentStopsRenewingIt() {
        agent.put(REGISTER, "{'Name':'k','Check':{'TTL':'1h'}}");
        Await.until(() -> agent.health("k").size() == 1);
        Peer peer = operator.peers().get("h1.k");
        Instant renewed = PeerRecords.renewedAt(peer).orElseThrow();
        PeerCache cache = new PeerCache(1 << 20, _ -> {});
        cache.put("k", peer, new HashSet<>());

        cache.removeAbandoned(renewed, new HashSet<>());
        assertThat(cache.roles("k")).containsExactly("k");
        cache.removeAbandoned(renewed.plusSeconds(1), new HashSet<>());
        assertThat(cache.roles("k")).isEmpty();
    }

    @Test
    void revokedCredential_failsReadsAndWrites() throws IOException {
        Path context = state.resolve("revoked");
        admin.ok("mesh", "access", "grant", "revoked", "--as=service", "--role=g", "--context-out", "" + context);
        try (MeshKitClient revoked = MeshKitClient.open(ClientContext.load(context.resolve("client.yaml")));
                Agent host = Agent.start(revoked, "h6", "")) {
            Await.until(() -> host.get("catalog/services").statusCode() == 200);
            admin.ok("mesh", "access", "end", "revoked", "--yes");

            Await.until(() -> host.get("catalog/services").statusCode() == 403);
            HttpResponse<String> response =
                    host.send("PUT", REGISTER, "{'Name':'g'}").join();
            assertThat(response.statusCode()).isEqualTo(403);
        }
    }

    @Test
    void nearAgent_listsTheOwnHostFirst() throws IOException {
        try (Agent other = Agent.start(client, "h4", "")) {
            agent.put(REGISTER, "{'Name':'h'}");
            other.put(REGISTER, "{'Name':'h'}");
            Await.until(() -> other.health("h").size() == 2);

            assertThat(other.health("h")).extracting(CatalogInstance::key).containsExactly("h1/h", "h4/h");
            assertThat(other.health("h?near=_agent"))
                    .extracting(CatalogInstance::key)
                    .containsExactly("h4/h", "h1/h");
        }
    }

    @Test
    void secondHostWithTheSameName_isLogged() {
        List<String> log = new CopyOnWriteArrayList<>();
        try (PeerPublisher first = new PeerPublisher(client, log::add);
                PeerPublisher second = new PeerPublisher(client, _ -> {})) {
            publishTwin(first, "10.0.0.1", 80);
            publishTwin(first, "10.0.0.1", 81);
            assertThat(log).noneMatch(line -> line.contains("--consul-node"));

            publishTwin(second, "10.0.0.2", 80);
            publishTwin(first, "10.0.0.1", 82);
            assertThat(log).anyMatch(line -> line.contains("10.0.0.2") && line.contains("--consul-node"));
        }
    }

    private static void publishTwin(PeerPublisher publisher, String address, int port) {
        Service service = ServiceDefinition.parse(Fields.parse("{\"Name\":\"i\",\"Port\":" + port + "}"))
                .service();
        Peer peer =
                PeerRecords.toPeer(new CatalogInstance(new Node("twin", address, Map.of()), service, List.of()), "tcp");
        publisher.publish(new PeerPublisher.Desired(peer, null)).join();
    }

    @Test
    void answerThatWouldFillTheHeap_isRefused() {
        Request request = new Request("GET", "/", "/", Map.of(), Map.of(), ByteString.EMPTY, () -> true);
        JsonPrimitive element = new JsonPrimitive("x".repeat(60_000));

        assertThatThrownBy(() -> ConsulResponse.array(
                        request, Stream.generate(() -> element).limit(300)))
                .hasMessageContaining("16 MiB");
    }

    @Test
    void requestWithoutAHostHeader_isAnswered() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), agent.port())) {
            socket.getOutputStream().write("GET /v1/agent/self HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void peer_cannotClaimAnotherInstanceOrTheStateOfANode() {
        Service service =
                ServiceDefinition.parse(Fields.parse("{\"Name\":\"g\"}")).service();
        Node host = new Node("h1", "10.0.0.1", Map.of());
        Peer genuine = PeerRecords.toPeer(new CatalogInstance(host, service, List.of()), "tcp");
        Check nodeDown = Listing.NODE_CHECK.with(CatalogInstance.CRITICAL, "");

        assertThat(PeerRecords.read(genuine)).isPresent();
        assertThat(PeerRecords.read(genuine.toBuilder().setId("other").build())).isEmpty();
        assertThat(PeerRecords.read(genuine.toBuilder().setRole("other").build()))
                .isEmpty();
        assertThat(PeerRecords.read(PeerRecords.toPeer(new CatalogInstance(host, service, List.of(nodeDown)), "tcp")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            501 | not supported | GET | kv/a                             | ""
            501 | not supported | PUT | session/create                   | ""
            400 | filter        | GET | health/service/a?filter=x        | ""
            400 | peer          | GET | catalog/service/a?peer=h2        | ""
            400 | datacenter    | GET | catalog/services?dc=other        | ""
            400 | duration      | GET | catalog/services?wait=3          | ""
            405 | PUT           | GET | agent/service/deregister/a       | ""
            404 | Unknown check | PUT | agent/check/pass/nobody          | ""
            403 | rejected      | PUT | agent/service/register           | {'Name':'other-team'}
            400 | Script        | PUT | agent/service/register           | {'Name':'g','Check':{'Args':['true']}}
            400 | Interval      | PUT | agent/service/register           | {'Name':'g','Check':{'TCP':'localhost:1'}}
            400 | Kind          | PUT | agent/service/register           | {'Name':'g','Kind':'connect-proxy'}
            400 | Port          | PUT | agent/service/register           | {'Name':'g','Port':'80'}
            400 | Connect       | PUT | agent/service/register           | {'Name':'g','Connect':{'SidecarService':{}}}
            400 | Namespace     | PUT | agent/service/register           | {'Name':'g','Namespace':'team'}
            400 | valid JSON    | PUT | agent/service/register           | {'Name':
            """)
    void badRequest_getsItsReason(int status, String reason, String method, String path, String body) {
        HttpResponse<String> response = agent.send(method, path, body).join();

        assertThat(response.body()).contains(reason);
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(agent.health("g")).isEmpty();
        assertThat(agent.log()).anyMatch(line -> line.contains(response.body()));
    }

    @Test
    void webPages_areRefused() throws IOException {
        assertThat(agent.get("agent/self", "Origin", "http://localhost:3000").statusCode())
                .isEqualTo(403);
        assertThat(agent.get("agent/self", "Sec-Fetch-Site", "cross-site").statusCode())
                .isEqualTo(403);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), agent.port())) {
            socket.getOutputStream()
                    .write("GET /v1/agent/self HTTP/1.0\r\nHost: localhost.example\r\n\r\n"
                            .getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("HTTP/1.1 403");
        }
    }

    @Test
    void token_isRequiredOnceItIsSet() throws IOException {
        try (Agent guarded = Agent.start(client, "h3", "secret")) {
            assertThat(List.of(
                            guarded.get("agent/self"),
                            guarded.get("agent/self", "X-Consul-Token", "wrong"),
                            guarded.get("agent/self", "X-Consul-Token", "secret"),
                            guarded.get("agent/self", "Authorization", "Bearer secret"),
                            guarded.get("agent/self?token=secret")))
                    .extracting(HttpResponse::statusCode)
                    .containsExactly(403, 403, 200, 200, 200);
        }
    }

    @Test
    void agent_refusesOtherHostsWithoutAToken() {
        assertThat(admin.run("mesh", "agent", "--consul-api", "0.0.0.0:8500").err())
                .contains("--consul-token-file");
    }
}
