package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.server.EmbeddedNode;
import io.meshkit.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with the settings that {@code quorum init} wrote, which nobody has edited. */
class LostDataTest {
    @TempDir
    Path directory;

    private Path config;

    @BeforeEach
    void init() {
        Path quorum = directory.resolve("quorum");
        new Cli(directory)
                .ok(
                        "quorum",
                        "init",
                        "--data",
                        "" + quorum,
                        "--host",
                        "127.0.0.1",
                        "--base-port",
                        "" + TestPorts.base(1));
        config = quorum.resolve("node-1/server.yaml");
    }

    @Test
    void nodeThatHasRun_doesNotStartEmpty() throws Exception {
        try (EmbeddedNode node = new EmbeddedNode(config)) {
            Await.until(node::isReady);
        }
        Files.move(config.resolveSibling("data"), directory.resolve("lost"));

        assertThatThrownBy(() -> new EmbeddedNode(config).close()).hasMessageContaining("is empty");
    }

    @Test
    void filesThatAreUnpackedAgainLater_doNotStartEmpty() throws Exception {
        String settings = Files.readString(config);
        Files.writeString(config, settings.replaceFirst("new-until: \"\\d{4}", "new-until: \"2020"));

        assertThatThrownBy(() -> new EmbeddedNode(config).close()).hasMessageContaining("is empty");
    }
}
