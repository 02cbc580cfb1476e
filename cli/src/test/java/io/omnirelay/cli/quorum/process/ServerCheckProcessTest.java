package io.omnirelay.cli.quorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.CheckSettingsResponse;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.doctor.ServerCheckFindings;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The findings that the server's output leads to. */
class ServerCheckProcessTest {
    private static List<Finding> findings(CheckSettingsResponse.Builder check) {
        return ServerCheckFindings.of("node-1", Path.of("server.yaml"), check.build());
    }

    @ParameterizedTest
    @CsvSource({
        "tls.raft:,2,TLS WARNING",
        "replication:,2,TLS WARNING",
        "note: skipped: tls.client:,0,TLS UNKNOWN",
        "note: tls.client:,0,TLS WELL",
        "note: listen.grpc-port:,0,TLS WELL",
        "note: members:,0,TLS WELL",
        "warning: members:,0,TLS WELL ADDRESSES WARNING",
        "members:,2,TLS UNKNOWN ADDRESSES WARNING",
        "listen.host:,2,TLS UNKNOWN",
        "at Main.main:,1,TLS UNKNOWN"
    })
    void findings_dependOnSeverityAndSettingOnly(String prefix, int exitCode, String expected) {
        var check = ServerCheckProcess.parse(exitCode, "Heading\n  " + prefix + " any wording\n");

        assertThat(findings(check.putSettings("node.id", "node-1")).stream()
                        .map(finding ->
                                finding.check().name() + " " + finding.result().name())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void parse_failure_keepsEveryProblem_andTheOutputOfACrash() {
        assertThat(ServerCheckProcess.parse(2, "Picked up options\nHeading\n  a: b\r\n  c: d\n")
                        .getProblemsList())
                .containsExactly("a: b", "c: d");
        assertThat(ServerCheckProcess.parse(1, "Out of memory\n").getProblemsList())
                .containsExactly("the server exited with code 1: Out of memory");
    }
}
