package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.EmbeddedNode;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An import with a credential that is limited to one namespace. */
@Timeout(180)
@Slow
class TeamImportTest {
    @Test
    void import_sendsBatches_andSkipsWhatWasDeletedSince(@TempDir Path directory) throws Exception {
        Path quorum = directory.resolve("quorum");
        Cli admin = new Cli(directory).with("OMNIRELAY_CONTEXT", quorum.toString());
        Cli team = new Cli(directory)
                .with("OMNIRELAY_CONTEXT", directory.resolve("team").toString());
        String shards = IntStream.range(0, 40)
                .mapToObj(i -> "  - {namespace: ns, shardId: s-" + i + "}\n")
                .collect(Collectors.joining());
        String file = Files.writeString(
                        directory.resolve("mesh.yaml"), "apiVersion: meshkit.io/v1\nkind: Mesh\nshards:\n" + shards)
                .toString();
        admin.ok("quorum", "init", "--data=" + quorum, "--host=127.0.0.1", "--base-port=" + TestPorts.base(1));
        try (EmbeddedNode node =
                new EmbeddedNode(quorum.resolve("node-1/server.yaml"), List.of(), NodeClock.system())) {
            Await.until(node::isReady);
            admin.ok(
                    "mesh",
                    "access",
                    "grant",
                    "team",
                    "--as=operator",
                    "--namespace=ns",
                    "--context-out=" + directory.resolve("team"));

            team.ok("mesh", "import", file, "--import-id=i");
            assertThat(admin.run("mesh", "audit", "list", "--rpc=Transact").out())
                    .contains("shard ns/s-0 +31");
            admin.ok("mesh", "shards", "delete", "ns", "s-1", "--yes");
            admin.ok("mesh", "shards", "delete", "ns", "s-39", "--yes");

            assertThat(team.run("mesh", "import", file, "--import-id=i").out())
                    .startsWith("0 created, 0 changed, 38 unchanged, 2 skipped, 0 failed");
        }
    }
}
