package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.CommandFixture;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WildcardHostTest extends CommandFixture {
    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "0", "::", "[::]", "::ffff:0.0.0.0"})
    void wildcard_isRefusedAsAMembersHost(String host) {
        int port = ClientContext.load(registry.server().context())
                .endpoints()
                .getFirst()
                .grpcPort();
        for (String command : List.of(
                "quorum init --host=",
                "quorum init --host=127.0.0.1 --shared-host=",
                "quorum members add node-4 --host=",
                "quorum members replace node-1 node-4 --yes --host=",
                "quorum join node-4 --server=127.0.0.1:" + port + " --host=",
                "mesh bootstrap issue-token --member=node-4 --host=")) {
            Cli.Result refused = cli.run((command + host).split(" "));

            assertThat(refused.exitCode()).as(command).isEqualTo(2);
            assertThat(refused.err()).as(command).contains("'" + host + "' is a wildcard address");
        }
        assertThat(registry.server().calls()).isEmpty();
    }
}
