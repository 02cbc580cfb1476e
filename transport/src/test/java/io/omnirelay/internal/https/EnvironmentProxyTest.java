package io.omnirelay.internal.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnvironmentProxyTest {
    @ParameterizedTest
    @CsvSource({
        "https://login.example.com, HTTP",
        "https://notcorp.test, HTTP",
        "https://corp.test, DIRECT",
        "https://SSO.corp.test:8443, DIRECT",
        "https://kubernetes.default.svc, DIRECT",
        "https://localhost, DIRECT",
        "https://127.0.0.2, DIRECT",
        "https://[::1], DIRECT",
        "http://login.example.com, DIRECT"
    })
    void proxy_isUsedForHttps_exceptForLoopbackAndTheListedDomains(String url, Proxy.Type expected) throws IOException {
        Map<String, String> environment = Map.of("https_proxy", "proxy.test:3128", "NO_PROXY", "corp.test, .svc");

        assertThat(EnvironmentProxy.of(environment).select(URI.create(url)))
                .extracting(Proxy::type)
                .containsExactly(expected);
    }

    @Test
    void invalidAddress_isRefused_withoutItsPassword() {
        assertThatThrownBy(() -> EnvironmentProxy.of(Map.of("HTTPS_PROXY", "socks5://me:secret@proxy.test")))
                .hasMessageContaining("HTTPS_PROXY")
                .hasMessageNotContaining("secret");
    }
}
