package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.summaries.RecordSummaries;
import io.meshkit.testing.Slow;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.FailoverPolicy;
import io.meshkit.v1.GetServiceStatusRequest;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.ListTokensRequest;
import io.meshkit.v1.ListTokensResponse;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.StateSummary;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchStart;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerFailure;
import io.omnirelay.cli.console.EveryState.Combination;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The summaries that the console shows agree with the command line, with discovery and with access control. */
@Timeout(120)
@Slow
class StateAgreementTest {
    private static final WatchOptions SUMMARIES = WatchOptions.newBuilder()
            .setWithSummaries(true)
            .setUntilSynced(true)
            .build();

    @TempDir
    static Path directory;

    private static EveryState registry;

    @BeforeAll
    static void start() throws Exception {
        registry = new EveryState(directory);
        registry.fill();
    }

    @AfterAll
    static void stop() {
        registry.close();
    }

    @Test
    void peers_agreeWithTheCommandLineAndDiscovery() {
        Map<String, StateSummary> peers = summaries("peer");
        Map<String, StateSummary> clusters = summaries("cluster");
        Map<String, List<String>> table = table(0, "mesh", "peers", "list");
        Map<String, ServiceEndpoint> endpoints = resolve("every", true).getEndpointsList().stream()
                .collect(Collectors.toMap(ServiceEndpoint::getPeerId, each -> each));

        for (Combination each : EveryState.PEERS) {
            StateSummary summary = peers.get(each.id());
            ServiceEndpoint endpoint = endpoints.get(each.id());
            boolean stopped = each.liveness().equals("stopped");
            boolean excluded = !endpoint.getLeftOut().isEmpty();
            List<String> words = new ArrayList<>(table.get(each.id()).subList(1, 3));
            words.replaceAll(word -> stopped && word.equals("left") ? "stopped" : word);
            words.removeAll(List.of("active", "alive"));

            assertThat(shown(summary)).as(each.id()).isEqualTo(each.shown());
            assertThat(shown(summary).split(", "))
                    .as(each.id())
                    .containsExactlyInAnyOrderElementsOf(words.isEmpty() ? List.of("alive") : words);
            assertThat(stopped
                            || summary.getOutOfService()
                            || clusters.get(each.cluster()).getOutOfService())
                    .as(each.id())
                    .isEqualTo(excluded);
            assertThat(summary.getNeedsAttention())
                    .as(each.id())
                    .isEqualTo(stopped ? words.contains("quarantined") : !words.isEmpty());
            assertThat(endpoint.getSummary().getState())
                    .as(each.id())
                    .isEqualTo(
                            !words.isEmpty()
                                    ? summary.getState()
                                    : excluded ? "excluded" : endpoint.getPriority() > 0 ? "standby" : "alive");
        }
        assertThat(shown(endpoints.get("alive.active.passive").getSummary()))
                .isEqualTo("standby, its cluster passive is passive");
    }

    @Test
    void clustersAndWorkers_agreeWithTheCommandLine() {
        Map<String, StateSummary> clusters = summaries("cluster");
        Map<String, StateSummary> workers = summaries("worker");

        assertThat(table(0, "mesh", "clusters", "list")).hasSize(8).allSatisfy((id, row) -> {
            assertThat(shown(clusters.get(id))).isEqualTo(row.get(1));
            assertThat(clusters.get(id).getNeedsAttention())
                    .isEqualTo(!List.of("active", "passive").contains(row.get(1)));
        });
        Cluster failed = Cluster.newBuilder()
                .setState(ClusterState.CLUSTER_STATE_PASSIVE)
                .setFailoverPolicy(FailoverPolicy.newBuilder().setMode(FailoverMode.FAILOVER_MODE_AUTOMATIC))
                .build();
        assertThat(shown(RecordSummaries.of(failed))).isEqualTo("passive, not ready");
        assertThat(table(1, "mesh", "workers", "list"))
                .isNotEmpty()
                .allSatisfy((id, row) -> assertThat(workers.get(id).getState()).isEqualTo(row.get(2)));
        Worker.Builder failing =
                Worker.newBuilder().setFailure(WorkerFailure.newBuilder().setReason("no disk"));
        assertThat(shown(RecordSummaries.of(failing.build()))).isEqualTo("failing, no disk");
        assertThat(shown(RecordSummaries.of(failing.setRetiring(true).build()))).isEqualTo("retiring, no disk");
    }

    @Test
    void services_agreeWithTheCommandLineAndDiscovery() {
        Map<String, List<String>> table = table(0, "mesh", "services", "status");
        var statuses = registry.client.call(
                DiscoveryServiceGrpc.getGetServiceStatusMethod(), GetServiceStatusRequest.getDefaultInstance());

        assertThat(statuses.getServicesList())
                .hasSize(EveryState.SERVICES.size())
                .allSatisfy(status -> {
                    StateSummary summary = status.getSummary();
                    ResolveServiceResponse resolved = resolve(status.getName(), true);
                    boolean getsCalls = resolved.getEndpointsList().stream()
                            .anyMatch(each -> each.getLeftOut().isEmpty());
                    assertThat(shown(summary)).isEqualTo(EveryState.SERVICES.get(status.getName()));
                    assertThat(resolved.getSummary()).isEqualTo(summary);
                    assertThat(table.get(status.getName()).getLast()).isEqualTo(summary.getState());
                    assertThat(summary.getOutOfService()).isEqualTo(!getsCalls && status.getPeers() > 0);
                    assertThat(summary.getNeedsAttention())
                            .isEqualTo(!List.of("well", "off").contains(status.getName()));
                });
        assertThat(shown(resolve("overloaded", true).getEndpoints(1).getSummary()))
                .isEqualTo("standby, it reports errors or overload");
        assertThat(shown(resolve("late", true).getEndpoints(0).getSummary())).isEqualTo("suspect");
    }

    @Test
    void bindingsAndTokens_haveExpiredWhenAccessEnds() {
        Map<String, StateSummary> bindings = registry.client
                .call(
                        AccessServiceGrpc.getListBindingsMethod(),
                        ListBindingsRequest.newBuilder().setWithSummaries(true).build())
                .getSummaries()
                .getByIdMap();

        Map.of("former", "expired", "current", "active").forEach((principal, state) -> {
            CanIRequest question = CanIRequest.newBuilder()
                    .setPrincipal(principal)
                    .setVerb("ListPeers")
                    .setPeerRole("every")
                    .build();
            ListTokensResponse tokens = registry.client.call(
                    AccessServiceGrpc.getListTokensMethod(),
                    ListTokensRequest.newBuilder()
                            .setPrincipal(principal)
                            .setWithSummaries(true)
                            .build());
            assertThat(bindings.get(principal).getState()).isEqualTo(state);
            assertThat(registry.client
                            .call(AccessServiceGrpc.getCanIMethod(), question)
                            .getAllowed())
                    .isEqualTo(!bindings.get(principal).getOutOfService());
            assertThat(tokens.getSummaries()
                            .getByIdOrThrow(tokens.getTokens(0).getId())
                            .getState())
                    .isEqualTo(state);
        });
    }

    @Test
    void changes_carryTheSameSummariesAsTheInitialState() {
        WatchOptions.Builder history =
                SUMMARIES.toBuilder().setStart(WatchStart.WATCH_START_REVISION).setFromRevision(1);

        assertThat(summaries(
                        registry.client,
                        WatchPeersRequest.newBuilder().setWatch(history).build()))
                .isEqualTo(summaries("peer"));
    }

    @Test
    void callerLimitedToOneRole_getsTheSameSummaries() throws Exception {
        Path file = registry.context.resolve("current.yaml");
        Files.writeString(
                registry.context.resolve("current.token"),
                registry.cli.ok("mesh", "access", "tokens", "create", "current", "--ttl", "1h", "--secret-only"));
        Files.writeString(
                file,
                Files.readString(registry.context.resolve("client.yaml"))
                                .replaceAll("(?m)^(certificate|key|tokenFile):.*\n", "")
                        + "tokenFile: current.token\n");

        try (MeshKitClient limited = MeshKitClient.open(ClientContext.load(file))) {
            Message request = WatchPeersRequest.newBuilder()
                    .setRole("every")
                    .setWatch(SUMMARIES)
                    .build();
            assertThat(summaries(limited, request))
                    .hasSameSizeAs(EveryState.PEERS)
                    .isEqualTo(summaries(registry.client, request));
        }
    }

    @Test
    void requestWithoutTheOption_getsNoSummaries() {
        ResolveServiceResponse resolved = resolve("every", false);

        assertThat(resolved.hasSummary()).isFalse();
        assertThat(resolved.getEndpointsList()).isNotEmpty().noneMatch(ServiceEndpoint::hasSummary);
        assertThat(registry.client
                        .call(AccessServiceGrpc.getListBindingsMethod(), ListBindingsRequest.getDefaultInstance())
                        .hasSummaries())
                .isFalse();
        assertThat(summaries(
                        registry.client,
                        WatchRequest.newBuilder()
                                .setWatch(SUMMARIES.toBuilder().clearWithSummaries())
                                .build()))
                .isEmpty();
    }

    private static String shown(StateSummary summary) {
        return summary.getState() + (summary.getDetail().isEmpty() ? "" : ", " + summary.getDetail());
    }

    private static ResolveServiceResponse resolve(String name, boolean withSummaries) {
        return registry.client.call(
                DiscoveryServiceGrpc.getResolveServiceMethod(),
                ResolveServiceRequest.newBuilder()
                        .setName(name)
                        .setWithSummaries(withSummaries)
                        .build());
    }

    /** Returns the cells of the rows that a command prints, by the cell in one column. */
    private static Map<String, List<String>> table(int keyColumn, String... command) {
        return registry.cli
                .ok(command)
                .lines()
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .map(line -> List.of(line.split(" +")))
                .collect(Collectors.toMap(row -> row.get(keyColumn), row -> row));
    }

    private static Map<String, StateSummary> summaries(String kind) {
        return summaries(
                registry.client,
                WatchRequest.newBuilder().addKinds(kind).setWatch(SUMMARIES).build());
    }

    /** Returns the last summary that a watch delivers for each id. */
    private static Map<String, StateSummary> summaries(MeshKitClient client, Message request) {
        Map<String, StateSummary> summaries = new TreeMap<>();
        for (WatchResponse message : messages(client, request)) {
            for (int i = 0; i < message.getState().getSummaries().getRecordsCount(); i++) {
                summaries.put(
                        id(message.getState().getRecords(i)),
                        message.getState().getSummaries().getRecords(i));
            }
            message.getChange()
                    .getEventsList()
                    .forEach(event -> summaries.put(id(event.getRecord()), event.getSummary()));
        }
        return summaries;
    }

    private static List<WatchResponse> messages(MeshKitClient client, Message request) {
        List<WatchResponse> messages = new ArrayList<>();
        CompletableFuture<List<WatchResponse>> ended = new CompletableFuture<>();
        client.publisher(request).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(WatchResponse message) {
                messages.add(message);
            }

            @Override
            public void onError(Throwable error) {
                ended.completeExceptionally(error);
            }

            @Override
            public void onComplete() {
                ended.complete(messages);
            }
        });
        return ended.orTimeout(30, TimeUnit.SECONDS).join();
    }

    private static String id(RegistryRecord record) {
        return record.getPeer().getId()
                + record.getCluster().getId()
                + record.getWorker().getNodeId();
    }
}
