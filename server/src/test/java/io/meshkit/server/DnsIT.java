package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.server.process.TestPorts;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceSubset;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** DNS as dig and the JDK's resolver see it. */
@Timeout(120)
class DnsIT {
    private static final MutationOptions WHY =
            MutationOptions.newBuilder().setChangeTicket("T-1").build();
    private static final String ORDERS = "orders.service.mesh.test";

    private static MemoryRegion region;
    private static Dig dig;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        region = new MemoryRegion(directory, "eu");
        dig = new Dig(TestPorts.find(1).getFirst());
        region.start("dns.port=" + dig.port(), "dns.domain=mesh.test.");
        region.client
                .clusters()
                .create(
                        Cluster.newBuilder()
                                .setId("passive")
                                .setRegion("us")
                                .addOwners("team")
                                .build(),
                        WHY);
        register(peer("One.eu", "orders", "10.0.0.1:81").setMeshVersion("1"));
        register(peer("six", "orders", "[2001:db8::6]:86").setMeshVersion("2"));
        register(peer("named", "orders", "orders.example:80"));
        register(peer("standby", "orders", "10.0.0.2:82").setClusterId("passive"));
        register(peer("cordoned", "idle", "10.0.0.3:83"));
        region.client.peers().cordon("cordoned", WHY);
        IntStream.range(0, 90).forEach(i -> register(peer("many-" + i, "many", "10.1.0." + i + ":80")));
        region.client
                .services()
                .put(
                        Service.newBuilder()
                                .setName("split")
                                .setRole("orders")
                                .addSubsets(ServiceSubset.newBuilder()
                                        .setName("v1")
                                        .setMeshVersion("1")
                                        .setWeight(9))
                                .addSubsets(ServiceSubset.newBuilder()
                                        .setName("v2")
                                        .setMeshVersion("2")
                                        .setWeight(1))
                                .build(),
                        WHY);
        // Returns when the node's catalog has all of it.
        region.client.services().status("");
    }

    @AfterAll
    static void stop() {
        region.close();
    }

    private static Peer.Builder peer(String id, String role, String address) {
        return Peer.newBuilder()
                .setId(id)
                .setRole(role)
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("grpc").setAddress(address));
    }

    private static void register(Peer.Builder peer) {
        region.client.peers().register(peer.build(), WHY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"+notcp ", "+tcp "})
    void names_giveTheHealthyOnes(String way) throws Exception {
        String six = "20010db8000000000000000000000006.addr.mesh.test.";
        assertThat(dig.ask(way + "oRdErS.Service.mesh.test"))
                .contains("flags: qr aa rd;", "ANSWER: 1,", "oRdErS.Service.mesh.test. 5 IN A 10.0.0.1");
        assertThat(dig.answers(way + ORDERS + " AAAA")).containsExactly("2001:db8::6");
        assertThat(dig.answers(way + ORDERS + " SRV"))
                .containsExactlyInAnyOrder(
                        "0 1 81 0a000001.addr.mesh.test.",
                        "0 1 86 " + six,
                        "0 1 80 orders.example.",
                        "1 1 82 0a000002.addr.mesh.test.");
        assertThat(dig.ask(way + "_split._tcp.service.mesh.test SRV"))
                .contains("SRV 0 585 81", "SRV 0 65 86", six + " 5 IN AAAA 2001:db8::6");
        assertThat(dig.answers(way + "v2.split.service.mesh.test SRV")).containsExactly("0 1 86 " + six);
        assertThat(dig.answers(way + "one.EU.peer.mesh.test")).containsExactly("10.0.0.1");
        assertThat(dig.answers(way + "named.peer.mesh.test")).containsExactly("orders.example.");
    }

    @ParameterizedTest
    @CsvSource({
        "idle.service.mesh.test, NOERROR, 1",
        "cordoned.peer.mesh.test, NOERROR, 1",
        "service.mesh.test, NOERROR, 1",
        ORDERS + " MX, NOERROR, 1",
        "none.service.mesh.test, NXDOMAIN, 1",
        "v3.split.service.mesh.test, NXDOMAIN, 1",
        "none.peer.mesh.test, NXDOMAIN, 1",
        "other.test, REFUSED, 0",
        ORDERS + " ANY, REFUSED, 0",
        ORDERS + " TXT CH, REFUSED, 0",
        ORDERS + " +opcode=notify, NOTIMP, 0",
        ORDERS + " +edns=1 +noednsneg, BADVERS, 0",
        ORDERS + " +header-only, FORMERR, 0"
    })
    void otherQuestions_haveNoAnswer(String question, String status, int authority) throws Exception {
        assertThat(dig.ask(question)).contains("status: " + status, "ANSWER: 0, AUTHORITY: " + authority);
    }

    @Test
    void largeService_isCutOnUdp_andWholeOnTcp_inAnotherOrderEachTime() throws Exception {
        String many = "many.service.mesh.test";
        assertThat(dig.ask("+ignore +noedns " + many)).contains("flags: qr aa tc rd;", "ANSWER: 22,");
        assertThat(dig.ask("+ignore +bufsize=4096 " + many)).contains(" tc ", "ANSWER: 45,");
        assertThat(dig.answers(many)).hasSize(90).isNotEqualTo(dig.answers(many));
    }

    @Test
    @SuppressWarnings("BanJNDI") // The JDK's DNS client, which asks only the node of this test.
    void resolverOfTheJdk_getsItsAnswers_alsoAfterMalformedQueries() throws Exception {
        Random random = new Random(29);
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int length = 0; length < 60; length++) {
                byte[] noise = new byte[length];
                random.nextBytes(noise);
                socket.send(new DatagramPacket(noise, length, new InetSocketAddress("127.0.0.1", dig.port())));
            }
        }
        InitialDirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                "java.naming.factory.initial",
                "com.sun.jndi.dns.DnsContextFactory",
                "java.naming.provider.url",
                "dns://127.0.0.1:" + dig.port())));

        assertThat(dns.getAttributes(ORDERS, new String[] {"A"}).get("A").get()).isEqualTo("10.0.0.1");
        assertThat(dns.getAttributes("_many._tcp.service.mesh.test", new String[] {"SRV"})
                        .get("SRV")
                        .size())
                .isEqualTo(90);
        dns.close();
    }

    @Test
    void takenPort_endsTheStart(@TempDir Path directory) throws Exception {
        try (MemoryRegion other = new MemoryRegion(directory, "us")) {
            assertThatThrownBy(() -> other.start("dns.port=" + dig.port()))
                    .hasMessageContainingAll("dns", ":" + dig.port());
        }
    }
}
