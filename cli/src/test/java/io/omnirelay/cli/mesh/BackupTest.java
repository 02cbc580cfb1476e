package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import io.meshkit.options.Scope;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssuingPolicy;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.MaintenanceWindow;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Permission;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutIssuingPolicyRequest;
import io.meshkit.v1.PutQuotaRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.PutRoleRequest;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.Role;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceLocality;
import io.meshkit.v1.ServiceSubset;
import io.meshkit.v1.Shard;
import io.meshkit.v1.UpdateClusterRequest;
import io.meshkit.v1.UpsertShardRequest;
import io.meshkit.v1.Worker;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.DomainRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the registry holds comes back from a file: from the one registry into another, by the real state machine. */
class BackupTest {
    /** Words that some reader takes for something else, and characters that break lines, hide, or are none. */
    private static final List<String> ODD = List.of(
            "~",
            "null",
            "NO",
            "007",
            "1e3",
            "0x1F",
            "12:30",
            "72225e2",
            "<<",
            "=",
            "- x",
            "a: b",
            "a #b",
            "|",
            "#end",
            "# end",
            "%",
            "@",
            "`",
            "\\",
            "\"",
            "'",
            "{",
            "]",
            "\n",
            "\n\n",
            "\r",
            "\t",
            "\0",
            "\u0007",
            "\u001b[31m",
            "\u007f",
            "\u0085",
            "\u0092",
            "\u00a0",
            "\u200b",
            "\u202e",
            "\u2028",
            "\u2029",
            "\ufeff",
            "\ufffd",
            "é",
            "東京",
            "🏳️‍🌈",
            "\ud83d\ude00",
            " ",
            "x");

    @TempDir
    Path directory;

    private DomainRegistry first;
    private DomainRegistry second;
    private final Random random = new Random(20261218);

    @BeforeEach
    void start() throws Exception {
        first = new DomainRegistry(directory.resolve("first"));
        second = new DomainRegistry(directory.resolve("second"));
    }

    @AfterEach
    void stop() throws Exception {
        first.close();
        second.close();
    }

    private String text(int partsMax) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(partsMax + 1); i > 0; i--) {
            text.append(ODD.get(random.nextInt(ODD.size())));
        }
        return text.toString();
    }

    /** As {@link #text}, of what a field of a record takes. */
    private String words(int partsMax) {
        return text(partsMax).replaceAll("\\p{Cntrl}|[\u0080-\u009f]", "");
    }

    private RecordMeta meta() {
        return RecordMeta.newBuilder()
                .putLabels("team", words(3))
                .putAnnotations("note" + random.nextInt(9), words(12))
                .build();
    }

    private Value value(int depth) {
        Value.Builder value = Value.newBuilder();
        return switch (random.nextInt(depth > 3 ? 3 : 5)) {
            case 0 ->
                value.setNumberValue(random.nextBoolean() ? random.nextInt() : random.nextGaussian())
                        .build();
            case 1 -> value.setBoolValue(random.nextBoolean()).build();
            case 2 -> value.setStringValue(text(8)).build();
            case 3 ->
                value.setListValue(ListValue.newBuilder()
                                .addValues(value(depth + 1))
                                .addValues(value(depth + 1)))
                        .build();
            default -> value.setStructValue(document(depth + 1)).build();
        };
    }

    private Struct document(int depth) {
        Struct.Builder document = Struct.newBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
            document.putFields(text(3), value(depth));
        }
        return document.build();
    }

    private void make(Message request) {
        var options = request.getDescriptorForType().findFieldByName("options");
        first.answer(request.toBuilder()
                .setField(
                        options,
                        MutationOptions.newBuilder()
                                .setReason("made")
                                .setChangeTicket("CHG-1")
                                .build())
                .build());
    }

    /** Every kind, each in every state that it can be in. */
    private void fill() {
        for (ClusterState state : ClusterState.values()) {
            if (state == ClusterState.UNRECOGNIZED || state.getNumber() == 0) {
                continue;
            }
            String id = "c-" + state.getNumber();
            Cluster.Builder cluster = Cluster.newBuilder()
                    .setId(id)
                    .setMeta(meta())
                    .setRegion("r" + words(2))
                    .addOwners("o" + words(2))
                    .setPriority(state.getNumber());
            if (state.getNumber() > 1) {
                cluster.addDependencies("c-" + (state.getNumber() - 1));
            }
            if (state == ClusterState.CLUSTER_STATE_ACTIVE) {
                cluster.setState(state);
            }
            make(CreateClusterRequest.newBuilder().setCluster(cluster).build());
        }
        for (int i = 0; i < 12; i++) {
            RegisterPeerRequest.Builder peer = RegisterPeerRequest.newBuilder()
                    .setPeer(Peer.newBuilder()
                            .setId("p-" + i)
                            .setClusterId("c-" + (1 + i % 4))
                            .setMeta(meta())
                            .setRole(words(3))
                            .setZone(words(3))
                            .addCapabilities("x" + words(3)));
            make((i % 2 == 0 ? peer : peer.setLeaseTtl(Duration.newBuilder().setSeconds(30))).build());
        }
        for (int i = 0; i < 40; i++) {
            make(UpsertShardRequest.newBuilder()
                    .setShard(Shard.newBuilder()
                            .setNamespace("n-" + i % 3)
                            .setShardId("s-" + i)
                            .setMeta(meta())
                            .setOwnerNodeId("p-" + i % 4)
                            .setCapacityHint(i / 7.0)
                            .setStatusValue(1 + i % 4))
                    .build());
        }
        make(UpdateClusterRequest.newBuilder()
                .setCluster(Cluster.newBuilder().setId("c-3").setState(ClusterState.CLUSTER_STATE_DRAINING))
                .setUpdateMask(com.google.protobuf.FieldMask.newBuilder().addPaths("state"))
                .build());
        for (ClusterState state :
                List.of(ClusterState.CLUSTER_STATE_DRAINING, ClusterState.CLUSTER_STATE_MAINTENANCE)) {
            make(UpdateClusterRequest.newBuilder()
                    .setCluster(Cluster.newBuilder().setId("c-4").setState(state))
                    .setUpdateMask(com.google.protobuf.FieldMask.newBuilder().addPaths("state"))
                    .build());
        }
        make(CordonPeerRequest.newBuilder().setId("p-1").build());
        make(DrainPeerRequest.newBuilder().setId("p-2").build());
        make(DrainPeerRequest.newBuilder().setId("p-5").build());
        make(DrainPeerRequest.newBuilder().setId("p-5").setComplete(true).build());
        make(LeavePeerRequest.newBuilder().setId("p-7").build());
        for (int i = 0; i < 60; i++) {
            make(PatchConfigRequest.newBuilder()
                    .setName("d-" + i)
                    .setPatch(document(0))
                    .putSetLabels("team", words(2))
                    .build());
        }
        make(PutQuotaRequest.newBuilder()
                .setNamespaceQuota(NamespaceQuota.newBuilder()
                        .setNamespace("n-0")
                        .setShardsMax(1)
                        .setDescription(words(4)))
                .build());
        make(PutQuotaRequest.newBuilder()
                .setNamespaceQuota(NamespaceQuota.newBuilder().setNamespace("*").setShardsMax(1_000))
                .build());
        make(PutRebalancePolicyRequest.newBuilder()
                .setRebalancePolicy(RebalancePolicy.newBuilder()
                        .setNamespace("n-0")
                        .setMeta(meta())
                        .setOwners(OwnerSource.OWNER_SOURCE_PEERS)
                        .addExcludedNodes("p-9")
                        .putScorerWeights("load", 2.5)
                        .setCooldown(Duration.newBuilder().setSeconds(90))
                        .addWindows(MaintenanceWindow.newBuilder()
                                .addDays("sun")
                                .setStart("02:00")
                                .setLength(Duration.newBuilder().setSeconds(3_600)))
                        .setDescription(words(4)))
                .build());
        make(PutRebalancePolicyRequest.newBuilder()
                .setRebalancePolicy(RebalancePolicy.newBuilder().setNamespace("n-1"))
                .build());
        make(PutServiceRequest.newBuilder()
                .setService(Service.newBuilder()
                        .setName("orders")
                        .setMeta(meta())
                        .setRole("worker")
                        .setLabelSelector("tier=gold")
                        .setTransport("grpc")
                        .setPort(8443)
                        .setLocality(ServiceLocality.SERVICE_LOCALITY_ZONE)
                        .setShardNamespace("n-0")
                        .setDescription("all fields")
                        .addSubsets(ServiceSubset.newBuilder()
                                .setName("v1")
                                .setMeshVersion("1.0")
                                .setLabelSelector("a")
                                .setWeight(9)))
                .build());
        make(RegisterWorkerRequest.newBuilder()
                .setWorker(Worker.newBuilder().setNamespace("n-1").setNodeId("p-0"))
                .setLeaseTtl(Duration.newBuilder().setSeconds(30))
                .build());
        make(PutRoleRequest.newBuilder()
                .setRole(Role.newBuilder()
                        .setName("drainer")
                        .setDescription(words(4))
                        .addPermissions(Permission.newBuilder()
                                .setScope(Scope.SCOPE_OPERATE)
                                .addVerbs("DrainPeer")))
                .build());
        make(GrantAccessRequest.newBuilder()
                .setBinding(Binding.newBuilder()
                        .setId("night-shift")
                        .setGroup("night")
                        .setRole("drainer")
                        .addClusters("c-1")
                        .setExpiresAt(
                                Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond() + 86_400)))
                .build());
        make(GrantAccessRequest.newBuilder()
                .setForce(true)
                .setBinding(Binding.newBuilder()
                        .setId("last-summer")
                        .setPrincipal("guest")
                        .setRole("mesh.read")
                        .addClusters("gone")
                        .setExpiresAt(Timestamp.newBuilder().setSeconds(1_700_000_000)))
                .build());
        make(PutIssuingPolicyRequest.newBuilder()
                .setIssuingPolicy(IssuingPolicy.newBuilder()
                        .setName("workers")
                        .addSpiffeIds("spiffe://mesh/workload/**")
                        .setTokenTtlMax(Duration.newBuilder().setSeconds(3_600))
                        .setCertificateLifetimeMax(Duration.newBuilder().setSeconds(86_400))
                        .setTokenUsesMax(5))
                .build());
        make(PutActionPolicyRequest.newBuilder()
                .setAllowLockout(true)
                .setActionPolicy(ActionPolicy.newBuilder()
                        .setId("four-eyes")
                        .addVerbs("*")
                        .setRequiredApprovals(1)
                        .setDescription(words(4)))
                .build());
    }

    private Path export(DomainRegistry registry, String format, String name) {
        Path file = directory.resolve(name);
        Cli.Result result = registry.cli(directory).run("mesh", "export", "--output", format, "-o", file.toString());
        assertThat(result.err()).isEmpty();
        assertThat(result.exitCode()).isZero();
        return file;
    }

    @ParameterizedTest
    @ValueSource(strings = {"yaml", "json"})
    void everything_comesBack(String format) throws Exception {
        fill();
        Path exported = export(first, format, "first." + format);
        Cli.Result restored = second.cli(directory)
                .run("mesh", "import", exported.toString(), "--override", "lockout:policy/four-eyes");
        assertThat(restored.out()).contains(" 0 failed");
        assertThat(restored.exitCode()).isZero();
        assertThat(export(second, format, "second." + format)).hasSameTextualContentAs(exported);

        // Every way to put it there again leaves it as it is, though now everything needs approvals.
        for (List<String> again : List.of(
                List.of("mesh", "import", exported.toString()),
                List.of("mesh", "import", "--upsert", exported.toString()),
                List.of("mesh", "diff", exported.toString()))) {
            Cli.Result same = second.cli(directory).run(again.toArray(String[]::new));
            assertThat(same.out()).contains("0 created, 0 changed").contains(" 0 failed");
            assertThat(same.exitCode()).isZero();
        }
    }

    /** Each of these has overflowed the stack of a regular expression, or kept one busy for minutes. */
    @ParameterizedTest
    @ValueSource(strings = {"MIIDxTCC", "a b", "a:b,", "1", "1:2"})
    void longValue_isPrintedAndExported(String unit) {
        String value = unit.repeat(200_000 / unit.length()) + "x";
        Cli cli = first.cli(directory);

        assertThat(cli.ok("mesh", "config", "patch", "app", "--patch", "{\"v\": \"" + value + "\"}"))
                .contains("changed");

        assertThat(cli.ok("mesh", "config", "get", "app")).contains(value);
        second.cli(directory)
                .ok("mesh", "import", export(first, "yaml", "long.yaml").toString());
        assertThat(second.cli(directory).ok("mesh", "config", "get", "app")).contains(value);
    }

    @Test
    void exportWithoutItsEnd_isNoBackup() throws Exception {
        fill();
        List<String> lines = Files.readAllLines(export(first, "yaml", "whole"));
        for (int kept : List.of(lines.size() - 1, lines.size() / 2, 20)) {
            Path cut = Files.write(directory.resolve("cut"), lines.subList(0, kept));
            Cli.Result refused = second.cli(directory).run("mesh", "import", cut.toString());
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(refused.err()).contains("is truncated");
        }
        assertThat(second.server().calls()).isEmpty();
    }

    @Test
    void dryRun_asksTheRegistry_andEndsAsTheImportWould() throws Exception {
        Path file = Files.writeString(directory.resolve("mesh.yaml"), """
                apiVersion: meshkit.io/v1
                kind: Mesh
                clusters:
                  - {id: eu, region: r, owners: [o]}
                peers:
                  - {id: good, clusterId: eu}
                  - {id: lost, clusterId: nowhere}
                shards:
                  - {namespace: n, shardId: s, ownerNodeId: good}
                  - {namespace: n, shardId: t, ownerNodeId: lost}
                """);
        Cli cli = second.cli(directory);
        Cli.Result asked = cli.run("mesh", "import", "--dry-run", file.toString());
        assertThat(asked.out())
                .containsSubsequence("+ cluster eu\n", "+ peer good\n", "+ shard n/s\n")
                .contains("would be: 3 created, 0 changed, 0 unchanged, 1 failed, 1 not tried")
                .contains("failed: peer lost");
        assertThat(asked.exitCode())
                .isEqualTo(cli.run("mesh", "import", file.toString()).exitCode());
        assertThat(cli.run("mesh", "peers", "list").out()).contains("good").doesNotContain("lost");
    }

    @Test
    void apply_makesRecordsWhatTheFileSays_removedFieldsIncluded() throws Exception {
        Path file = directory.resolve("mesh.yaml");
        String head = "apiVersion: meshkit.io/v1\nkind: Mesh\n";
        Cli cli = second.cli(directory);
        Files.writeString(file, head + """
                clusters: [{id: eu, region: r, owners: [o], priority: 7}]
                peers: [{id: p, zone: a, adminState: cordoned, meta: {labels: {team: x, tier: "1"}}}]
                config: [{name: limits, document: {a: 1, b: {c: 2, d: 3}}}]
                """);
        assertThat(cli.run("mesh", "apply", "-f", file.toString()).exitCode()).isZero();
        Files.writeString(file, head + """
                clusters: [{id: eu, region: r, owners: [o]}]
                peers: [{id: p, adminState: active, meta: {labels: {team: y}}}]
                config: [{name: limits, document: {b: {c: 2}}}]
                """);
        String changes = """
                ~ cluster eu
                    - priority: 7
                ~ peer p
                    - adminState: "cordoned"
                    + adminState: "active"
                    - meta.labels.team: "x"
                    + meta.labels.team: "y"
                    - meta.labels.tier: "1"
                    - zone: "a"
                ~ config limits
                    - document.a: 1
                    - document.b.d: 3
                """;
        Cli.Result differs = cli.run("mesh", "diff", "--override", "operator", "-f", file.toString());
        assertThat(differs.out()).startsWith(changes);
        assertThat(differs.exitCode()).isEqualTo(1);
        assertThat(cli.run("mesh", "apply", "--override", "operator", "-f", file.toString())
                        .out())
                .startsWith(changes);
        assertThat(cli.run("mesh", "diff", "-f", file.toString()).exitCode()).isZero();
    }

    @Test
    void apply_leavesOwnersToTheRegistry_whereItBalances() throws Exception {
        Path file = directory.resolve("mesh.yaml");
        String text = """
                apiVersion: meshkit.io/v1
                kind: Mesh
                peers: [{id: a}, {id: b}]
                shards:
                  - {namespace: balanced, shardId: s, ownerNodeId: a, capacityHint: 1}
                  - {namespace: fixed, shardId: s, ownerNodeId: a}
                rebalancePolicies:
                  - {namespace: balanced, owners: peers}
                  - {namespace: fixed, mode: manual}
                """;
        Cli cli = second.cli(directory);
        Files.writeString(file, text);
        assertThat(cli.run("mesh", "apply", "-f", file.toString()).exitCode()).isZero();
        Files.writeString(file, text.replace("ownerNodeId: a", "ownerNodeId: b").replace("Hint: 1", "Hint: 2"));
        assertThat(cli.run("mesh", "apply", "-f", file.toString()).out()).startsWith("""
                ~ shard balanced/s
                    - capacityHint: 1
                    + capacityHint: 2
                ~ shard fixed/s
                    - ownerNodeId: "a"
                    + ownerNodeId: "b"
                """);
        assertThat(cli.run("mesh", "shards", "list", "--owner", "a", "-o", "name")
                        .out())
                .isEqualTo("balanced/s\n");
    }

    @Test
    void interruptedBeforeADrain_goesOnUnderItsId() throws Exception {
        Path file = Files.writeString(directory.resolve("mesh.yaml"), """
                apiVersion: meshkit.io/v1
                kind: Mesh
                peers: [{id: p, adminState: drained}]
                """);
        second.answer(RegisterPeerRequest.newBuilder()
                .setPeer(Peer.newBuilder().setId("p"))
                .setOptions(MutationOptions.newBuilder().setChangeTicket("import-i"))
                .build());
        Cli cli = second.cli(directory);
        assertThat(cli.run("mesh", "import", "--import-id", "other", file.toString())
                        .exitCode())
                .isEqualTo(5);
        assertThat(cli.run("mesh", "import", "--import-id", "i", file.toString())
                        .exitCode())
                .isZero();
        assertThat(cli.run("mesh", "peers", "get", "p").out()).contains("drained");
    }
}
