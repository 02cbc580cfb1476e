package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.process.NotifyListener;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.ServerProcess;
import io.meshkit.server.process.TestQuorum;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node as systemd starts it. */
class ServiceManagerIT {
    private static final long LIMIT_SECONDS = 120;
    private static final int JAVA_STATUS_OF_SIGTERM = 143;

    @TempDir
    Path directory;

    @Test
    void node_onADiskOfItsOwn_saysThatItServes_thatItLives_andThatItStops() throws Throwable {
        Path disk =
                Files.createDirectories(directory.resolve("disk/lost+found")).getParent();
        Files.createFile(disk.resolve(".mounted"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), disk);
        Path config =
                QuorumFiles.create(directory, 1, Map.of()).members().getFirst().config();
        Path socket = directory.resolve("notify");
        try (NotifyListener manager = new NotifyListener(socket, LIMIT_SECONDS);
                ServerProcess node = ServerProcess.start(
                        Map.of(
                                "OMNIRELAY_NODE_DATA_DIR", link.toString(),
                                "NOTIFY_SOCKET", socket.toString(),
                                "WATCHDOG_USEC", "2000000"),
                        config)) {
            String first = manager.next();
            while (first.startsWith("STATUS=starting: ")) {
                first = manager.next();
            }
            assertThat(first).isEqualTo("READY=1\nSTATUS=serving clients");
            assertThat(manager.next()).isEqualTo("WATCHDOG=1");
            assertThat(manager.next()).isEqualTo("WATCHDOG=1");

            assertThat(node.terminate()).isEqualTo(JAVA_STATUS_OF_SIGTERM);
            String last = manager.next();
            while (last.equals("WATCHDOG=1")) {
                last = manager.next();
            }
            assertThat(last).startsWith("STOPPING=1");
            assertThat(disk).isDirectoryContaining("glob:**/db");
        }
    }

    @Test
    void memberThatWaitsForItsData_doesNotHoldUpTheBoot() throws Throwable {
        Path socket = directory.resolve("notify");
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 2, Map.of());
                NotifyListener manager = new NotifyListener(socket, LIMIT_SECONDS)) {
            quorum.stop("node-2");

            quorum.startProcess(
                    Map.of(
                            "OMNIRELAY_NODE_DATA_DIR",
                            directory.resolve("empty").toString(),
                            // Otherwise only node-1 knows of the loss, and a slow start does not wait for its answer.
                            "OMNIRELAY_NODE_INITIAL_STATE",
                            "existing",
                            "NOTIFY_SOCKET",
                            socket.toString(),
                            "WATCHDOG_USEC",
                            "2000000"),
                    "node-2");

            String first = manager.next();
            while (first.startsWith("STATUS=starting: ")) {
                first = manager.next();
            }
            assertThat(List.of(first, manager.next()))
                    .allSatisfy(state -> assertThat(state)
                            .startsWith("READY=1\nSTATUS=waiting to rejoin")
                            .endsWith("WATCHDOG=1"));
        }
    }
}
