package io.meshkit.server.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TracingSettingsTest {
    @TempDir
    Path directory;

    private ServerConfig load(String endpoint) throws Exception {
        return ServerConfig.load(
                ConfigFiles.write(directory, ConfigFiles.MINIMAL),
                Map.of("OMNIRELAY_TRACING_ENDPOINT", endpoint),
                List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "http://a.example:4318, http://a.example:4318/v1/traces",
        "https://a.example/, https://a.example/v1/traces",
        "http://a.example/otlp, http://a.example/otlp"
    })
    void endpoint_getsThePathOfOtlpIfItHasNone(String given, URI used) throws Exception {
        assertThat(load(given).traces().endpoint()).isEqualTo(used);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.example:4318",
                "grpc://a.example",
                "http://",
                "http://a b",
                "http://a.example:70000",
                "http://me:secret@a.example"
            })
    void endpoint_thatCannotBeUsed_isRefused(String given) {
        assertThatThrownBy(() -> load(given))
                .hasMessageContaining("tracing.endpoint: must be an http or https address")
                .hasMessageNotContaining("secret");
    }
}
