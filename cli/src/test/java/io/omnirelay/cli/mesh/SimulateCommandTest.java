package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.CommandFixture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulateCommandTest extends CommandFixture {
    @ParameterizedTest
    @CsvSource({
        "a=heavy,ID[=WEIGHT][@REGION[/ZONE]]",
        "=2,ID[=WEIGHT][@REGION[/ZONE]]",
        "a=1.2.3,a number as the weight"
    })
    void invalidSimNode_isRefusedWithItsValueAndTheExpectedForm(String node, String expectedForm) {
        Cli.Result refused = cli.run("mesh", "shards", "simulate", "--namespace=orders", "--sim-node", node);

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("--sim-node: '" + node + "' is not valid", "hint: Specify " + expectedForm);
        assertThat(registry.server().calls()).isEmpty();
    }
}
