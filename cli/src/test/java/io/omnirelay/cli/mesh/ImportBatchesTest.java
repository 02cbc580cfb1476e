package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.DeleteShardRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.UpsertShardRequest;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.DomainRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImportBatchesTest {
    @TempDir
    Path directory;

    private DomainRegistry registry;
    private Cli cli;
    private String file;

    @BeforeEach
    void start() throws Exception {
        registry = new DomainRegistry(directory);
        cli = registry.cli(directory);
        String mesh = "apiVersion: meshkit.io/v1\nkind: Mesh\npeers:\n" + records(33, "{id: p-%d}") + "shards:\n"
                + records(70, "{namespace: ns, shardId: s-%d, ownerNodeId: p-1}");
        file = Files.writeString(directory.resolve("mesh.yaml"), mesh).toString();
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private static String records(int count, String format) {
        return IntStream.range(0, count)
                .mapToObj(i -> "  - " + format.replace("%d", Integer.toString(i)) + "\n")
                .collect(Collectors.joining());
    }

    private int calls(String rpc) {
        return registry.server().requests(rpc).size();
    }

    @Test
    void import_manyNewRecords_sendsFullBatchesAndTheRestOneByOne() {
        assertThat(cli.run("mesh", "import", file).out()).startsWith("103 created, 0 changed, 0 unchanged, 0 failed");

        assertThat(calls("Transact")).isEqualTo(3);
        assertThat(calls("RegisterPeer")).isEqualTo(1);
        assertThat(calls("UpsertShard")).isEqualTo(6);
        assertThat(cli.run("mesh", "diff", "-f", file).exitCode()).isZero();
    }

    @Test
    void import_inBatches_leavesEachRecordItsHistory() {
        cli.run("mesh", "import", file, "--ticket", "OPS-1");

        assertThat(cli.run("mesh", "audit", "list", "--kind", "shard", "--name", "ns/s-40")
                        .out())
                .contains("shard ns/s-40 +31", "OPS-1");
    }

    @Test
    void import_lowConcurrency_sendsNoBatch() {
        assertThat(cli.run("mesh", "import", file, "--concurrency", "8").exitCode())
                .isZero();

        assertThat(calls("Transact")).isZero();
    }

    @Test
    void import_transactionsRefused_createsEveryRecordByItself() {
        registry.server().on("Transact", _ -> {
            throw RegistryException.of(ErrorCode.FORBIDDEN, "a policy covers transactions", "");
        });

        assertThat(cli.run("mesh", "import", file).out()).startsWith("103 created, 0 changed, 0 unchanged, 0 failed");
        assertThat(calls("Transact")).isEqualTo(1);
    }

    @Test
    void import_recordCreatedAfterThePlan_failsAloneAndIsNotOverwritten() {
        afterThePlan(() -> createShard("s-5"));

        assertThat(cli.run("mesh", "import", file).out())
                .contains("102 created", "1 failed", "failed: shard ns/s-5: ALREADY_EXISTS");
    }

    @Test
    void apply_recordDeletedAfterThePlan_isNotCreatedAgain() {
        afterThePlan(() -> {
            createShard("s-5");
            deleteShard("s-5");
        });

        Cli.Result result = cli.run("mesh", "apply", "-f", file);

        assertThat(result.out()).contains("102 created", "1 failed", "would undo a later decision");
    }

    @Test
    void import_resumed_createsNoRecordThatWasDeletedMeanwhile() {
        assertThat(cli.run("mesh", "import", file, "--import-id", "i", "--ticket", "OPS-1")
                        .exitCode())
                .isZero();
        // The first 64 were created in batches, and the others one by one.
        IntStream.range(5, 70).forEach(i -> deleteShard("s-" + i));

        Cli.Result resumed = cli.run("mesh", "import", file, "--import-id", "i", "--ticket", "OPS-2");

        assertThat(resumed.exitCode()).isZero();
        assertThat(resumed.out()).startsWith("0 created, 0 changed, 38 unchanged, 65 skipped, 0 failed");
        assertThat(resumed.err()).contains("are skipped: 65", "without --import-id");
        assertThat(cli.run("mesh", "shards", "list", "-o", "name").out().lines())
                .hasSize(5);
        assertThat(cli.run("mesh", "import", file, "--import-id", "other", "--ticket", "OPS-1")
                        .out())
                .startsWith("65 created");
    }

    @Test
    void import_resumedInBatches_createsNoRecordThatWasCreatedByItself() {
        cli.run("mesh", "import", file, "--import-id", "i", "--concurrency", "1");
        IntStream.range(0, 70).forEach(i -> deleteShard("s-" + i));

        assertThat(cli.run("mesh", "import", file, "--import-id", "i").out()).contains("0 created", "70 skipped");
    }

    private void deleteShard(String id) {
        registry.answer(DeleteShardRequest.newBuilder()
                .setNamespace("ns")
                .setShardId(id)
                .build());
    }

    private void afterThePlan(Runnable change) {
        registry.server().on("Transact", request -> {
            if (((TransactRequest) request).getOperations(0).hasRegisterPeer()) {
                change.run();
            }
            return registry.answer(request);
        });
    }

    private void createShard(String id) {
        registry.answer(UpsertShardRequest.newBuilder()
                .setShard(Shard.newBuilder().setNamespace("ns").setShardId(id))
                .build());
    }
}
