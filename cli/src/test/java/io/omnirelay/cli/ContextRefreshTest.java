package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.NodeAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContextRefreshTest {
    @Test
    void slowMembers_areAskedAgainWithTheCallThatNeedsNoRights(@TempDir Path directory) throws Exception {
        try (FakeRegistry registry = new FakeRegistry(directory)) {
            registry.on("ListRegions", request -> {
                if (Context.current().getDeadline().timeRemaining(TimeUnit.MILLISECONDS) <= 3_000) {
                    throw RegistryException.of(ErrorCode.DEADLINE_EXCEEDED, "the node needs more time", "");
                }
                return ListRegionsResponse.newBuilder()
                        .addMembers(NodeAddress.newBuilder()
                                .setNode("node-4")
                                .setHost("127.0.0.1")
                                .setHttpsPort(1)
                                .setGrpcPort(2))
                        .build();
            });

            String output = new Cli(directory)
                    .ok("context", "refresh", "--context", "" + directory, "--force", "--timeout", "60s");

            assertThat(output).contains("now names node-4");
            assertThat(registry.requests("ListQuorumMembers")).isEmpty();
        }
    }
}
