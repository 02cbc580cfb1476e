package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.FatalHandler;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.node.reload.ValidatedConfig;
import io.meshkit.server.observe.Logging;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.ConfigSources;
import io.meshkit.server.runtime.config.Setting;
import io.meshkit.server.runtime.config.Settings;
import io.meshkit.server.runtime.lifecycle.ServerHook;
import io.meshkit.server.runtime.lifecycle.StartSequence;
import io.meshkit.server.security.jwt.Issuer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every setting that is said to change while a node runs does so in a running node: a part of it uses another value. */
@Isolated("It changes the log level of the JVM.")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LiveSettingsTest {
    private static final String POLICY = "transport-policy.";

    /** What the elements of its lists hold, and something else instead. */
    private static final List<Field> FIELDS = List.of(
            new Field("categories[].name", "control-plane", "diagnostics"),
            new Field("categories[].transports", "http3,grpc", "http3"),
            new Field("categories[].encodings", "protobuf", "protobuf,json"),
            new Field("endpoints[].name", "meshkit.v1.PeerService", "meshkit.v1.ShardService"),
            new Field("endpoints[].transports", "http3,grpc", "http3"),
            new Field("endpoints[].encodings", "protobuf", "protobuf,json"),
            new Field("exceptions[].endpoint", "meshkit.v1.PeerService", "meshkit.v1.ShardService"),
            new Field("exceptions[].category", "control-plane", "diagnostics"),
            new Field("exceptions[].transports", "http2", "http1"),
            new Field("exceptions[].encodings", "json", "protobuf"),
            new Field("exceptions[].approved-by", "ada", "bob"),
            new Field("exceptions[].reason", "the inventory job", "another job"),
            new Field("exceptions[].expires", inDays(90), inDays(91)));

    private record Field(String key, String value, String other) {
        String list() {
            return key.substring(0, key.indexOf('.'));
        }

        String set(String text) {
            return POLICY + key.replace("[]", "[0]") + "=" + text;
        }
    }

    private static String inDays(int days) {
        return Instant.now()
                .plus(Duration.ofDays(days))
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    private static final Map<String, String> TEXTS = Map.of(
            "listen.cors-origins", "https://console.example.org",
            "limits.peers-max", "200000",
            "authentication.jwt.audience", "others",
            "authentication.jwt.algorithms", "ES384",
            "authentication.jwt.principal-claim", "email",
            "authentication.jwt.groups-claim", "roles",
            "authentication.jwt.prefix", "them:");

    private String logLevel = "";
    private Path file;
    private ReloadableConfig live;
    private RegistryNode node;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        logLevel = Logging.level();
        Logging.level("info");
        Path keys = Files.writeString(directory.resolve("jwks.json"), new Issuer("us", "k", 0).jwks());
        file = QuorumFiles.create(
                        directory,
                        1,
                        Map.of("authentication", "{jwt: {issuer: \"" + Issuer.NAME + "\", jwks-file: " + keys + "}}"))
                .members()
                .getFirst()
                .config();
        live = new ReloadableConfig(load().config());
        node = RegistryNode.start(
                live,
                Reloader.none(live, NodeClock.system()),
                "test",
                NodeClock.system(),
                new StartSequence(System::nanoTime, new ServerHook() {}),
                FatalHandler.HALT,
                Optional.empty());
    }

    @AfterAll
    void stop() {
        node.close();
        Logging.level(logLevel);
    }

    private ValidatedConfig load(String... sets) throws Exception {
        return ValidatedConfig.from(new ConfigSources(file, null, Map.of(), List.of(sets)), Instant.now());
    }

    static Stream<Setting<?>> live() {
        return Settings.ALL.stream().filter(Setting::live);
    }

    @ParameterizedTest
    @MethodSource("live")
    void setting_changesInARunningNode_andBack(Setting<?> setting) throws Exception {
        Map<String, Object> start = live.inUse();
        live.change(load(sets(setting, false)).config());
        Map<String, Object> before = live.inUse();

        live.change(load(sets(setting, true)).config());

        assertThat(live.inUse()).isNotEqualTo(before);
        live.change(load().config());
        assertThat(live.inUse()).isEqualTo(start);
    }

    /** @param changed whether the setting has another value than before */
    private static String[] sets(Setting<?> setting, boolean changed) {
        if (!setting.key().contains("[]")) {
            return changed
                    ? new String[] {setting.key() + "=" + TEXTS.getOrDefault(setting.key(), other(setting))}
                    : new String[0];
        }
        Field field = FIELDS.stream()
                .filter(each -> setting.key().equals(POLICY + each.key()))
                .findFirst()
                .orElseThrow();
        String without = switch (field.key()) {
            // Not every category has the same encodings.
            case "categories[].name" -> "categories[].encodings";
            // An exception is for an endpoint or for a category.
            case "exceptions[].category" -> "exceptions[].endpoint";
            default -> "exceptions[].category";
        };
        return FIELDS.stream()
                .filter(each -> each.list().equals(field.list()) && !each.key().equals(without))
                .map(each -> each.set(changed && each == field ? each.other() : each.value()))
                .toArray(String[]::new);
    }

    private static String other(Setting<?> setting) {
        return switch (setting.type()) {
            case NUMBER -> {
                long standard = Long.parseLong(String.valueOf(setting.defaultValue()));
                // A default of 0 can stand for a small number that depends on the machine.
                long other = standard == 0 ? setting.max() : standard + 1;
                yield Long.toString(standard == setting.max() ? standard - 1 : other);
            }
            case SWITCH -> Boolean.toString(!Boolean.parseBoolean(setting.defaultValue()));
            case CHOICE ->
                setting.choices().stream()
                        .filter(choice -> !choice.equals(setting.defaultValue()))
                        .findFirst()
                        .orElseThrow();
            // Must be given in TEXTS.
            case TEXT, PATH -> "";
        };
    }
}
