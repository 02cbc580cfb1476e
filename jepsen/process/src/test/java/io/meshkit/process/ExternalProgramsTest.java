package io.meshkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ExternalProgramsTest {
    @Test
    void run_passesTheInput_andCollectsBothStreams() throws Exception {
        assertThat(ExternalPrograms.run(List.of("sh", "-c", "cat; echo second >&2"), "f\u00fcrst\n"))
                .isEqualTo("f\u00fcrst\nsecond\n");
    }

    @Test
    void run_failure_namesTheCommandAndItsOutput() {
        assertThatIOException()
                .isThrownBy(() -> ExternalPrograms.run("sh", "-c", "echo broken; exit 3"))
                .withMessage("sh -c echo broken; exit 3 failed with exit code 3: broken");
    }

    @Test
    void attempt_absentProgram_isAnOutcome() throws Exception {
        ExternalPrograms.Outcome outcome = ExternalPrograms.tryRun(List.of("/no/such/program"), "");

        assertThat(outcome.exitCode()).isEqualTo(-1);
        assertThat(outcome.output()).contains("/no/such/program");
    }

    @Test
    void attempt_hangingProgram_isStopped() throws Exception {
        ExternalPrograms.Outcome outcome =
                ExternalPrograms.tryRun(new ProcessBuilder("sleep", "601"), "", Duration.ofSeconds(0));

        assertThat(outcome).isEqualTo(new ExternalPrograms.Outcome(-1, "did not end within 0 s\n"));
        assertThat(ProcessHandle.current().children())
                .noneMatch(child -> child.info().commandLine().orElse("").endsWith("sleep 601"));
    }
}
