package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ConfigValuesTest {
    enum Mode {
        READ_ONLY,
        FULL
    }

    record Pool(int size, boolean fair) {}

    record Settings(
            String version,
            int maxRetries,
            Duration timeout,
            Mode mode,
            List<String> hosts,
            Map<String, Pool> pools,
            Map<String, String> levels) {
        Settings {
            if (maxRetries < 0) {
                throw new IllegalArgumentException("maxRetries is negative");
            }
        }
    }

    static final class Bean {
        int port = 80;
        String name = "unnamed";
    }

    private static final Settings EXPECTED = new Settings(
            "1.10",
            3,
            Duration.ofSeconds(30),
            Mode.READ_ONLY,
            List.of("a", "NO"),
            Map.of("db", new Pool(5, true)),
            Map.of("com.example", "debug"));

    private static ConfigValues values(String format, String content) {
        return ConfigValues.of(ConfigDocument.newBuilder()
                .setName("app")
                .setText(ConfigText.newBuilder()
                        .setFormat(ConfigFormat.valueOf("CONFIG_FORMAT_" + format))
                        .setContent(content))
                .build());
    }

    static Stream<ConfigValues> sameSettings() {
        String yaml = """
                # A comment.
                version: 1.10
                max-retries: 1
                defaults: &pool {size: 5, fair: no}
                timeout: 30s
                mode: read-only
                hosts: [a, NO]
                pools:
                  db: {<<: *pool, fair: yes}
                levels: {com.example: debug}
                ---
                max-retries: 3
                ---
                spring.config.activate.on-profile: prod
                max-retries: 9
                """;
        String properties = """
                version=1.10
                max-retries=3
                timeout=PT30S
                mode=READ_ONLY
                hosts[0]=a
                hosts[1]=NO
                pools.db.size=5
                pools.db.fair=TRUE
                levels.com.example=debug
                #---
                spring.config.activate.on-profile=prod
                max-retries=9
                """;
        return Stream.of(
                values("YAML", yaml),
                values("YAML", "\uFEFF" + yaml.replace("\n", "\r\n")),
                values("PROPERTIES", properties),
                values("PROPERTIES", "\uFEFF" + properties.replace("\n", "\r\n")),
                values("JSON", """
                        {"version": 1.10, "max-retries": 3, "timeout": "30s", "mode": "read_only", "hosts": ["a", "NO"],
                         "pools": {"db": {"size": 5, "fair": true}}, "levels": {"com.example": "debug"}}"""));
    }

    @ParameterizedTest
    @MethodSource("sameSettings")
    void everyFormat_givesTheSameValues(ConfigValues values) {
        assertThat(values.bind(Settings.class)).isEqualTo(EXPECTED);
        assertThat(values.get("version")).hasValue("1.10");
        assertThat(values.get("max-retries")).hasValue("3");
        assertThat(values.get("hosts[1]")).hasValue("NO");
        assertThat(values.get("pools.db.size")).hasValue("5");
        assertThat(values.get("levels.com.example")).hasValue("debug");
        assertThat(values.get("levels")).hasValue("{\"com.example\":\"debug\"}");
        assertThat(values.get("pools.web")).isEmpty();
        assertThat(values.get("hosts[2]")).isEmpty();
    }

    @Test
    void bind_bean_keepsTheDefaultsOfMissingKeys() {
        Bean bean = values("YAML", "port: '8080'").bind(Bean.class);

        assertThat(bean.port).isEqualTo(8080);
        assertThat(bean.name).isEqualTo("unnamed");
        assertThat(values("PROPERTIES", "hosts=a, b").bind(Settings.class).hosts())
                .containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "max-retries: 1.5 | maxRetries: 1.5 is not a valid int",
                "max-retries: 9999999999 | maxRetries: 9999999999 is not a valid int",
                "max-retries: -1 | maxRetries is negative",
                "max-retries: | maxRetries",
                "mode: fast | mode: fast is not one of [READ_ONLY, FULL]",
                "timeout: 30 | timeout: 30 is not a duration",
                "pools: {db: {fair: ture}} | pools.db.fair: ture is neither true nor false",
                "pools: {db: 5} | pools.db: "
            })
    void bind_valueThatDoesNotFit_isRefusedWithItsKey(String yaml, String message) {
        assertThatThrownBy(() -> values("YAML", yaml).bind(Settings.class)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "YAML | a: 1;b: [;c: : | line 3",
                "YAML | a: 1;a: 2 | line 2, column 1: the key a is given twice",
                "YAML | a: &a [*a] | aliases",
                "YAML | a:;  <<: 1 | line 2, column 3: the merge key << must refer to mappings",
                "YAML | a:;  b: @project.version@ | line 2, column 6: found character '@' that cannot start any token",
                "YAML | a:;  b:\u00a01;  c: 2 | line 3, column 4: mapping values are not allowed here",
                "YAML | a: *;b: 1 | (while scanning an alias from line 1)",
                "YAML | a:;\tb: 1 | line 2, column 1: found character '\\t(TAB)'",
                "YAML | a: 😀;# \u0092 | line 2, column 3: the control character U+0092",
                "YAML | {{- if .Values.a }};a: 1 | line 1, column 3: ",
                "YAML | a: 1;{{ if .Values.a }};b: 1 | (while scanning a simple key from line 2)",
                "YAML | a: {{ .Values.a }}-b | line 1, column 19: ",
                "YAML | a: \"{{ include \"b\" . }}\" | line 1, column 17: ",
                "YAML | a: \"{{ b }}\": c | line 1, column 13: mapping values are not allowed here",
                "YAML | a: [${b}] | line 1, column 6: ",
                "YAML | a: \"C:\\dir\" | use single quotes",
                "YAML | a: \"b;c: 1;d: 2 | (while scanning a quoted scalar from line 1)",
                "JSON | {;\"a\": 1,;} | line 3, column 2: Expected name",
                "JSON | [1, 2,] | trailing comma",
                "JSON | {\"a\": \"http://b,]\",;  // c;\"d\": 1} | line 2, column 4: unexpected text",
                "JSON | {\"a\": 1 /* b */} | comments",
                "JSON | {\"a\": 1;\"b\": 2} // c | line 2, column 2: Unterminated object",
                "JSON | {\"a\": {{ .b }}} | line 1, column 9: ",
                "JSON | {\"a\": @b@} | line 1, column 7: ",
                "JSON | {\"a\":\u00a01} | line 1, column 6: ",
                "JSON | {“a”: 1} | line 1, column 3: ",
                "JSON | {} {} | line 1, column 5: unexpected text",
                "JSON | {a: 1} | unquoted strings",
                "PROPERTIES | a=1;path=C:\\users | line 2"
            })
    void of_malformedText_isRefusedWithItsLine(String format, String lines, String message) {
        assertThatThrownBy(() -> values(format, lines.replace(';', '\n'))).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "YAML | password: hunter22: x",
                "YAML | password: *hunter22",
                "YAML | password: \"\\Uhunter22\"",
                "YAML | password: \"hunter22",
                "JSON | {\"password\": hunter22}"
            })
    void of_malformedText_isNotQuotedInTheError(String format, String text) {
        assertThatThrownBy(() -> values(format, text))
                .hasMessageContaining("line 1, column")
                .hasMessageNotContaining("hunter");
    }

    @Test
    void plainText_isNotChecked_andHasNoKeys() {
        assertThatThrownBy(() -> values("TEXT", "a: [").get("a")).hasMessageContaining("plain text");
        assertThat(values("YAML", "a: !Ref b\nc: !!com.example.Type {d: 1}").get("c.d"))
                .hasValue("1");
    }

    /** MultiDocumentProperties has the cases that Spring Boot itself can decide. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "YAML | a: 1;---;spring: {profiles: dev};a: 2 | 1 | true",
                "YAML | a: 1;---;spring.profiles: [dev, prod];a: 2 | 1 | true",
                "YAML | a: 1;---;spring.profiles: default;a: 2 | 2 | false",
                "YAML | a: 1;---;spring.profiles.include: dev;a: 2 | 2 | false",
                "YAML | spring.profiles: dev;a: 2 | 2 | false",
                "YAML | a: 1;spring.profiles.active: prod;---;spring.profiles: \"!prod\";a: 2 | 1 | true",
                "YAML | a: 1;spring.profiles.active: dev;---;spring.profiles: dev;a: 2 | 2 | false",
                "YAML | a: 1;spring.profiles.active: ${P};---;spring.profiles: \"!prod\";a: 2 | 1 | true",
                "YAML | a: {b: 1};---;a: | {\"b\":1} | false",
                "YAML | a: {b: 1};---;a.c: 2 | {\"b\":1,\"c\":2} | false",
                "PROPERTIES | a=1;#---;spring.profiles=dev;a=2 | 1 | true",
                "PROPERTIES | a=1;#---;spring.profiles[0]=dev;a=2 | 1 | true"
            })
    void get_severalDocuments_ignoresThoseOfAProfile(String format, String lines, String value, boolean depends) {
        ConfigValues values = values(format, lines.replace(';', '\n'));

        assertThat(values.get("a")).hasValue(value);
        assertThat(values.dependsOnProfile("a")).isEqualTo(depends);
    }

    @Test
    void get_keyThatIsSplitInTwoWays_hasTheLaterValue() {
        assertThat(values("YAML", "a.b: 1\na: {b: 2}").get("a.b")).hasValue("2");
        assertThat(values("YAML", "a: {b: 1}\na.b: 2").get("a.b")).hasValue("2");
        assertThat(values("YAML", "<<: {a.b: 1}\na: {b: 2}").get("a.b")).hasValue("2");
    }

    @Test
    void get_olderProfileCondition_keepsTheSelection() {
        ConfigValues values = values("YAML", "spring: {profiles: {active: dev}}\n---\nspring: {profiles: dev}");

        assertThat(values.get("spring.profiles.active")).hasValue("dev");
    }

    @Test
    void unquotedTemplate_isKeptAsWritten_andRefusedInAField() {
        ConfigValues values = values("YAML", """
                # 😀
                name: &name {{ .Values.name | default "a" }} # b
                alias: *name
                merged: {<<: {{defaults}}}
                nested: {a: {b: 1}}
                """);

        assertThat(values.get("name")).hasValue("{{ .Values.name | default \"a\" }}");
        assertThat(values.get("alias")).isEqualTo(values.get("name"));
        assertThat(values.get("merged.<<")).hasValue("{{defaults}}");
        assertThat(values.get("nested")).hasValue("{\"a\":{\"b\":1}}");
        assertThatThrownBy(() -> values.bind(Bean.class)).hasMessageContaining("name: this is a template");
    }

    @Test
    void yamlTag_isKeptInAValue_andRefusedInAField() {
        ConfigValues values = values("YAML", """
                name: !Ref host
                list: !Join [a, !Ref b]
                data: !!binary aGk=
                port: !!int 1
                pools: {db: &pool !Pool {size: 5}, web: {<<: *pool}}
                levels: {"!a": b}
                """);

        assertThat(values.get("name")).hasValue("!Ref host");
        assertThat(values.get("list")).hasValue("!Join [\"a\",{\"!tag\":\"!Ref\",\"value\":\"b\"}]");
        assertThat(values.get("list[1]")).hasValue("!Ref b");
        assertThat(values.get("data")).hasValue("!!binary aGk=");
        assertThat(values.get("port")).hasValue("1");
        assertThat(values.get("pools.db")).hasValue("!Pool {\"size\":5}");
        assertThatThrownBy(() -> values.bind(Bean.class)).hasMessageContaining("name: the YAML tag !Ref");
        assertThat(values.bind(Settings.class).pools().values()).containsOnly(new Pool(5, false));
        assertThat(values.bind(Settings.class).levels()).isEqualTo(Map.of("!a", "b"));
        assertThat(values.bind(Map.class).get("name")).isEqualTo(Map.of("!tag", "!Ref", "value", "host"));
    }

    static Stream<Arguments> beyondTheLimits() {
        StringBuilder doubling = new StringBuilder("a0: &a0 [x]\n");
        StringBuilder chain = new StringBuilder("a0: &a0 [x]\n");
        for (int i = 1; i <= 70; i++) {
            doubling.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
            chain.append("a%d: &a%d [*a%d]\n".formatted(i, i, i - 1));
        }
        String word = "x".repeat(10_000);
        return Stream.of(
                Arguments.of("YAML", "{".repeat(40) + "a: 1" + "}: 1".repeat(39) + "}", "keys that are mappings"),
                Arguments.of("YAML", doubling.toString(), "250000 values"),
                Arguments.of("YAML", chain.toString(), "64 levels"),
                Arguments.of("YAML", "a: &a {<<: *a}", "contains itself"),
                Arguments.of("YAML", "[".repeat(100_000), "64 levels"),
                Arguments.of("YAML", "a: 1\na: &a " + word + "\nb: [" + "*a,".repeat(1_000) + "]", "characters"),
                Arguments.of("YAML", "%TAG !e! " + word + "\n--- [" + "!e!a a,".repeat(1_000) + "]", "the tags"),
                Arguments.of("YAML", "? " + word + "\n: [" + "a,".repeat(4_000) + "]", "the key paths"),
                Arguments.of("YAML", "a: !!int " + "1".repeat(10_000), "digits"),
                Arguments.of("YAML", "---\n".repeat(10_001), "10000 documents"),
                Arguments.of("JSON", "[".repeat(100_000), "255 levels"),
                Arguments.of("PROPERTIES", word + "[]=" + ",".repeat(4_000), "the key paths"),
                Arguments.of("PROPERTIES", "#---\n".repeat(10_001), "10000 documents"));
    }

    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource("beyondTheLimits")
    void of_textBeyondALimit_isRefused(String format, String text, String limit) {
        assertThatThrownBy(() -> values(format, text))
                .hasMessageStartingWith("LIMIT_EXCEEDED")
                .hasMessageContaining(limit);
    }

    @Test
    void of_largeFiles_areWithinTheLimits() {
        assertThat(values("YAML", "[" + "1,".repeat(260_000) + "2]").get("[260000]"))
                .hasValue("2");
        assertThat(values("YAML", "[".repeat(64) + "1" + "]".repeat(64)).get("[0]".repeat(64)))
                .hasValue("1");
        assertThatThrownBy(() -> values("YAML", "a: &a [1]\nb: {<<: *a}"))
                .hasMessageContaining("must refer to mappings");
        assertThatThrownBy(() -> values("YAML", "a: &a 1\n---\nb: *a"))
                .hasMessageContaining("line 3, column 4: found an undefined alias");
    }

    record Tree(Map<String, Tree> below, Tree next, int size) {}

    @Test
    void bind_recursiveType_takesLinearTimeAndLittleStack() {
        String nested = "{below: {a: ".repeat(30) + "{size: x}" + "}}".repeat(30);

        assertThatThrownBy(() -> values("YAML", nested).bind(Tree.class))
                .hasMessageContaining("below.a.".repeat(30) + "size: x is not a valid int");
        assertThatThrownBy(() ->
                        values("PROPERTIES", "next.".repeat(50_000) + "size=1").bind(Tree.class))
                .hasMessageContaining("255 levels");
        assertThatThrownBy(() -> values("YAML", "size: " + "1".repeat(100_000)).bind(Tree.class))
                .hasMessageContaining("too long");
    }

    @Test
    void structuredDocumentWithNaN_isRefusedWithRegistryException() {
        Value notANumber = Value.newBuilder().setNumberValue(Double.NaN).build();
        ConfigDocument config = ConfigDocument.newBuilder()
                .setName("limits")
                .setDocument(Struct.newBuilder().putFields("ratio", notANumber))
                .build();

        assertThatThrownBy(() -> ConfigValues.of(config))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("limits contains a number that is infinite or NaN");
    }
}
