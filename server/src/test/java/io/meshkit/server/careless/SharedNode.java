package io.meshkit.server.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.server.quorum.disk.DirectorySize;
import io.meshkit.testing.Await;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.omnirelay.transport.client.session.SessionChannel;
import io.omnirelay.transport.client.session.SessionOptions;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.data.Offset;

/** A node with 256 MiB of heap, which a careless client shares with a {@link Bystander}. */
final class SharedNode {
    static final long SEED = Long.getLong("careless.seed", 1);
    static final String NODE = "node-1";

    /** The gauges of what the node holds for clients. */
    private static final Pattern GAUGES = Pattern.compile("(?m)^meshkit_(admission_(calls|memory_bytes|unsent_bytes"
            + "|lists_waiting|mutations_waiting|tasks_waiting|handshakes_pending)|watchers|xds_streams) .*$");

    private static final long MIB = 1 << 20;

    /** A watch that reconnects may send a longer request. Any call that is left over holds more than this. */
    private static final int REQUEST_BYTES_MAX = 512;

    /** The longest flood takes about two minutes on two slow cores. */
    private static final long HANG_MINUTES = 10;

    final String token;
    final String bystanderToken;
    final Bystander bystander;
    private final TestQuorum quorum;
    private final Rest rest;
    private List<String> idle;

    SharedNode(TestQuorum quorum, Rest rest) throws Exception {
        this.quorum = quorum;
        this.rest = rest;
        token = grant("careless");
        bystanderToken = grant("bystander");
        bystander = new Bystander(quorum.channel(NODE), session(bystanderToken), rest, bystanderToken);
        idle = Await.every(100)
                .until(this::gauges, now -> now.stream().allMatch(gauge -> gauge.matches(".* 0(\\.0)?")));
        assertThat(idle).hasSize(9);
    }

    /** Takes what the node holds for a long-running client as the state to which it must return. */
    void acceptOpenStreams() throws Exception {
        Await.every(100).until(() -> {
            List<String> previous = idle;
            idle = gauges();
            return idle.equals(previous);
        });
    }

    void crashAndRestart() throws Exception {
        quorum.kill(NODE);
        quorum.startProcess(NODE);
        quorum.awaitReady(NODE);
        bystander.work();
        assertNodeIsWell();
    }

    /** Plays the episodes while the other identity works, and checks the node before and after the client leaves. */
    void play(List<Episode> episodes) throws Exception {
        long revision = quorum.statusOf(NODE).getRevision() - bystander.writes();
        long diskBytes = diskBytes();
        long began = System.nanoTime();
        try {
            try (CarelessClient client = new CarelessClient(quorum, NODE, rest.tls(), token)) {
                whileTheBystanderWorks(() -> {
                    for (Episode episode : episodes) {
                        client.play(episode);
                    }
                    return null;
                });
                bystander.work();
            }
            Await.every(50).untilAsserted(() -> assertThat(gauges()).zipSatisfy(idle, SharedNode::assertIsIdle));
            assertNodeIsWell();
            long changes = quorum.statusOf(NODE).getRevision() - bystander.writes() - revision;
            long sent = episodes.stream().mapToLong(Episode::bytes).sum();
            assertThat(diskBytes() - diskBytes)
                    .as("the growth of the data directory, after %d changes", changes)
                    .isLessThan(32 * MIB + diskBytes + 2 * sent + 4 * MIB * changes);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "seed " + SEED + ", " + episodes + "\n"
                            + quorum.process(NODE).output(),
                    e);
        }
        System.out.printf(
                "%6d ms  %s%n",
                (System.nanoTime() - began) / 1_000_000,
                episodes.size() == 1 ? episodes.getFirst() : episodes.size() + " episodes");
    }

    private static void assertIsIdle(String gauge, String whenIdle) {
        double expected = valueOf(whenIdle);
        boolean mayVary = expected > 0 && gauge.startsWith("meshkit_admission_memory_bytes ");
        assertThat(valueOf(gauge)).as(gauge).isCloseTo(expected, Offset.offset(mayVary ? REQUEST_BYTES_MAX : 0.0));
    }

    private static double valueOf(String gauge) {
        return Double.parseDouble(gauge.substring(gauge.indexOf(' ') + 1));
    }

    void whileTheBystanderWorks(Callable<Void> task) throws Exception {
        FutureTask<Void> running = new FutureTask<>(task);
        Thread.ofPlatform().daemon().start(running);
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(HANG_MINUTES);
        while (System.nanoTime() - deadline < 0) {
            try {
                running.get(100, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException e) {
                bystander.work();
            }
        }
        running.cancel(true);
        throw new AssertionError("the client's calls have not ended after " + HANG_MINUTES + " minutes");
    }

    void assertNodeIsWell() {
        assertThat(quorum.process(NODE).isAlive()).as("the node runs").isTrue();
        assertThat(quorum.process(NODE).output()).doesNotContain("OutOfMemory", "OutOfDirectMemory", "ERROR", "\tat ");
    }

    void assertEveryRecordCanBeListed() throws Exception {
        Pattern next = Pattern.compile("\"nextCursor\":\\s*\"([^\"]+)\"");
        for (String list : List.of("peers", "clusters", "shards", "config", "leaders", "audit")) {
            for (String cursor = ""; cursor != null; ) {
                String page = get("/meshkit/" + list + "?pageSize=500&cursor=" + cursor);
                Matcher more = next.matcher(page);
                cursor = more.find() ? more.group(1) : null;
            }
        }
    }

    private List<String> gauges() throws Exception {
        return GAUGES.matcher(get("/metrics")).results().map(MatchResult::group).toList();
    }

    String get(String path) throws Exception {
        HttpResponse<String> response = rest.call(QuorumFiles.ADMIN_TOKEN, "GET", path, "");
        assertThat(response.statusCode())
                .as(() -> path + ": " + response.body())
                .isEqualTo(200);
        return response.body();
    }

    private long diskBytes() {
        return DirectorySize.bytes(quorum.member(NODE).directory());
    }

    /** Returns the token of a new identity. */
    private String grant(String principal) {
        var access = TestQuorum.as(QuorumFiles.ADMIN_TOKEN, AccessServiceGrpc.newBlockingStub(quorum.channel(NODE)));
        access.grantAccess(GrantAccessRequest.newBuilder()
                .setBinding(Binding.newBuilder().setPrincipal(principal).setRole("mesh.operate"))
                .build());
        return access.issueToken(IssueTokenRequest.newBuilder()
                        .setPrincipal(principal)
                        .setTtl(Duration.newBuilder().setSeconds(86_400))
                        .build())
                .getSecret();
    }

    Channel session(String of) {
        return new SessionChannel(quorum.channel(NODE), SessionOptions.DEFAULT, () -> {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + of);
            return headers;
        });
    }
}
