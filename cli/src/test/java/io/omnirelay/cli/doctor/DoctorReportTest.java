package io.omnirelay.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.transport.internal.formats.JsonWriter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class DoctorReportTest {
    private static final List<Finding> FINDINGS = List.of(
            DoctorCheck.LAG.ok("node-1", "up to date"),
            DoctorCheck.LAG.ok("node-2", "up to date"),
            DoctorCheck.UDP.unknown("node-2", "it does not answer by TCP either"),
            DoctorCheck.MEMORY
                    .warning(
                            "this machine",
                            "only 100 MiB\u001b[2J of 2.0 GiB available, which is little for what runs",
                            "add memory")
                    .withCommand(
                            "a command that is longer than a line and must stay on one, so that it can be copied as it is"));

    private static String printed(List<Finding> findings) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DoctorReport.print(findings, new PrintStream(bytes, true, StandardCharsets.UTF_8));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void whatIsWrong_isFirst_andSaysWhyAndWhatHelps() {
        assertThat(printed(FINDINGS)).isEqualTo("""
            NEEDS ATTENTION (1)
              this machine, memory: only 100 MiB\\u001b[2J of 2.0 GiB available, which is
                little for what runs
                A node that runs out of memory exits, or is killed by the system.
                Help: add memory:
                  a command that is longer than a line and must stay on one, so that it can be copied as it is

            NOT CHECKED (1)
              node-2, udp: it does not answer by TCP either

            OK (2)
              node-1, node-2, lag: up to date
            """);
    }

    @Test
    void whatIsSaid_isPlainAscii_forEveryTerminal() {
        for (DoctorCheck check : DoctorCheck.values()) {
            assertThat(check.rationale()).matches("[ -~]+");
        }
    }

    @Test
    void json_hasEveryMember() {
        assertThat(JsonWriter.indented(DoctorReport.toJson(List.of(FINDINGS.get(0)))))
                .isEqualTo("""
            [
              {"check": "lag", "subject": "node-1", "result": "well", "found": "up to date", "why": "%s", "help": "", "command": ""}
            ]""".formatted(DoctorCheck.LAG.rationale()));
        assertThat(JsonWriter.indented(DoctorReport.toJson(List.of()))).isEqualTo("[]");
    }
}
