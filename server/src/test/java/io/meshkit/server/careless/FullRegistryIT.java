package io.meshkit.server.careless;

import static io.meshkit.server.careless.SharedNode.NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.common.collect.Lists;
import io.meshkit.process.ExternalPrograms;
import io.meshkit.server.Dig;
import io.meshkit.server.discovery.xds.AdsClient;
import io.meshkit.server.node.RouteTable;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestPorts;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.server.security.admission.RouteRule;
import io.meshkit.testing.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One client with {@code mesh.operate} fills the registry, churns it, reads everything and deletes it again. Meanwhile
 * another team keeps its lock, its lease, its lookups, its Consul agent and its audit entries.
 *
 * <p>With {@code -Dcareless.large=500}, the large records of any one kind exceed the heap, and {@code
 * -Dcareless.percent=100} fills the registry with small ones. Each step must end within ten minutes, which two slow
 * cores do not achieve at those sizes.
 */
@Tag("nightly")
class FullRegistryIT {
    private static final long MIB = 1 << 20;
    private static final int CONNECTIONS_MAX = 300;

    /** Smaller than the default, to shorten the churn. It has room for creating the records and for deleting them. */
    private static final long JOURNAL_BYTES = Hoard.JOURNAL_BYTES * 5 / 2;

    /** Caches of a fixed size fill up, and the code that has run since the start has loaded its classes. */
    private static final long HEAP_GROWTH_MAX = 16 * MIB;

    private TestQuorum quorum;
    private Rest rest;
    private SharedNode node;
    private ConsulAgent agent;
    private Dig dig;
    private int instances;

    @Test
    void oneClientsRecords_cannotStopTheNode_orOtherClients(@TempDir Path directory) throws Exception {
        assumeFalse(ConsulAgent.DISTRIBUTION.isEmpty(), "the Consul agent needs -Dserver.distribution");
        List<Integer> ports = TestPorts.find(2);
        dig = new Dig(ports.getFirst());
        Map<String, String> settings = Map.of(
                "limits",
                "{request-timeout-ms: 60000, slow-request-ms: 0, connections-max: %d, principal-journal-bytes-per-hour: %d}"
                        .formatted(CONNECTIONS_MAX, Hoard.JOURNAL_BYTES),
                "journal",
                "{bytes-max: " + JOURNAL_BYTES + "}",
                // Ratis keeps the two newest segments in the heap, which would hide a leak of that size.
                "raft",
                "{log-segment-bytes-max: " + 2 * MIB + "}",
                "dns",
                "{port: " + dig.port() + "}");
        try (TestQuorum started = TestQuorum.ofProcesses(directory, 1, settings);
                Rest http = new Rest(started, NODE)) {
            quorum = started;
            rest = http;
            node = new SharedNode(started, http);
            try (ConsulAgent attached =
                    new ConsulAgent(directory.resolve("agent"), quorum.files(), node.bystanderToken, ports.getLast())) {
                agent = attached;
                run(new Hoard(node.session(node.token), node.token));
            } catch (Exception | AssertionError e) {
                throw new AssertionError(quorum.process(NODE).output(), e);
            }
        }
    }

    private void run(Hoard hoard) throws Exception {
        step("idle connections", this::holdEveryConnection);
        long heapBytes = liveHeapBytes();

        step("fill", hoard::fill);
        step("churn", () -> {
            String refusal = hoard.churn(JOURNAL_BYTES);
            assertAuditEntryIsKept();
            assertThat(refusal).contains("per hour");
        });
        node.acceptOpenStreams();
        for (List<Episode> some : Lists.partition(new Episodes(SharedNode.SEED).everyRead(), 10)) {
            node.play(some);
        }
        step("routes, xDS, DNS and the agent", this::readEverythingElse);
        step("delete", hoard::delete);
        Await.every(5_000).untilAsserted(() -> assertThat(liveHeapBytes()).isLessThan(heapBytes + HEAP_GROWTH_MAX));
        System.out.printf("in the end, the live heap has %d MiB%n", liveHeapBytes() / MIB);
    }

    private interface Step {
        void run() throws Exception;
    }

    private void step(String name, Step step) throws Exception {
        long began = System.nanoTime();
        node.whileTheBystanderWorks(() -> {
            step.run();
            return null;
        });
        assertDiscoveryIsCurrent();
        assertAuditEntryIsKept();
        node.assertNodeIsWell();
        System.out.printf(
                "%6d ms  %s; the live heap has %d MiB%n",
                (System.nanoTime() - began) / 1_000_000, name, liveHeapBytes() / MIB);
    }

    private void holdEveryConnection() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try (Rest newcomer = new Rest(quorum, NODE)) {
            for (int i = 0; i < 2 * CONNECTIONS_MAX; i++) {
                sockets.add(new Socket("127.0.0.1", quorum.member(NODE).https()));
            }
            assertThat(newcomer.call(node.bystanderToken, "GET", "/livez", "").statusCode())
                    .isEqualTo(200);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private void readEverythingElse() throws Exception {
        for (RouteRule route : RouteTable.all()) {
            assertThat(rest.call(node.token, route.method(), route.path(), "").statusCode())
                    .as(route.path())
                    .isNotEqualTo(500);
        }
        for (String service : List.of("large", "small")) {
            try (AdsClient xds = new AdsClient(quorum.channel(NODE), node.token, false)) {
                xds.want("cluster").want("endpoints", service);
                assertThat(dig.ask("+tcp SRV " + service + ".service.mesh.internal"))
                        .contains("status:");
                agent.get("health/service/" + service);
            }
        }
        agent.get("catalog/services");
    }

    /** Registers another instance of the other team, which must reach every kind of client. */
    private void assertDiscoveryIsCurrent() throws Exception {
        String host = "127.0.1." + ++instances;
        HttpResponse<String> response =
                rest.call(node.bystanderToken, "POST", "/meshkit/peers", """
                {"peer": {"id": "%s", "role": "%s", "endpoints": [{"transport": "http", "address": "%1$s:80"}]}}
                """.formatted(host, Bystander.NAME));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        dig.await(Bystander.NAME + ".service.mesh.internal", host);
        try (AdsClient xds = new AdsClient(quorum.channel(NODE), node.bystanderToken, false)) {
            assertThat(xds.want("endpoints", Bystander.NAME)
                            .accept("endpoints")
                            .holds()
                            .toString())
                    .contains(host);
        }
        Await.every(200)
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast(agent::assertIsWell)
                .until(() -> agent.get("health/service/" + Bystander.NAME + "?passing"), body -> body.contains(host));
    }

    private void assertAuditEntryIsKept() throws Exception {
        assertThat(node.get("/meshkit/audit/" + node.bystander.firstRevision())).contains(Bystander.NAME);
    }

    private long liveHeapBytes() throws Exception {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String histogram = ExternalPrograms.tryRun(
                        List.of(jcmd, "" + quorum.process(NODE).pid(), "GC.class_histogram"), "")
                .output();
        Matcher total = Pattern.compile("(?m)^Total +\\d+ +(\\d+)").matcher(histogram);
        assertThat(total.find()).as(histogram).isTrue();
        return Long.parseLong(total.group(1));
    }
}
