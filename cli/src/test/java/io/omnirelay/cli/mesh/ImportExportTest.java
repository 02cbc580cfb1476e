package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.Slow;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.UpsertShardRequest;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.DomainRegistry;
import io.omnirelay.cli.FakeRegistry;
import io.omnirelay.cli.Goldens;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Order(1)
@Slow
class ImportExportTest {
    private static final String MESH = """
            apiVersion: meshkit.io/v1
            kind: Mesh
            clusters:
              - {id: us, region: us-east-1, dependencies: [eu], owners: [o]}
              - id: eu
                region: eu-central-1
                state: active
                failoverPolicy: {mode: FAILOVER_MODE_MANUAL, targets: [us], maxLag: "30s"}
                owners: [o]
            peers:
              - {id: p-1, clusterId: eu, meshVersion: 1.10, wireVersions: [1, 2], meta: {labels: {on: yes}}}
              - {id: p-2, clusterId: eu}
            shards:
              - {namespace: events, shardId: s-1, strategyId: ring, ownerNodeId: p-1, capacityHint: 1.5}
            config:
              - {name: mesh, document: {limits: {rps: 100}, on: true, name: "1.10"}}
            """;

    @TempDir
    Path directory;

    private DomainRegistry registry;
    private Cli cli;
    private Path file;

    @BeforeEach
    void start() throws Exception {
        registry = new DomainRegistry(directory);
        cli = registry.cli(directory);
        file = Files.writeString(directory.resolve("mesh.yaml"), MESH);
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private List<String> changes() {
        return registry.server().calls().stream()
                .map(FakeRegistry.Call::method)
                .filter(method -> !method.matches("Get.*|List.*|WhoAmI|SimulateMutations"))
                .toList();
    }

    private Message held(Message getRequest) {
        return registry.answer(getRequest);
    }

    private Peer peer(String id) {
        return ((GetPeerResponse) held(GetPeerRequest.newBuilder().setId(id).build())).getPeer();
    }

    private Struct document(String name) {
        return ((GetConfigResponse)
                        held(GetConfigRequest.newBuilder().setName(name).build()))
                .getConfig()
                .getDocument();
    }

    private Cli.Result importing(String... more) {
        String[] args = new String[3 + more.length];
        args[0] = "mesh";
        args[1] = "import";
        args[2] = file.toString();
        System.arraycopy(more, 0, args, 3, more.length);
        return cli.run(args);
    }

    private String refused(String text) throws Exception {
        Files.writeString(file, text);
        Cli.Result result = importing();
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(registry.server().calls()).isEmpty();
        return result.err();
    }

    @Test
    void import_newRecords_areCreatedInOrderOfDependency() {
        Cli.Result result = importing("--import-id", "i");
        assertThat(result.err()).isEmpty();
        assertThat(result.out()).isEqualTo("6 created, 0 changed, 0 unchanged, 0 failed, import id i\n");
        assertThat(changes())
                .containsExactly(
                        "CreateCluster", "CreateCluster", "RegisterPeer", "RegisterPeer", "UpsertShard", "PutConfig");
        CreateClusterRequest first = (CreateClusterRequest)
                registry.server().requests("CreateCluster").getFirst();
        assertThat(first.getCluster().getId()).isEqualTo("eu");
        assertThat(first.getOptions().getChangeTicket()).isEqualTo("import-i");
        assertThat(first.getCluster().getFailoverPolicy().getMaxLag().getSeconds())
                .isEqualTo(30);
    }

    @Test
    void import_scalars_followTheirFieldsAndNotYaml() {
        importing();
        assertThat(peer("p-1").getMeshVersion()).isEqualTo("1.10");
        assertThat(peer("p-1").getWireVersionsList()).containsExactly("1", "2");
        assertThat(peer("p-1").getMeta().getLabelsMap()).containsExactly(Map.entry("on", "yes"));
        assertThat(document("mesh").getFieldsOrThrow("name").getStringValue()).isEqualTo("1.10");
        assertThat(document("mesh").getFieldsOrThrow("on").getBoolValue()).isTrue();
    }

    @Test
    void import_again_changesNothing() {
        importing();
        long revision = registry.revision();
        assertThat(importing("--json").out()).contains("\"unchanged\": 6").contains("\"created\": 0");
        assertThat(registry.revision()).isEqualTo(revision);
    }

    @Test
    void import_underTheSameId_usesTheSameRequestIds() {
        registry.server().on("UpsertShard", request -> {
            throw RegistryException.of(ErrorCode.FORBIDDEN, "not now", "");
        });
        importing("--import-id", "same");
        importing("--import-id", "same");
        importing("--import-id", "other");
        List<String> ids = registry.server().requests("UpsertShard").stream()
                .map(request -> ((UpsertShardRequest) request).getOptions().getRequestId())
                .toList();
        assertThat(ids.get(1)).isEqualTo(ids.get(0));
        assertThat(ids.get(2)).isNotEqualTo(ids.get(0));
    }

    @Test
    void import_existingThatDiffers_failsSkipsOrUpdates_whateverItsKind() throws Exception {
        importing();
        long revision = registry.revision();
        Files.writeString(
                file,
                MESH.replace("region: us-east-1", "region: us-west-1")
                        .replace("meshVersion: 1.10", "meshVersion: 2.0")
                        .replace("capacityHint: 1.5", "capacityHint: 2.5")
                        .replace("limits: {rps: 100}, ", ""));
        Cli.Result failed = importing();
        assertThat(failed.exitCode()).isEqualTo(ErrorCode.ALREADY_EXISTS.exitCode());
        assertThat(failed.out())
                .contains("2 unchanged, 4 failed")
                .contains("failed: cluster us: ALREADY_EXISTS: the record already exists, and differs in region")
                .contains("failed: peer p-1: ALREADY_EXISTS: the record already exists, and differs in meshVersion")
                .contains(
                        "failed: shard events/s-1: ALREADY_EXISTS: the record already exists, and differs in capacityHint")
                .contains(
                        "failed: config mesh: ALREADY_EXISTS: the record already exists, and differs in document.limits.rps");
        assertThat(importing("--skip-existing").out()).contains("2 unchanged, 4 skipped, 0 failed");
        assertThat(registry.revision()).isEqualTo(revision);

        assertThat(importing("--upsert").out()).contains("4 changed, 2 unchanged, 0 failed");
        assertThat(peer("p-1").getMeshVersion()).isEqualTo("2.0");
        assertThat(document("mesh").getFieldsMap()).doesNotContainKey("limits");
    }

    /** A peer that has left, and is described as the file says, would come back by being registered. */
    @Test
    void import_skipExisting_leavesEvenWhatCreatingWouldChange() {
        importing();
        registry.answer(LeavePeerRequest.newBuilder().setId("p-2").build());
        importing("--skip-existing");
        assertThat(peer("p-2").getStatus()).isEqualTo(PeerStatus.PEER_STATUS_LEFT);
    }

    @Test
    void import_dryRun_showsAndChangesNothing() {
        String plan = importing("--dry-run", "--import-id", "i").out();

        assertThat(plan).contains("+ cluster eu\n    + failoverPolicy.maxLag: ");
        assertThat(plan.replaceAll("(?m)^ .*\n", "")).isEqualTo("""
                        + cluster eu
                        + cluster us
                        + peer p-1
                        + peer p-2
                        + shard events/s-1
                        + config mesh
                        would be: 6 created, 0 changed, 0 unchanged, 0 failed, import id i
                        """);
        importing();
        assertThat(importing("--dry-run", "--import-id", "i").out())
                .isEqualTo("would be: 0 created, 0 changed, 6 unchanged, 0 failed, import id i\n");
    }

    @Test
    void import_withoutAQuorum_givesUpAndSaysHowToGoOn() throws Exception {
        StringBuilder many = new StringBuilder("apiVersion: meshkit.io/v1\nkind: Mesh\npeers:\n");
        for (int i = 0; i < 2_000; i++) {
            many.append("  - {id: p-").append(i).append("}\n");
        }
        Files.writeString(file, many);
        // Each batch gets its number once, because the client repeats a call that was refused.
        AtomicInteger tried = new AtomicInteger();
        Map<String, Integer> numbers = new ConcurrentHashMap<>();
        registry.server().on("Transact", request -> {
            String id = ((TransactRequest) request).getOptions().getRequestId();
            if (numbers.computeIfAbsent(id, any -> tried.incrementAndGet()) > 3) {
                throw RegistryException.of(ErrorCode.NO_QUORUM, "nobody answers", "");
            }
            return registry.answer(request);
        });
        Cli.Result broken = importing("--import-id", "i", "--timeout", "5s");
        // The outcome is unknown if an attempt happens to be in flight when the timeout expires.
        assertThat(broken.exitCode()).isIn(ErrorCode.NO_QUORUM.exitCode(), ErrorCode.DEADLINE_EXCEEDED.exitCode());
        assertThat(broken.out()).contains("96 created").contains("not tried");
        assertThat(broken.err()).contains("repeat the command with --import-id i");
        assertThat(tried.get()).isLessThan(30);
        assertThat(registry.server().requests("RegisterPeer")).isEmpty();

        registry.server().on("Transact", registry::answer);
        assertThat(importing("--import-id", "i").out()).contains("1904 created, 0 changed, 96 unchanged, 0 failed");
    }

    @Test
    void import_malformed_namesLineAndColumn() throws Exception {
        assertThat(refused("apiVersion: meshkit.io/v1\nkind: Mesh\npeers: [{id: a\n"))
                .contains("mesh.yaml is malformed: line 4, column 1: ");
        assertThat(refused("{\"apiVersion\": \"meshkit.io/v1\",\n \"kind\": \"Mesh\",,}"))
                .contains("line 2");
    }

    @Test
    void import_faults_areAllNamedWithTheirPlace() throws Exception {
        assertThat(refused("""
                        apiVersion: meshkit.io/v1
                        kind: Mesh
                        piers: []
                        clusters: [{id: a, state: sleepy}]
                        peers:
                          - {id: p, zoen: z}
                          - {id: p}
                          - {role: gateway}
                          - {id: q, endpoints: grpc, health: {pending: 1.5}}
                        """))
                .contains("7 errors")
                .contains("line 3, column 1: piers: unknown field; did you mean peers?")
                .contains("line 4, column 27: clusters[0].state: 'sleepy' is not a valid cluster state."
                        + " Specify one of: active")
                .contains("line 6, column 13: peers[0].zoen: unknown field; did you mean zone?")
                .contains("line 7, column 5: peers[1]: 'p' is already defined on line 6")
                .contains("line 8, column 5: peers[2]: id is missing")
                .contains("peers[3].endpoints: must be a list")
                .contains("peers[3].health.pending: '1.5' is not a valid int64");
    }

    @Test
    void import_wrongKind_isNamed() throws Exception {
        assertThat(refused("kind: Meshes\n")).contains("apiVersion: is missing").contains("kind: must be Mesh");
    }

    @Test
    void import_circleOfDependencies_isNamed() throws Exception {
        assertThat(refused("apiVersion: meshkit.io/v1\nkind: Mesh\nclusters:\n"
                        + "  - {id: a, dependencies: [b]}\n  - {id: b, dependencies: [a]}\n"))
                .contains("dependency cycle");
    }

    @Test
    void import_missingFile_exits2() {
        assertThat(cli.run("mesh", "import", "none.yaml").exitCode()).isEqualTo(2);
    }

    @Test
    void export_yamlAndJson_importAsUnchanged() throws Exception {
        importing();
        for (String format : List.of("yaml", "json")) {
            Path exported = directory.resolve("exported." + format);
            assertThat(cli.run("mesh", "export", "--output", format, "-o", exported.toString())
                            .exitCode())
                    .isZero();
            Cli.Result again = cli.run("mesh", "import", exported.toString(), "--import-id", format);
            assertThat(again.out())
                    .isEqualTo("0 created, 0 changed, 6 unchanged, 0 failed, import id " + format + "\n");
            assertThat(Files.readString(exported)).doesNotContain("modRevision");
        }
    }

    @Test
    void export_keepsEndpointsAndCallPolicies() throws Exception {
        assertThat(cli.run("mesh", "peers", "create", "db", "--endpoint", "tcp=h:1", "--endpoint", "https=h:2")
                        .exitCode())
                .isZero();
        String put = "mesh services put db --endpoint https --tls --call-timeout 1500ms --retries 2 --host-header h:2"
                + " --connect-timeout 250ms --max-concurrent-calls 5000 --max-concurrent-retries 70";
        assertThat(cli.run(put.split(" ")).exitCode()).isZero();
        String exported = cli.run("mesh", "export").out();
        assertThat(exported).contains("transport: tcp", "transport: https", "tls: {}", "1.500s", "retries: 2");

        Files.writeString(file, exported.replace("db", "copy"));
        assertThat(importing().out()).contains("2 created");
        assertThat(importing().out()).contains("2 unchanged");
        assertThat(cli.run("mesh", "services", "get", "copy", "-o", "yaml").out())
                .contains("tls:", "serverName", "1.500s", "0.250s", "Calls: 5000", "Retries: 70", "h:2");
    }

    @Test
    void import_clusterThatIsDrained_isCreatedFirst_andDrainedLast() throws Exception {
        Files.writeString(file, """
                apiVersion: meshkit.io/v1
                kind: Mesh
                clusters:
                  - {id: west, region: eu-west, state: maintenance, owners: [ops]}
                peers:
                  - {id: worker, clusterId: west}
                """);
        assertThat(importing().exitCode()).isZero();
        assertThat(changes()).containsExactly("CreateCluster", "RegisterPeer", "UpdateCluster", "UpdateCluster");
        assertThat(importing().out()).contains("2 unchanged");
    }

    @Test
    void export_thatFails_leavesTheFormerFile() throws Exception {
        Path backup = Files.writeString(directory.resolve("backup.yaml"), MESH);
        registry.server().on("ListShards", q -> {
            throw RegistryException.of(ErrorCode.FORBIDDEN, "not allowed", "");
        });
        assertThat(cli.run("mesh", "export", "-o", backup.toString()).exitCode())
                .isEqualTo(ErrorCode.FORBIDDEN.exitCode());
        assertThat(backup).hasContent(MESH);
        assertThat(directory.toFile().list()).noneMatch(name -> name.contains(".new-"));
    }

    @Test
    void export_toAJsonFile_isJson() throws Exception {
        Path exported = directory.resolve("mesh.json");

        cli.ok("mesh", "export", "-o", exported.toString());

        assertThat(Files.readString(exported)).startsWith("{");
    }

    @Test
    void export_yaml() {
        importing();
        Goldens.check("export.yaml", cli.run("mesh", "export").out());
    }

    @Test
    void upsert_replacesATextDocument() throws Exception {
        String mesh = "apiVersion: meshkit.io/v1\nkind: Mesh\nconfig: [{name: a, text: {format: text, content: %s}}]";
        Files.writeString(file, mesh.formatted("first"));
        assertThat(importing().out()).contains("1 created");
        Files.writeString(file, mesh.formatted("second"));

        assertThat(importing("--upsert").out()).contains("1 changed, 0 unchanged, 0 failed");
    }

    @Test
    void exportOfAPeerWithAnInvalidTime_matchesThatPeer() throws Exception {
        Peer.Builder peer = Peer.newBuilder().setId("p");
        peer.getHealthBuilder().getReportedAtBuilder().setSeconds(1_798_000_000_000L);
        RegisterPeerRequest.Builder request = RegisterPeerRequest.newBuilder().setPeer(peer);
        request.getOptionsBuilder().setRequestId("earlier-release");
        var unused = registry.answer(request.build());
        Files.writeString(file, cli.run("mesh", "export").out());

        assertThat(importing().out()).contains("0 changed, 1 unchanged, 0 failed");
    }
}
