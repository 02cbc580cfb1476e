package io.meshkit.server.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings files as people write and save them. */
class HandWrittenSettingsTest {
    @TempDir
    Path directory;

    private ResolvedSettings load(byte[] environmentFile) throws Exception {
        return ConfigLoader.load(new ConfigSources(
                ConfigFiles.write(directory, ConfigFiles.MINIMAL),
                Files.write(directory.resolve("node.env"), environmentFile),
                Map.of("STAGE", "prod", "EMPTY", "", "OMNIRELAY_SERVER_JAVA_OPTS", "-Xmx1g"),
                List.of()));
    }

    private ResolvedSettings load(String environmentFile) throws Exception {
        return load(environmentFile.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void environmentFile_withByteOrderMark_keepsItsFirstSetting(String charset) throws Exception {
        ResolvedSettings values = load(
                "\uFEFFOMNIRELAY_TLS_CLIENT_MTLS_HTTPS=required\r\nOMNIRELAY_LOG_LEVEL=debug\r\n".getBytes(charset));

        assertThat(values.get(NodeSettings.TLS_CLIENT_MTLS_HTTPS)).isEqualTo("required");
        assertThat(values.get(LogSettings.LEVEL)).isEqualTo("debug");
        assertThat(values.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    ="prod" # name        | prod
                    =prod # name          | prod
                    =prod#1               | prod#1
                    = 'a # b'             | a # b
                    : prod                | prod
                    ="say \\"hi\\""       | say "hi"
                    ='$STAGE\\n'          | $STAGE\\n
                    =${STAGE}-$STAGE-$$1  | prod-prod-$1
                    ="\\$STAGE ${FIRST}"  | $STAGE one
                    =${EMPTY:-${STAGE}}   | prod
                    =a${EMPTY-b}${NO:+c}  | a
                    """)
    void environmentFile_followsTheRulesOfCompose(String assignment, String value) throws Exception {
        ResolvedSettings values =
                load("# A comment.\nFIRST=one\nPASSED_ON\n\n  export OMNIRELAY_CLUSTER_NAME" + assignment);

        assertThat(values.get(NodeSettings.CLUSTER_NAME)).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"A=\"open", "A='x' y", "no assignment", "A=${NO:?set it}"})
    void environmentFile_malformedLine_isOneProblemWithItsLine(String line) {
        assertThatThrownBy(() -> load("B=\"two\nlines\"\n" + line + "\nC=1"))
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        e -> assertThat(e.problems()).singleElement().asString().startsWith("node.env:3: "));
    }

    @Test
    void unknownNames_andUnsetVariables_areWarnedAbout() throws Exception {
        assertThat(load("OMNIRELAY_LOGLEVEL=debug\nomnirelay_log_level=debug\nOTHER=$UNSET\nALONE\nSTAGE\n")
                        .warnings())
                .hasSize(4)
                .anyMatch(warning -> warning.startsWith("node.env:4: ALONE has no value"))
                .anyMatch(warning -> warning.startsWith("node.env:1: OMNIRELAY_LOGLEVEL is not a setting"))
                .anyMatch(warning -> warning.startsWith("node.env:2: ") && warning.endsWith("OMNIRELAY_LOG_LEVEL?"))
                .anyMatch(warning -> warning.startsWith("node.env:3: $UNSET is not set"));
    }

    @Test
    void switchesAndChoices_ignoreCase() throws Exception {
        ResolvedSettings values =
                load("OMNIRELAY_LOG_LEVEL=DEBUG\nOMNIRELAY_HTTP3_ENABLED=FALSE\nOMNIRELAY_LISTEN_HTTPS_PORT=\"9440\"");

        assertThat(values.get(LogSettings.LEVEL)).isEqualTo("debug");
        assertThat(values.get(LimitsSettings.HTTP3_ENABLED)).isFalse();
        assertThat(values.get(NodeSettings.LISTEN_HTTPS_PORT)).isEqualTo(9440);
    }

    @Test
    void syntaxError_isTheOnlyProblem() throws Exception {
        Path file = ConfigFiles.write(directory, "cluster:\n\tid: 62f35c19-ad65-4f1f-b660-ce5c0cdac2a6\n");

        assertThatThrownBy(() -> ConfigLoader.load(file, Map.of(), List.of()))
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        e -> assertThat(e.problems())
                                .singleElement()
                                .asString()
                                .startsWith("registry.yaml: not YAML: line 2, column 1: ")
                                .contains("(TAB)"));
    }
}
