package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.ListLostChangesRequest;
import io.meshkit.v1.ListLostChangesResponse;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RejoinRegionRequest;
import io.meshkit.v1.ReplicationPosition;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The turns of a failover that real quorums do not take on demand; {@link io.omnirelay.cli.RegionsIT} has the others. */
class FailoverCommandTest {
    private static final String PROMOTE = "mesh clusters promote us --reason r --ticket t --request-id f --yes";

    @TempDir
    Path directory;

    private FakeRegistry registry;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        registry.on(
                "ListRegions",
                q -> ListRegionsResponse.newBuilder()
                        .setRegion("eu")
                        .addRegions(Region.newBuilder().setName("us"))
                        .build());
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private Cli.Result run(String line) {
        return new Cli(directory)
                .with("OMNIRELAY_CONTEXT", registry.context().toString())
                .run(line.split(" "));
    }

    /** Each status shows the next step; the last one stays. */
    private void steps(String... steps) {
        AtomicInteger asked = new AtomicInteger();
        registry.on("GetReplicationStatus", q -> {
            FailoverStep step =
                    FailoverStep.valueOf("FAILOVER_STEP_" + steps[Math.min(asked.getAndIncrement(), steps.length - 1)]);
            var status = GetReplicationStatusResponse.newBuilder();
            status.getOwnBuilder()
                    .setRegion("eu")
                    .getReplicationBuilder()
                    .getFailoverBuilder()
                    .setId("f")
                    .setFrom("eu")
                    .setTo("us")
                    .setStep(step)
                    .setEndedAt(Timestamps.fromMillis(340));
            return status.build();
        });
    }

    @Test
    void promote_withoutAnAnswer_asksForTheOutcome() {
        steps("UNSPECIFIED", "DONE");
        registry.on("PromoteRegion", q -> {
            if (((PromoteRegionRequest) q).getOptions().getDryRun()) {
                return null;
            }
            throw RegistryException.of(ErrorCode.INTERNAL, "the answer is lost", "");
        });

        Cli.Result result = run(PROMOTE);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("No answer received", "Writes paused for 340ms");
    }

    @ParameterizedTest
    @CsvSource({"DONE, 0, us is the primary", "ABORTED, 6, eu stays the primary", "HANDED_OVER, 10, not known yet"})
    void promote_again_attaches(String last, int exitCode, String words) {
        steps("WRITES_STOPPED", last);

        Cli.Result result = run(PROMOTE + (exitCode == 10 ? " --timeout 2s" : ""));

        assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
        assertThat(result.out() + result.err()).contains("is already in progress", words);
        assertThat(registry.requests("PromoteRegion")).isEmpty();
    }

    @Test
    void rejoin_whenTheHistoryLacksChanges_savesAllPages_andDropsNothing() {
        registry.on(
                "GetReplicationStatus",
                q -> GetReplicationStatusResponse.newBuilder()
                        .setOwn(RegionState.newBuilder()
                                .setRegion("eu")
                                .setRole(RegionRole.REGION_ROLE_INVALIDATED)
                                .setLostRecords(3))
                        .build());
        registry.on("ListLostChanges", q -> {
            long next = ((ListLostChangesRequest) q).getAfterSequence() + 1;
            var page = ListLostChangesResponse.newBuilder();
            page.addEntriesBuilder()
                    .addChanges(RecordChange.newBuilder().setName("peer-" + next))
                    .getOriginBuilder()
                    .setBefore(ReplicationPosition.newBuilder().setSequence(next - 1))
                    .getAfterBuilder()
                    .setSequence(next);
            return next > 2 ? null : page.build();
        });
        Path file = directory.resolve("lost.yaml");

        Cli.Result result = run("mesh replication rejoin eu --yes --out " + file);

        assertThat(result.exitCode()).as(result.err()).isEqualTo(6);
        assertThat(result.err()).contains("only 2 of 3", "--incomplete");
        assertThat(file).content().containsSubsequence("peer-1", "peer-2");
        assertThat(registry.requests("RejoinRegion"))
                .allMatch(q -> ((RejoinRegionRequest) q).getOptions().getDryRun());
    }
}
