package io.omnirelay.agent.supervise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ProbeSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServicesFileTest {

    @Test
    void exampleOfTheGuide_isValid(@TempDir Path directory) throws Exception {
        String guide = Files.readString(Path.of("..", "..", "docs", "guides", "other-languages.md"));
        String example = guide.replaceFirst("(?s).*?```yaml\n(.*?)```.*", "$1")
                .replace(
                        "/etc/search/ca.pem",
                        Files.createFile(directory.resolve("ca.pem")).toString());

        List<LocalService> services = ServicesFile.parse("f", example);

        assertThat(services).extracting(LocalService::id).containsExactly("postgres-10-0-0-7-5432", "search-1");
        assertThat(services.getLast().leaseTtl()).isEqualTo(Duration.ofSeconds(30));
        assertThat(services.getLast().checks().getFirst().getFailures()).isEqualTo(3);
    }

    @Test
    void serviceWithoutChecks_getsATcpCheckOfEachTcpEndpoint() {
        LocalService service = ServicesFile.parse("f", """
                        services:
                          - role: r
                            endpoints: [{transport: http3, address: "127.0.0.1:1"}, {transport: tcp, address: "[::1]:2"}]
                        """).getFirst();

        assertThat(service.checks())
                .extracting(check -> check.getParamsOrThrow("address"))
                .containsExactly("[::1]:2");
    }

    @Test
    void intervalBelowASecond_replacesTheDefault() {
        ProbeSpec check = ServicesFile.parse(
                        "f",
                        "services: [{id: a, role: r, checks: [{kind: command, interval: 0.2s, params: {command: x}}]}]")
                .getFirst()
                .checks()
                .getFirst();

        assertThat(check.getInterval()).isEqualTo(Durations.fromMillis(200));
    }

    @Test
    void headers_becomeAParameterOfTheCheck() {
        LocalService service = ServicesFile.parse("f", """
                        services:
                          - id: a
                            role: r
                            checks: [{kind: http, headers: {Host: shop, X-Key: 007}, params: {url: "http://a_b/"}}]
                        """).getFirst();

        assertThat(service.checks().getFirst().getParamsOrThrow("headers")).isEqualTo("Host: shop\nX-Key: 007");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            peers: []                                                    | exactly one field
            services: {id: a}                                            | services: must be a list
            services: [a]                                                | services[0]: must be a mapping
            services: [{id: a, rol: r}]                                  | did you mean role?
            services: [{id: a, role: r, check: x}]                       | did you mean checks?
            services: [{id: a}]                                          | has no role
            services: [{role: r}]                                        | an endpoint or an id
            services: [{id: a, role: r}, {id: a, role: s}]               | also has the id a
            services: [{id: a, role: r, leaseTtl: soon}]                 | leaseTtl: must be a duration
            services: [{id: a, role: r, leaseTtl: 2d}]                   | 1s to 24h
            services: [{id: a, role: r, checks: ["localhost:80"]}]       | checks[0]: invalid health check
            services: [{id: a, role: r, checks: ["tcp://localhost"]}]    | must be host:port
            services: [{id: a, role: r, checks: ["grpc://localhost"]}]   | HOST:PORT
            services: [{id: a, role: r, checks: ["command:"]}]           | params.command is missing
            services: [{id: a, role: r, checks: [{kind: ping}]}]         | command, grpc, h2ping, http
            services: [{id: a, role: r, checks: [{headers: [a]}]}]       | must map header names to strings
            services: [{id: a, role: r, checks: [{headers: {a b: c}}]}]  | a header must have the form
            """)
    void invalidFile_namesThePlaceAndTheCause(String text, String cause) {
        assertThatThrownBy(() -> ServicesFile.parse("f", text))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("line 1")
                .hasMessageContaining(cause);
    }
}
