package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.DiskProblem;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.GetScrubRequest;
import io.meshkit.v1.GetScrubResponse;
import io.meshkit.v1.Scrub;
import io.meshkit.v1.Scrub.State;
import io.meshkit.v1.StartScrubResponse;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubCommandTest {
    private FakeRegistry registry;
    private Cli cli;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        registry = new FakeRegistry(directory)
                .on(
                        "StartScrub",
                        request -> StartScrubResponse.newBuilder()
                                .setScrub(scrub(State.RUNNING))
                                .build());
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", registry.context().toString());
    }

    @AfterEach
    void stop() throws InterruptedException {
        registry.close();
    }

    @Test
    void noDamage_waitsForThatScrubAndSucceeds() {
        ends(scrub(State.PASSED).setBytesRead(4096));

        assertThat(cli.ok("quorum", "scrub")).containsPattern("node-1 +passed +4096");
        assertThat(cli.ok("quorum", "scrub", "node-1", "-o", "yaml")).contains("state: passed");
        assertThat(registry.requests("GetScrub")).allMatch(request -> ((GetScrubRequest) request).getId() == 7);
    }

    @Test
    void damage_isNamed() {
        ends(scrub(State.CORRUPTED).setProblem("000009.sst is corrupted"));

        Cli.Result result = cli.run("quorum", "scrub");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("CORRUPTION: node-1: 000009.sst is corrupted");
    }

    @Test
    void memberGivesNoResult_isCorruptedOnlyIfTheStatusSaysSo() {
        registry.on("GetScrub", request -> {
            throw RegistryException.of(ErrorCode.NOT_FOUND, "no such scrub", "");
        });
        Cli.Result unknown = cli.run("quorum", "scrub");
        registry.on(
                "GetQuorumStatus",
                request -> GetQuorumStatusResponse.newBuilder()
                        .addDiskProblems(DiskProblem.newBuilder()
                                .setNode("node-1")
                                .setKind(DiskProblem.Kind.CORRUPTION)
                                .setMessage("CURRENT is corrupted"))
                        .build());
        Cli.Result known = cli.run("quorum", "scrub");

        assertThat(unknown.exitCode()).isEqualTo(9);
        assertThat(unknown.err()).contains("stopped or restarted during the scrub");
        assertThat(known.exitCode()).isEqualTo(1);
        assertThat(known.err()).contains("CURRENT is corrupted");
    }

    @Test
    void unknownMember_isRefusedBeforeAnyScrub() {
        Cli.Result result = cli.run("quorum", "scrub", "node-1", "node-9");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("node-9 is not a member");
        assertThat(registry.requests("StartScrub")).isEmpty();
    }

    private void ends(Scrub.Builder scrub) {
        registry.on(
                "GetScrub",
                request -> GetScrubResponse.newBuilder().setScrub(scrub).build());
    }

    private static Scrub.Builder scrub(State state) {
        return Scrub.newBuilder().setNode("node-1").setId(7).setState(state);
    }
}
