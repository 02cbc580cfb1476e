package io.meshkit.server;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.SharedQuorum;
import io.meshkit.server.process.TestQuorum;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The contract, kept by a quorum of three nodes. */
class QuorumRegistryTest extends RegistryContract {
    @TempDir
    static Path directory;

    private static ClientContext context;

    @BeforeAll
    static void start(@SharedQuorum(nodes = 3) TestQuorum quorum) throws Exception {
        context = new ClientContext(
                "contract",
                quorum.files().clusterId().toString(),
                quorum.files().members().stream()
                        .map(member -> new Endpoint(member.node(), "127.0.0.1", member.https(), member.grpc()))
                        .toList(),
                Files.writeString(directory.resolve("ca.pem"), quorum.files().clientCaPem()),
                null,
                null,
                Files.writeString(directory.resolve("admin.token"), QuorumFiles.ADMIN_TOKEN));
    }

    @Override
    ClientContext context() {
        return context;
    }
}
