package io.omnirelay.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerCheckFindingsTest {
    @ParameterizedTest
    @CsvSource({
        "tls.raft:,2,WARNING",
        "note: skipped: tls.client:,0,UNKNOWN",
        "note: tls.client:,0,WELL",
        "note: listen.grpc-port:,0,WELL",
        "listen.host:,2,UNKNOWN"
    })
    void tlsResult_dependsOnSeverityAndSettingOnly(String prefix, int exitCode, Finding.Result expected) {
        assertThat(ServerCheckFindings.parse("node-1", "Heading\n  " + prefix + " any wording\n", exitCode))
                .extracting(Finding::result)
                .containsExactly(expected);
    }
}
