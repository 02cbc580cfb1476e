package io.meshkit.server.node.reload;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.ConfigSources;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.runtime.config.ResolvedSettings.Difference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloaderTest {
    @TempDir
    private Path directory;

    private Instant now = Instant.now();
    private Path file;
    private Path environment;
    private String text;
    private ReloadableConfig live;
    private Supplier<Long> slowMs;
    private Reloader reloader;

    @BeforeEach
    void start() throws Exception {
        file = QuorumFiles.create(directory, 1, Map.of()).members().getFirst().config();
        text = Files.readString(file);
        environment = Files.writeString(directory.resolve("registry.env"), "# nothing yet\n");
        begin(file);
    }

    private void begin(Path config) throws Exception {
        ConfigSources sources = new ConfigSources(config, environment, Map.of(), List.of());
        ValidatedConfig loaded = ValidatedConfig.from(sources, Instant.now());
        live = new ReloadableConfig(loaded.config());
        slowMs = live.value("slow requests", now -> now.get(LimitsSettings.SLOW_REQUEST_MS));
        reloader = new Reloader(sources, loaded.values(), live, () -> now);
        lookTwice();
        assertThat(reloader.history()).isEmpty();
    }

    private void lookTwice() {
        reloader.poll();
        reloader.poll();
    }

    private String with(String more) {
        return text + more + "\n";
    }

    @Test
    void rewrittenInPlace_isUsedAfterTwoLooks() throws Exception {
        Files.writeString(file, with("limits: {slow-request-ms: 7}"));
        reloader.poll();
        assertThat(slowMs.get()).isEqualTo(1_000);
        reloader.poll();
        assertThat(slowMs.get()).isEqualTo(7);
        assertThat(live.get().get(LimitsSettings.SLOW_REQUEST_MS)).isEqualTo(7);

        assertThat(reloader.history()).singleElement().satisfies(reload -> {
            assertThat(reload.outcome()).isEqualTo("applied");
            assertThat(reload.trigger()).isEqualTo("file change");
            assertThat(reload.changes()).containsExactly(new Difference("limits.slow-request-ms", "1000", "7", true));
        });
    }

    @Test
    void check_readsTheFilesAsTheyAreNow_andAppliesNothing() throws Exception {
        Files.writeString(environment, "OMNIRELAY_LIMITS_SLOW_REQUEST_MS=7\n");
        assertThat(reloader.check().getSettingsMap())
                .containsEntry("limits.slow-request-ms", "7")
                .doesNotContainValue("");
        assertThat(reloader.check().getProblemsList()).isEmpty();

        Files.delete(file.resolveSibling("tls/raft.key"));
        assertThat(reloader.check().getSettingsMap()).isNotEmpty();
        assertThat(reloader.check().getProblemsList()).anyMatch(problem -> problem.startsWith("tls.raft: "));

        Files.writeString(file, with("limits: {leader-wait-ms: never}"));
        assertThat(reloader.check().getSettingsMap()).isEmpty();
        assertThat(reloader.check().getProblemsList())
                .singleElement()
                .asString()
                .contains("'never'");

        assertThat(slowMs.get()).isEqualTo(1_000);
        assertThat(reloader.history()).isEmpty();
    }

    @Test
    void check_hidesSecrets() throws Exception {
        Files.writeString(
                file,
                with("authentication: {jwt: {issuer: 'https://127.0.0.1:1', client-id: cli, client-secret: sesame}}"));

        assertThat(reloader.check().getSettingsMap()).containsEntry("authentication.jwt.client-secret", "(hidden)");
        assertThat(reloader.check().toString()).doesNotContain("sesame");
    }

    @Test
    void stillBeingWritten_isNotTried() throws Exception {
        Files.writeString(file, text.substring(0, 40));
        reloader.poll();
        Files.writeString(file, with("limits: {slow-request-ms: 8}"));
        lookTwice();
        assertThat(slowMs.get()).isEqualTo(8);
        assertThat(reloader.history()).hasSize(1);
    }

    @Test
    void renamedIntoPlace_isUsed() throws Exception {
        Path next = Files.writeString(directory.resolve("next"), with("limits: {slow-request-ms: 9}"));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        lookTwice();
        assertThat(slowMs.get()).isEqualTo(9);
    }

    @Test
    void swappedLink_asKubernetesDoes_isUsed() throws Exception {
        Path volume = Files.createDirectory(file.resolveSibling("volume"));
        Path old = Files.createDirectory(volume.resolve("..1"));
        Path next = Files.createDirectory(volume.resolve("..2"));
        Files.writeString(old.resolve("server.yaml"), text);
        Files.writeString(next.resolve("server.yaml"), with("limits: {slow-request-ms: 10}"));
        Path data = Files.createSymbolicLink(volume.resolve("..data"), Path.of("..1"));
        begin(Files.createSymbolicLink(volume.resolve("server.yaml"), Path.of("..data/server.yaml")));

        Files.createSymbolicLink(volume.resolve("..tmp"), Path.of("..2"));
        Files.move(volume.resolve("..tmp"), data, StandardCopyOption.ATOMIC_MOVE);
        lookTwice();

        assertThat(slowMs.get()).isEqualTo(10);
    }

    @Test
    void environmentFile_overridesTheFile() throws Exception {
        Files.writeString(environment, "export OMNIRELAY_LIMITS_SLOW_REQUEST_MS=\"11\"\nHOME=/srv\n");
        lookTwice();
        assertThat(slowMs.get()).isEqualTo(11);

        Files.writeString(environment, "\n# why\nOMNIRELAY_LIMITS_SLOW_REQEST_MS=1\nno assignment\n");
        lookTwice();
        assertThat(slowMs.get()).isEqualTo(11);
        assertThat(reloader.history().getFirst().problems())
                .containsExactly(
                        "registry.env:4: expected KEY=VALUE",
                        "registry.env:3: OMNIRELAY_LIMITS_SLOW_REQEST_MS: no such setting;"
                                + " did you mean OMNIRELAY_LIMITS_SLOW_REQUEST_MS?");
    }

    @Test
    void badValue_isRefusedOnceWithItsLine_andRepaired() throws Exception {
        int line = (int) text.lines().count() + 1;
        Files.writeString(file, with("limits: {slow-request-ms: soon, leader-wait-ms: 5}"));
        lookTwice();
        lookTwice();

        assertThat(slowMs.get()).isEqualTo(1_000);
        assertThat(live.get().get(LimitsSettings.LEADER_WAIT_MS)).isEqualTo(3_000);
        assertThat(reloader.history()).singleElement().satisfies(reload -> {
            assertThat(reload.outcome()).isEqualTo("refused");
            assertThat(reload.problems())
                    .containsExactly(
                            "registry.yaml:" + line + ": limits.slow-request-ms: 'soon' is not a whole number of ms");
        });
        assertThat(metric("omnirelay_config_valid")).isEqualTo(0L);

        Files.writeString(file, text);
        lookTwice();
        assertThat(reloader.history().getFirst().outcome()).isEqualTo("unchanged");
        assertThat(metric("omnirelay_config_valid")).isEqualTo(1L);
    }

    private Object metric(String name) {
        MetricRegistry metrics = new MetricRegistry();
        reloader.register(metrics);
        Gauge<?> gauge = metrics.getGauges().get(name);
        return gauge.getValue();
    }

    @Test
    void partThatRefuses_hasAllOthersGoBack() throws Exception {
        live.register(
                "policy",
                now -> now.get(LimitsSettings.LEADER_WAIT_MS),
                ms -> {
                    throw new IllegalArgumentException("it does not fit");
                },
                () -> 3_000L);
        Files.writeString(file, with("limits: {slow-request-ms: 12, leader-wait-ms: 5}"));
        lookTwice();

        assertThat(slowMs.get()).isEqualTo(1_000);
        assertThat(live.get().get(LimitsSettings.SLOW_REQUEST_MS)).isEqualTo(1_000);
        assertThat(reloader.history().getFirst().problems()).containsExactly("policy: it does not fit");
    }

    @Test
    void settingThatCannotChange_waitsForARestart_andTheOthersDoNot() throws Exception {
        Files.writeString(file, with("limits: {slow-request-ms: 13, connections-max: 77}"));
        lookTwice();

        Difference waiting = new Difference("limits.connections-max", "10000", "77", false);
        assertThat(slowMs.get()).isEqualTo(13);
        assertThat(live.get().get(LimitsSettings.CONNECTIONS_MAX)).isEqualTo(10_000);
        assertThat(reloader.pendingRestart()).containsExactly(waiting);
        assertThat(reloader.history().getFirst().pendingRestart()).containsExactly(waiting);
        assertThat(metric("omnirelay_config_waiting_settings")).isEqualTo(1L);

        Files.writeString(file, with("limits: {slow-request-ms: 13}"));
        lookTwice();
        assertThat(reloader.pendingRestart()).isEmpty();
    }

    @Test
    void restartThatWouldFail_isRefusedNow() throws Exception {
        Files.writeString(file, text.replace("key: tls/server.key", "key: tls/none.key"));
        lookTwice();
        assertThat(reloader.history().getFirst().problems())
                .singleElement()
                .asString()
                .startsWith("tls.client: ")
                .endsWith("none.key: no such file or directory");
    }

    @Test
    void refused_isTriedAgainAfterAWhile_becauseOtherFilesMayHaveCome() throws Exception {
        Path key = file.resolveSibling("tls/next.key");
        Files.writeString(file, text.replace("key: tls/server.key", "key: tls/next.key"));
        lookTwice();
        assertThat(reloader.history().getFirst().outcome()).isEqualTo("refused");

        Files.copy(file.resolveSibling("tls/server.key"), key);
        lookTwice();
        assertThat(reloader.history()).hasSize(1);
        now = now.plusSeconds(60);
        lookTwice();
        assertThat(reloader.history().getFirst().outcome()).isEqualTo("waiting");
    }

    @Test
    void askedFor_isInTheHistoryEvenIfNothingHasChanged() {
        assertThat(reloader.reload("ada").outcome()).isEqualTo("unchanged");
        assertThat(reloader.history())
                .singleElement()
                .satisfies(reload -> assertThat(reload.trigger()).isEqualTo("ada"));
    }

    @Test
    void registryWithoutAFile_saysSo() {
        assertThat(Reloader.none(live, NodeClock.system()).reload("ada").problems())
                .containsExactly("this registry has no configuration file to reload");
    }
}
