package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.FinalizeUpgradeRequest;
import io.meshkit.v1.FinalizeUpgradeResponse;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code omnirelay quorum upgrade finalize} of a quorum that can go from level 1 to 2. */
class UpgradeCommandTest {
    @TempDir
    Path directory;

    private final List<MutationOptions> asked = new ArrayList<>();
    private FakeRegistry registry;

    @BeforeEach
    void quorum() throws Exception {
        registry = new FakeRegistry(directory);
        registry.on("FinalizeUpgrade", request -> {
            asked.add(((FinalizeUpgradeRequest) request).getOptions());
            return FinalizeUpgradeResponse.newBuilder()
                    .setFormerFeatureLevel(1)
                    .setFeatureLevel(2)
                    .build();
        });
    }

    @AfterEach
    void close() throws InterruptedException {
        registry.close();
    }

    private Cli.Result finish(String... options) {
        return new Cli(directory)
                .with("OMNIRELAY_CONTEXT", registry.context().toString())
                .run(Stream.concat(Stream.of("quorum", "upgrade", "finalize"), Stream.of(options))
                        .toArray(String[]::new));
    }

    @Test
    void unconfirmed_changesNothing() {
        Cli.Result refused = finish();
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("--yes").contains("--dry-run");
        assertThat(asked).isEmpty();
    }

    @Test
    void confirmed_raisesTheLevelWithItsReason_andADryRunOnlyAsks() {
        assertThat(finish("--dry-run").out())
                .isEqualTo("every member is ready for feature level 2, the quorum is at 1\n");
        assertThat(finish("--yes", "--reason", "all on 0.2").out()).isEqualTo("feature level 2 instead of 1\n");
        assertThat(asked).extracting(MutationOptions::getDryRun).containsExactly(true, false);
        assertThat(asked.getLast().getReason()).isEqualTo("all on 0.2");
    }
}
