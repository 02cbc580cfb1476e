package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The README's steps on three processes of the distribution, with the command line and the SDK, across a crash. */
@Tag("core")
@Timeout(600)
class EndToEndIT {
    @TempDir
    Path directory;

    private Cli cli;

    @BeforeEach
    void up() {
        cli = new Cli(directory);
        cli.ok("quorum", "up", "--base-port", Integer.toString(TestPorts.base(3)), "--wait", "180");
    }

    @AfterEach
    void down() {
        cli.ok("quorum", "down");
    }

    @Test
    void leaderIsKilled_nothingAcknowledgedIsLost_andWritesGoOn() throws Exception {
        Path quorum = directory.resolve("quorum");
        assertThat(cli.ok("mesh", "import", "../samples/lakehouse-mesh.yaml")).startsWith("1204 created");

        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(quorum))) {
            register(client, "before");
            String leader = client.quorum().status().getLeader();
            long pid = Long.parseLong(
                    Files.readString(quorum.resolve(leader).resolve("pid")).strip());
            ProcessHandle process = ProcessHandle.of(pid).orElseThrow();
            assertThat(process.destroyForcibly()).isTrue();
            process.onExit().join();

            register(client, "after");
            ListPeersRequest survivors =
                    ListPeersRequest.newBuilder().setRole("survivor").build();
            assertThat(client.peers().list(survivors).map(Peer::getId)).containsExactly("after", "before");
        }

        assertThat(cli.ok("mesh", "peers", "list", "--role", "survivor")).contains("before", "after");
        assertThat(cli.ok("mesh", "import", "../samples/lakehouse-mesh.yaml")).contains("1204 unchanged");
    }

    private static void register(MeshKitClient client, String id) {
        Peer peer = Peer.newBuilder().setId(id).setRole("survivor").build();
        client.call(
                PeerServiceGrpc.getRegisterPeerMethod(),
                RegisterPeerRequest.newBuilder().setPeer(peer).build());
    }
}
