package io.omnirelay.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateDirectoryTest {
    @Test
    void home_isHonoured_unlessTheStateDirectoryIsSet(@TempDir Path home) throws Exception {
        Path state = Files.createDirectory(home.resolve(".omnirelay"));
        Path other = home.resolve("other");

        assertThat(StateDirectory.of(Map.of("HOME", home.toString())).path()).isEqualTo(state);
        assertThat(StateDirectory.of(Map.of("HOME", home.toString(), "OMNIRELAY_STATE_DIR", other.toString()))
                        .path())
                .isEqualTo(other);
    }
}
