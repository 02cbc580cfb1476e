package io.meshkit.server;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static io.meshkit.server.process.QuorumFiles.READER_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node takes changes of its configuration file while it serves. */
class ReloadIT {
    private static final String CONTROL = "/omnirelay/control/reloads";

    @TempDir
    private Path directory;

    private static void awaitHistory(Rest rest, String text) throws Exception {
        await(rest, CONTROL, text);
    }

    private static void await(Rest rest, String path, String text) throws Exception {
        Await.every(50).until(() -> rest.call(ADMIN_TOKEN, "GET", path, "").body(), body -> body.contains(text));
    }

    @Test
    void node_takesWhatItCan_refusesTheRest_andAlwaysStartsAgain() throws Exception {
        try (TestQuorum quorum = TestQuorum.ofProcesses(directory, 1, Map.of());
                Rest rest = new Rest(quorum, "node-1")) {
            Path file = quorum.member("node-1").config();
            String text = Files.readString(file);

            // By itself, and in all transports at once.
            Files.writeString(file, text + "watch: {watchers-max: 3}\nraft: {entry-commands-max: 9}\n");
            awaitHistory(rest, "watch.watchers-max");
            assertThat(rest.call(READER_TOKEN, "GET", "/meshkit/capacity", "").body())
                    .contains("\"watchesMax\":3");
            assertThat(rest.call(READER_TOKEN, "GET", CONTROL, "").body())
                    .contains("\"outcome\":\"applied\"")
                    .contains("\"setting\":\"raft.entry-commands-max\",\"from\":\"256\",\"to\":\"9\"");

            await(rest, "/meshkit/audit?verb=NoteReload", "node-1, file change: watch.watchers-max '10000' to '3'");

            // Asked for, by who may.
            Files.writeString(file, text + "limits: {leader-wait-ms: never}\n");
            assertThat(rest.call(READER_TOKEN, "POST", CONTROL, "{}").statusCode())
                    .isEqualTo(403);
            HttpResponse<String> refused = rest.call(ADMIN_TOKEN, "POST", CONTROL, "{}");
            assertThat(refused.statusCode()).as(refused.body()).isEqualTo(412);
            assertThat(refused.body()).contains("limits.leader-wait-ms: 'never' is not a whole number of ms");
            assertThat(rest.call(READER_TOKEN, "GET", "/meshkit/capacity", "").body())
                    .contains("\"watchesMax\":3");

            Files.writeString(file, text + "log: {level: debug}\n");
            HttpResponse<String> applied = rest.call(ADMIN_TOKEN, "POST", CONTROL, "");
            assertThat(applied.statusCode()).as(applied.body()).isEqualTo(200);
            assertThat(applied.body()).contains("\"setting\":\"log.level\",\"from\":\"info\",\"to\":\"debug\"");
            assertThat(rest.call(ADMIN_TOKEN, "GET", "/metrics", "").body())
                    .contains("omnirelay_config_reloads_total{result=\"failed\"} 1")
                    .contains("omnirelay_config_waiting_settings 0")
                    .contains("omnirelay_config_valid 1")
                    .contains("meshkit_start_step_seconds{step=\"client ports\"}");

            // Nothing of a reload is on the disk: whenever the process is killed, the next start reads the file.
            Files.writeString(file, text + "watch: {watchers-max: 4}\n");
            quorum.kill("node-1");
            quorum.startProcess("node-1");
            quorum.awaitReady("node-1");
            assertThat(rest.call(READER_TOKEN, "GET", "/meshkit/capacity", "").body())
                    .contains("\"watchesMax\":4");
        }
    }
}
