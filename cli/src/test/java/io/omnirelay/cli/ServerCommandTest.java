package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ListSettingsReloadsResponse;
import io.meshkit.v1.ReloadSettingsResponse;
import io.meshkit.v1.SettingChange;
import io.meshkit.v1.SettingsReload;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of settings that change while nodes run. */
class ServerCommandTest {
    private static final SettingChange WAITING = SettingChange.newBuilder()
            .setSetting("limits.connections-max")
            .setFrom("10000")
            .setTo("77")
            .build();
    private static final SettingsReload APPLIED = SettingsReload.newBuilder()
            .setId(2)
            .setTime(Timestamp.newBuilder().setSeconds(1_780_000_000L))
            .setOutcome("applied")
            .setRequestedBy("file change")
            .addChanges(SettingChange.newBuilder()
                    .setSetting("log.level")
                    .setFrom("info")
                    .setTo("debug"))
            .addWaiting(WAITING)
            .build();
    private static final SettingsReload REFUSED = SettingsReload.newBuilder()
            .setId(1)
            .setTime(Timestamp.newBuilder().setSeconds(1_779_999_000L))
            .setOutcome("refused")
            .setRequestedBy("ada")
            .addProblems("server.yaml:3: log.level: 'l\u001b[1moud' is none of error, warn, info, debug, trace")
            .build();

    @TempDir
    Path directory;

    private Cli cli(FakeRegistry registry) {
        return new Cli(directory).with("OMNIRELAY_CONTEXT", registry.context().toString());
    }

    @Test
    void reloads_showsWhatWasTakenRefusedAndWaits() throws Exception {
        try (FakeRegistry registry = new FakeRegistry(directory)) {
            registry.on(
                    "ListSettingsReloads",
                    q -> ListSettingsReloadsResponse.newBuilder()
                            .setNode("node-1")
                            .addReloads(APPLIED)
                            .addReloads(REFUSED)
                            .addWaiting(WAITING)
                            .build());

            Cli.Result shown = cli(registry).run("server", "reloads", "-o", "wide");
            assertThat(shown.exitCode()).as(shown.err()).isZero();
            assertThat(shown.out())
                    .contains("node-1", "2026-05-28T20:26:40Z", "applied", "log.level info -> debug", "file change")
                    .contains("refused", "server.yaml:3: log.level: 'l\\u001b[1moud' is none of")
                    .endsWith("node-1 needs a restart to apply limits.connections-max 10000 -> 77\n");
            assertThat(cli(registry).run("server", "reloads", "--json").out())
                    .contains("\"outcome\": \"applied\"", "\"setting\": \"limits.connections-max\"");
        }
    }

    @Test
    void reload_ofAFileThatIsNotValid_saysWhyAndEndsWith6() throws Exception {
        try (FakeRegistry registry = new FakeRegistry(directory)) {
            registry.on(
                    "ReloadSettings",
                    q -> ReloadSettingsResponse.newBuilder()
                            .setNode("node-1")
                            .setReload(APPLIED)
                            .build());
            assertThat(cli(registry).run("server", "reload").out()).contains("log.level info -> debug");

            registry.on("ReloadSettings", q -> {
                throw RegistryException.of(
                        ErrorCode.PRECONDITION_FAILED, "the settings of node-1 were not reloaded: no", "fix the file");
            });
            Cli.Result refused = cli(registry).run("server", "reload");
            assertThat(refused.exitCode()).isEqualTo(6);
            assertThat(refused.err()).contains("the settings of node-1 were not reloaded: no", "fix the file");
        }
    }
}
