package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.ShardClaim;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardClaimsResponse;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkersCommandTest {
    private static final ShardClaimOutcome HELD = ShardClaimOutcome.newBuilder()
            .setShardId("s-1")
            .setKind(ShardClaimOutcome.Kind.HELD)
            .setEpoch(4)
            .build();

    @TempDir
    Path directory;

    private FakeRegistry registry;
    private Cli cli;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", registry.context().toString());
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private Cli.Result claim(ShardClaimOutcome... outcomes) {
        ShardClaimsResponse.Builder response = ShardClaimsResponse.newBuilder();
        for (ShardClaimOutcome outcome : outcomes) {
            response.addOutcomes(outcome);
        }
        registry.on("ClaimShards", q -> response.build());
        return cli.run("mesh", "workers", "claim", "orders", "w-1", "s-1=3", "s-2=9", "--lease", "7");
    }

    @Test
    void claim_thatHoldsAll_exitsWithZero() {
        Cli.Result result = claim(HELD);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("s-1").contains("held");
        ClaimShardsRequest request =
                (ClaimShardsRequest) registry.requests("ClaimShards").getFirst();
        assertThat(request.getLeaseId()).isEqualTo(7);
        assertThat(request.getShardsList())
                .containsExactly(
                        ShardClaim.newBuilder().setShardId("s-1").setEpoch(3).build(),
                        ShardClaim.newBuilder().setShardId("s-2").setEpoch(9).build());
    }

    @Test
    void claim_thatHasToWait_reportsTheHolder_andFails() {
        Cli.Result result = claim(
                HELD,
                ShardClaimOutcome.newBuilder()
                        .setShardId("s-2")
                        .setKind(ShardClaimOutcome.Kind.WAITING)
                        .setHolderNodeId("w-9")
                        .build());
        assertThat(result.exitCode()).isEqualTo(6);
        assertThat(result.out()).contains("waiting").contains("w-9");
    }
}
