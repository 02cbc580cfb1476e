package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** These probes call every read and watch RPC, so a new RPC with a required field can make them fail. */
class ReadProbesTest extends GrantedCredentials {
    @Test
    void healthyNode_acceptsEveryRequestOfTheProbes() throws Exception {
        Path probes = Files.writeString(
                state.resolve("probes.yaml"), "probes: [{kind: reads, timeout: 2m}, {kind: streams, timeout: 2m}]");

        assertThat(admin.run("probe", "run", "--once", "--output", "wide", "--config", probes.toString())
                        .out())
                .contains("RPCs answer", "streams open");
    }
}
