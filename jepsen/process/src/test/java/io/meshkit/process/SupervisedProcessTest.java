package io.meshkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SupervisedProcessTest {
    private static final Duration LIMIT = Duration.ofSeconds(50);

    @TempDir
    Path directory;

    private SupervisedProcess node;

    private void start(String script) throws Exception {
        node = Scripts.node(directory, "a", script);
        node.start();
    }

    @AfterEach
    void end() {
        node.beginKill();
    }

    @Test
    void start_runsOneProcessAtATime_andNoneOnceRetired() throws Exception {
        start("exec sleep 600");
        OptionalLong first = node.pid();
        node.start();
        assertThat(node.pid()).isPresent().isEqualTo(first);

        assertThat(node.kill()).isTrue();
        assertThat(node.pid()).isEmpty();
        node.start();
        assertThat(node.pid()).isPresent().isNotEqualTo(first);

        assertThat(node.stop(LIMIT)).isTrue();
        assertThat(node.unexpectedExits()).isEmpty();
        node.disableRestarts();
        node.start();
        assertThat(node.isRunning()).isFalse();
    }

    @Test
    void unwantedEnd_isRecorded_evenIfAKillOrARestartFollows() throws Exception {
        start("echo out of memory; exit 3");
        assertThat(node.awaitExit(LIMIT)).isTrue();
        assertThat(node.exitCode()).isEqualTo(3);
        assertThat(node.kill()).isFalse();

        node.start();
        node.expectExit();
        assertThat(node.awaitExit(LIMIT)).isTrue();

        assertThat(node.unexpectedExits()).containsExactly("a exited unexpectedly with exit code 3: out of memory");
    }

    @Test
    void finishStop_killsAProcessThatIgnoresTheSignal() throws Exception {
        start("trap '' TERM; echo deaf; exec sleep 600");
        Await.until(() -> node.lastLines(1).equals("deaf"));

        node.beginStop();

        assertThat(node.finishStop(Duration.ofMillis(10))).isFalse();
        assertThat(node.isRunning()).isFalse();
        assertThat(node.unexpectedExits()).isEmpty();
    }
}
