package io.meshkit.server.leader.upkeep;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.client.FencedLock;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TransportMode;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GetCapacityRequest;
import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RecordCapacity;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.RemoveWorkerRequest;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.Service;
import io.meshkit.v1.Worker;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Months in the life of a node whose users take a new name for every lock, pod, CI job and pull request. Its records,
 * heap and metric series must level off. {@code -Dnames.locks} sets the number of locks. {@code UnusedRecordsTest} counts
 * the rows of each table.
 */
@Isolated("It measures the heap of the JVM.")
class EverNewNamesIT {
    private static final int LOCKS = Integer.getInteger("names.locks", 12_000);
    private static final int MONTHS = 4;
    private static final int JOBS_PER_MONTH = 30;
    private static final int CALLERS = 64;
    private static final long MIB = 1 << 20;
    private static final String NODE = "node-1";

    private record Usage(long series, long heapBytes, long dataBytes) {}

    @Test
    void recordsHeapAndSeries_levelOff(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of(
                "journal", "{revisions-max: 2000}",
                "limits", "{request-timeout-ms: 60000, slow-request-ms: 0}",
                // Ratis keeps the two newest segments in the heap, which would hide a leak of that size.
                "raft", "{log-segment-bytes-max: " + MIB + "}");
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 1, settings);
                Rest rest = new Rest(quorum, NODE);
                MeshKitClient admin = quorum.clientBuilder(ADMIN_TOKEN)
                        .transport(TransportMode.GRPC)
                        .build()) {
            Map<String, Long> initialRecords = records(admin);
            List<Usage> usages = new ArrayList<>();
            for (int month = 0; month < MONTHS; month++) {
                for (int job = 0; job < JOBS_PER_MONTH; job++) {
                    runJob(quorum, admin, "job-" + month + "-" + job);
                }
                lockOrders(admin, "order-" + month + "-", LOCKS / MONTHS);
                Await.until(
                        "released locks go before they are old",
                        () -> records(admin).getOrDefault("leadership", 0L) <= 2_000);

                quorum.advance(Duration.ofDays(32));
                Await.every(100).untilAsserted(() -> assertThat(records(admin)).isEqualTo(initialRecords));
                usages.add(new Usage(
                        series(rest), settledHeapBytes(), capacity(admin).getDataBytes()));
                System.out.println("after month " + (month + 1) + ": " + usages.getLast());
            }
            Usage early = usages.get(1);

            // A few series appear only with the first event of their kind. One for each name would be far more.
            assertThat(series(rest)).isLessThan(early.series() + JOBS_PER_MONTH);
            Await.every(1_000).untilAsserted(() -> assertThat(liveHeapBytes()).isLessThan(early.heapBytes() + 8 * MIB));
        }
    }

    /** A job with its own credential and names. It deletes what it has created on purpose, and abandons the rest. */
    private static void runJob(TestQuorum quorum, MeshKitClient admin, String name) {
        long endMs = quorum.clock(NODE).millis() + Duration.ofHours(1).toMillis();
        admin.access()
                .grant(GrantAccessRequest.newBuilder()
                        .setForce(true)
                        .setBinding(Binding.newBuilder()
                                .setPrincipal(name)
                                .setRole("mesh.operate")
                                .setExpiresAt(Timestamps.fromMillis(endMs)))
                        .build());
        String token = admin.access()
                .issueToken(IssueTokenRequest.newBuilder()
                        .setPrincipal(name)
                        .setTtl(Durations.fromHours(1))
                        .build())
                .getSecret();
        MutationOptions none = MutationOptions.getDefaultInstance();
        try (MeshKitClient job =
                quorum.clientBuilder(token).transport(TransportMode.GRPC).build()) {
            long lease = job.peers()
                    .register(Peer.newBuilder().setId(name).setRole(name).build(), Duration.ofMinutes(1), none)
                    .getPeer()
                    .getLease()
                    .getId();
            admin.services().put(Service.newBuilder().setName(name).build());
            job.services()
                    .resolve(ResolveServiceRequest.newBuilder().setName(name).build());
            job.config().put(name, Struct.getDefaultInstance());
            job.config().reporter(name).applied(job.config().get(name));
            job.shards().create(name, 1);
            job.call(
                    OwnershipServiceGrpc.getRegisterWorkerMethod(),
                    RegisterWorkerRequest.newBuilder()
                            .setWorker(Worker.newBuilder().setNamespace(name).setNodeId(name))
                            .setLeaseTtl(Durations.fromMinutes(1))
                            .build());
            job.call(
                    OwnershipServiceGrpc.getRemoveWorkerMethod(),
                    RemoveWorkerRequest.newBuilder()
                            .setNamespace(name)
                            .setNodeId(name)
                            .build());
            job.shards().delete(name, "shard-0");
            job.config().delete(name);
            admin.services().delete(name);
            job.call(
                    PeerServiceGrpc.getLeavePeerMethod(),
                    LeavePeerRequest.newBuilder().setId(name).setLeaseId(lease).build());
        }
    }

    private static void lockOrders(MeshKitClient client, String prefix, int count) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> caller = () -> {
            for (int order = next.getAndIncrement(); order < count; order = next.getAndIncrement()) {
                try (FencedLock lock = client.lock(prefix + order, Duration.ofMinutes(5))) {
                    assertThat(lock.tryLock(Duration.ZERO)).isTrue();
                }
            }
            return true;
        };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(CALLERS, caller))) {
                result.get();
            }
        }
    }

    private static GetCapacityResponse capacity(MeshKitClient client) {
        return client.call(QuorumServiceGrpc.getGetCapacityMethod(), GetCapacityRequest.getDefaultInstance());
    }

    private static Map<String, Long> records(MeshKitClient client) {
        return capacity(client).getRecordsList().stream()
                .filter(kind -> kind.getRecords() > 0)
                .collect(Collectors.toMap(RecordCapacity::getKind, RecordCapacity::getRecords));
    }

    private static long series(Rest rest) throws Exception {
        return rest.call(ADMIN_TOKEN, "GET", "/metrics", "")
                .body()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .count();
    }

    /** The node's backlog of removals and its short-lived caches still take memory right after the load. */
    private static long settledHeapBytes() {
        AtomicLong previous = new AtomicLong(Long.MAX_VALUE);
        return Await.every(LOCKS > 100_000 ? 10_000 : 200)
                .until(EverNewNamesIT::liveHeapBytes, bytes -> previous.getAndSet(bytes) - bytes < MIB);
    }

    private static long liveHeapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
