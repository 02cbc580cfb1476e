package io.meshkit.server.quorum.disk;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.process.NotifyListener;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.v1.DiskProblem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The syncs of a real leader hang. Needs gcc. Jepsen's fault {@code disk-hang} measures how quickly writes resume. */
@Tag("nightly")
@Timeout(300)
class HungDiskIT {
    private static final String HUNG = "node-1";
    private static final String LIBRARY = """
            #define _GNU_SOURCE
            #include <dlfcn.h>
            #include <stdlib.h>
            #include <unistd.h>
            #define HANG(name) int name(int fd) { \\
                while (access(getenv("HANG_WHILE"), F_OK) == 0) usleep(50000); \\
                return ((int (*)(int)) dlsym(RTLD_NEXT, #name))(fd); }
            HANG(fsync)
            HANG(fdatasync)
            """;

    @TempDir
    Path directory;

    @Test
    void idleLeader_handsOver_isReported_andLeadsAgainAfterItsDiskHasRecovered() throws Throwable {
        Path hang = directory.resolve("hang");
        Path socket = directory.resolve("notify");
        try (NotifyListener systemd = new NotifyListener(socket, 120);
                TestQuorum quorum = TestQuorum.inJvm(directory, 3, Map.of());
                Rest hung = new Rest(quorum, HUNG);
                Rest healthy = new Rest(quorum, "node-2")) {
            quorum.stop(HUNG);
            quorum.startProcess(
                    Map.of("LD_PRELOAD", compile(), "HANG_WHILE", hang.toString(), "NOTIFY_SOCKET", socket.toString()),
                    HUNG);
            awaitNotification(systemd, "READY=1");
            quorum.awaitReady(HUNG);
            quorum.makeLeader(HUNG);

            Files.createFile(hang);

            assertThat(awaitNotification(systemd, "STATUS=stuck")).contains("the disk of node-1");
            Await.every(50).until(() -> !problems(quorum).isEmpty());
            assertThat(problems(quorum)).extracting(DiskProblem::getNode).containsExactly(HUNG);
            assertThat(hung.call("", "GET", "/readyz", "").body()).contains("is stalled");
            assertThat(quorum.leader()).isNotEqualTo(HUNG);
            assertThat(write(healthy, "during")).isBetween(200, 201);

            Files.delete(hang);

            awaitNotification(systemd, "STATUS=serving clients");
            quorum.makeLeader(HUNG);
            assertThat(write(hung, "after")).isBetween(200, 201);
            Await.every(50).until(() -> problems(quorum).isEmpty());
        }
    }

    private String compile() throws Exception {
        Path source = Files.writeString(directory.resolve("hang.c"), LIBRARY);
        String library = directory.resolve("hang.so").toString();
        Process gcc = new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library, source.toString(), "-ldl").start();
        assertThat(gcc.waitFor()).as("the exit code of gcc").isZero();
        return library;
    }

    private static String awaitNotification(NotifyListener systemd, String prefix) throws Throwable {
        String message = systemd.next();
        while (!message.startsWith(prefix)) {
            message = systemd.next();
        }
        return message;
    }

    private static List<DiskProblem> problems(TestQuorum quorum) {
        return quorum.status("node-2").orElseThrow().getDiskProblemsList();
    }

    private static int write(Rest node, String name) throws Exception {
        return node.call(ADMIN_TOKEN, "PATCH", "/meshkit/config/" + name, "{\"v\":1}")
                .statusCode();
    }
}
