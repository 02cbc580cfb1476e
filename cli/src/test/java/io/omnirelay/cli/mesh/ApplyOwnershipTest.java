package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.ShardClaim;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerMutationResponse;
import io.omnirelay.cli.Cli;
import org.junit.jupiter.api.Test;

class ApplyOwnershipTest extends ApplyFixture {
    private void register(String id, String zone) {
        registry.answer(RegisterPeerRequest.newBuilder()
                .setPeer(Peer.newBuilder().setId(id).setZone(zone))
                .setLeaseTtl(Durations.fromSeconds(600))
                .setReplace(true)
                .build());
    }

    @Test
    void oldExport_neitherOverwritesNorRevivesAProcess_unlessOverridden() {
        register("moved", "old");
        register("gone", "old");
        piped("apply", "shards: [{namespace: n, shardId: s, ownerNodeId: gone}]");
        String export = mesh("export");
        register("moved", "new");
        mesh("shards delete n s --yes");
        mesh("peers delete gone --yes");

        Cli.Result applied = piped("apply --override operator", export);

        assertThat(applied.out()).startsWith("""
                + shard n/s
                    + status: "active"
                    + strategyId: "rendezvous"
                ! peer gone
                    exists: false is kept, because the process owns it; the file has true
                ! peer moved
                    zone: "new" is kept, because the process owns it; the file has "old"
                1 created, 0 changed, 0 unchanged, 2 skipped, 0 failed""");
        assertThat(mesh("export")).contains("zone: new").doesNotContain("gone");
        Cli.Result diff = piped("diff --json", export);
        assertThat(diff.exitCode()).isEqualTo(1);
        assertThat(diff.out()).contains("\"kept\"", "\"owner\": \"process\"", "ownerNodeId");

        assertThat(piped("apply --override operator,process", export).out()).contains("1 created, 2 changed");
        assertThat(mesh("export")).isEqualTo(export);
    }

    @Test
    void processThatRegistersDuringAnApply_isNotOverwritten() {
        piped("apply", "peers: [{id: p, zone: a}]");
        before("UpdatePeer", () -> register("p", "own"));

        assertThat(piped("apply", "peers: [{id: p, zone: b}]").out()).contains("1 skipped, 0 failed");
        assertThat(mesh("export")).contains("zone: own");
    }

    @Test
    void heldShard_keepsItsOwner_whileItsOtherFieldsChange() {
        register("holder", "z");
        String records = """
                peers: [{id: other}]
                shards: [{namespace: n, shardId: s, ownerNodeId: holder}]
                rebalancePolicies: [{namespace: n, mode: manual}]
                """;
        piped("apply", records);
        WorkerMutationResponse worker = (WorkerMutationResponse) registry.answer(RegisterWorkerRequest.newBuilder()
                .setWorker(Worker.newBuilder().setNamespace("n").setNodeId("holder"))
                .setLeaseTtl(Durations.fromSeconds(600))
                .build());
        registry.answer(ClaimShardsRequest.newBuilder()
                .setNamespace("n")
                .setNodeId("holder")
                .setLeaseId(worker.getWorker().getLease().getId())
                .addShards(ShardClaim.newBuilder().setShardId("s").setEpoch(1))
                .build());

        Cli.Result applied = piped("apply", records.replace("holder", "other, capacityHint: 2"));

        assertThat(applied.out()).contains("+ capacityHint: 2", "ownerNodeId: \"holder\" is kept, because the process");
        assertThat(mesh("export")).contains("ownerNodeId: holder", "capacityHint: 2");
    }

    @Test
    void cordon_isKeptByASet_andByAPlainApply() {
        String records = "peers: [{id: p, adminState: active}]";
        piped("apply --set a", records);
        mesh("peers cordon p");

        Cli.Result diff = piped("diff --set a", records);
        assertThat(diff.exitCode()).isZero();
        assertThat(diff.out()).contains("adminState: \"cordoned\" is kept, because the operator owns it");
        assertThat(piped("diff --set a --override operator", records).exitCode())
                .isEqualTo(1);

        assertThat(piped("apply", records).out()).contains("adminState: \"cordoned\" is kept");
        assertThat(mesh("export")).contains("adminState: cordoned");

        piped("apply --override operator", records);
        assertThat(mesh("export")).contains("adminState: active", "meshkit.io/set");
        assertThat(piped("apply", records.replace("active", "cordoned")).err()).isEmpty();
    }

    @Test
    void exportForGit_hasOnlyWhatFilesOwn() {
        piped("apply --set a", """
                clusters: [{id: eu, region: r, owners: [o], state: active, ready: true}]
                peers: [{id: db, adminState: cordoned}]
                shards: [{namespace: n, shardId: s, ownerNodeId: db, status: paused}]
                """);
        register("web", "z");
        register("stopped", "z");
        mesh("peers leave stopped --yes");

        String export = mesh("export --for-git");

        assertThat(export)
                .contains("id: eu", "id: db", "shardId: s")
                .doesNotContain("state", "State", "ready", "status", "ownerNodeId", "web", "stopped", "set");
        assertThat(piped("diff --set a --prune", export).out()).startsWith("would be: 0 created, 0 changed, 3 unch");
    }
}
