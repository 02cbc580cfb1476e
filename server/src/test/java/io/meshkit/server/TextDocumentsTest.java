package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.client.LiveConfig;
import io.meshkit.client.MeshKitClient;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.SharedQuorum;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.MutationOptions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Text documents on a real node, through the SDK and REST. */
class TextDocumentsTest {
    private static final MutationOptions NONE = MutationOptions.getDefaultInstance();

    private static TestQuorum quorum;
    private static MeshKitClient client;

    record Settings(int port) {}

    @BeforeAll
    static void start(@SharedQuorum(nodes = 3) TestQuorum shared) {
        quorum = shared;
        client = quorum.clientBuilder(QuorumFiles.ADMIN_TOKEN).build();
    }

    @AfterAll
    static void stop() {
        client.close();
    }

    private static long put(String name, String yaml) {
        ConfigText text = ConfigText.newBuilder()
                .setFormat(ConfigFormat.CONFIG_FORMAT_YAML)
                .setContent(yaml)
                .build();
        return client.config().put(name, text, NONE).getResult().getRevision();
    }

    @Test
    void watch_followsTheDocument_andKeepsTheLastGoodValue() throws Exception {
        String name = "text-documents-live";
        assertThatThrownBy(() -> client.config().watch(name, Settings.class)).hasMessageContaining("does not exist");
        put(name, "port: x");
        assertThatThrownBy(() -> client.config().watch(name, Settings.class)).hasMessageContaining("port: x");
        long first = put(name, "port: 1");
        List<Settings> changes = new CopyOnWriteArrayList<>();
        try (LiveConfig<Settings> live =
                client.config().watch(name, Settings.class).onChange(changes::add)) {
            assertThat(live.get()).isEqualTo(new Settings(1));

            put(name, "port: two");
            Await.until("the broken version is reported", () -> live.problem().isPresent());
            assertThat(live.get()).isEqualTo(new Settings(1));
            assertThat(live.revision()).isEqualTo(first);

            put(name, "port: 1 # the same");
            put(name, "port: 2");
            Await.until("the listener is called", () -> !changes.isEmpty());
            assertThat(changes).containsExactly(new Settings(2));
            assertThat(live.problem()).isEmpty();

            client.config().delete(name, NONE);
            Await.until("the deletion is reported", () -> live.problem().isPresent());
            assertThat(live.get()).isEqualTo(new Settings(2));
        }
    }

    @Test
    void largestText_comesBack_alsoAsAnEarlierVersion() {
        String name = "text-documents-large";
        String yaml = "# Grüße, 東京\r\n".repeat((512 << 10) / 19);
        long first = put(name, yaml);
        put(name, yaml.replace('G', 'g'));

        assertThat(client.config().version(name, first).getText().getContent()).isEqualTo(yaml);
        assertThat(client.config().history(name)).hasSize(2);
    }

    @Test
    void malformedText_isRefusedByTheNode_alsoInATransaction() throws Exception {
        String put = "\"text\": {\"format\": \"CONFIG_FORMAT_JSON\", \"content\": \"{\\n,\"}";
        try (Rest rest = new Rest(quorum, "node-1")) {
            var alone =
                    rest.call(QuorumFiles.ADMIN_TOKEN, "PUT", "/meshkit/config/text-documents-bad", "{" + put + "}");
            var within = rest.call(
                    QuorumFiles.ADMIN_TOKEN,
                    "POST",
                    "/meshkit/transactions",
                    "{\"operations\": [{\"putConfig\": {\"name\": \"text-documents-bad\", " + put + "}}]}");

            assertThat(List.of(alone, within)).allSatisfy(response -> {
                assertThat(response.statusCode()).isEqualTo(400);
                assertThat(response.body()).contains("format json: line 2");
            });
        }
    }
}
