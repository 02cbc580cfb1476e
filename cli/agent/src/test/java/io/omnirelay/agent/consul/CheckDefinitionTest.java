package io.omnirelay.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.meshkit.v1.ProbeResult;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the checks of Consul's definitions against a web server, which answers /STATUS?LOCATION. */
@Timeout(60)
class CheckDefinitionTest {
    private static HttpServer web;

    @BeforeAll
    static void start() throws IOException {
        web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        web.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath().substring(1);
            String status = switch (path) {
                case "get" -> exchange.getRequestMethod().equals("GET") ? "200" : "405";
                case "private" -> exchange.getRequestHeaders().containsKey("Authorization") ? "200" : "401";
                default -> path;
            };
            exchange.getResponseHeaders()
                    .set(
                            "Location",
                            Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), path));
            exchange.sendResponseHeaders(Integer.parseInt(status), -1);
            exchange.close();
        });
        web.start();
    }

    @AfterAll
    static void stop() {
        web.stop(0);
    }

    private static LocalCheck check(String fields) {
        String timeout = fields.contains("Timeout") ? "" : ",'Timeout':'1m'";
        String json = ("{'Interval':'48h'," + fields + timeout + "}")
                .replace('\'', '"')
                .replace("PORT", "" + web.getAddress().getPort());
        CheckDefinition definition = CheckDefinition.parse(Fields.parse(json), "id", "name");
        return new LocalCheck(definition, definition.initial(), Instant.now());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            passing  | 'HTTP':'http://:PORT/301?/302?200','TCP':':1','Shell':'sh','OutputMaxSize':10
            warning  | 'HTTP':'http://:PORT/302?429'
            critical | 'HTTP':'http://:PORT/302'
            critical | 'HTTP':'http://:PORT/302?200','DisableRedirects':true
            passing  | 'HTTP':'http://:PORT/303?get','Method':'POST'
            critical | 'HTTP':'http://:PORT/307?get','Method':'POST'
            passing  | 'HTTP':'http://a:b@localhost:PORT/302?private'
            critical | 'HTTP':'http://a:b@localhost:PORT/302?//127.0.0.1:PORT/private'
            passing  | 'TCP':':PORT','SuccessBeforePassing':3,'TLSServerName':'unused'
            critical | 'UDP':':PORT'
            critical | 'H2PING':':PORT','H2PingUseTLS':false,'Timeout':'200ms'
            """)
    void firstResult(String status, String fields) {
        try (LocalCheck check = check(fields)) {
            CompletableFuture<ProbeResult> result = new CompletableFuture<>();
            check.start(result::complete);
            check.record(result.join(), Instant.now());

            assertThat(check.state().status()).as(check.state().output()).isEqualTo(status);
        }
    }

    @Test
    void failures_causeAWarningFirst() {
        LocalCheck check = check("'TCP':':PORT','FailuresBeforeWarning':2,'FailuresBeforeCritical':3");
        check.record(ProbeResult.newBuilder().setOk(true).build(), Instant.now());

        for (String status : List.of(CatalogInstance.PASSING, CatalogInstance.WARNING, CatalogInstance.CRITICAL)) {
            check.record(ProbeResult.getDefaultInstance(), Instant.now());
            assertThat(check.state().status()).isEqualTo(status);
        }
    }
}
