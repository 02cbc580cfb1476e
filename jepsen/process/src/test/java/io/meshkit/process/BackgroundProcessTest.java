package io.meshkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class BackgroundProcessTest {
    @TempDir
    Path directory;

    private BackgroundProcess process;

    private void start(String script) throws Exception {
        process = BackgroundProcess.start(new BackgroundProcess.Spec(
                List.of("sh", "-c", script), directory, directory.resolve("console"), Map.of("WORD", "said")));
    }

    @AfterEach
    void end() {
        process.beginKill();
    }

    @Test
    void pausedAndResumed_thenKilled() throws Exception {
        start("exec sleep 600");
        assertThat(process.pause()).isTrue();
        assertThat(process.isPaused()).isTrue();
        process.resume();
        Await.until(() -> !process.isPaused());
        assertThat(process.kill()).isTrue();
        assertThat(process.kill()).as("it has ended").isFalse();
    }

    @Test
    void stop_killsAProcessThatIgnoresIt() throws Exception {
        start("exec sleep 600");
        assertThat(process.stop(Duration.ofSeconds(50))).isTrue();

        start("trap '' TERM; echo deaf; while :; do sleep 1; done");
        Await.until(() -> process.lastLines(1).equals("deaf"));
        assertThat(process.stop(Duration.ofMillis(50))).isFalse();
        assertThat(process.isAlive()).isFalse();
    }

    @Test
    void end_leavesItsCodeAndItsLastLines() throws Exception {
        start("echo one; echo two; echo $WORD; exit 3");
        assertThat(process.awaitExit(Duration.ofSeconds(50))).isTrue();
        assertThat(process.exitCode()).isEqualTo(3);
        assertThat(process.lastLines(2)).isEqualTo("two\nsaid");
        assertThat(process.stop(Duration.ofSeconds(1))).isFalse();
    }
}
