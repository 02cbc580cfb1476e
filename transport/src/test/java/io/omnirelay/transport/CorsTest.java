package io.omnirelay.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.transport.server.OmniRelayServer;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a browser asks and reads, by the Fetch standard. */
class CorsTest {
    private static final String PAGE = "https://console.example.org";

    private static LibraryFixture library;
    private static OmniRelayServer sharing;

    @BeforeAll
    static void start() throws Exception {
        library = new LibraryFixture();
        sharing = library.builder(TransportLimits.defaults())
                .cors(Cors.of(List.of(PAGE)))
                .start();
    }

    @AfterAll
    static void stop() {
        sharing.close();
        library.close();
    }

    private static HttpResponse<String> ask(OmniRelayServer server, String line, String... headers) throws Exception {
        StringBuilder request = new StringBuilder(line + " HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        return RawHttp.parse(
                RawHttp.exchange(server.httpsPort(), request.append("\r\n").toString()));
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Test
    void notConfigured_sharesNothing() throws Exception {
        HttpResponse<String> response = ask(library.server, "GET /library/books/b1", "origin: " + PAGE);

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().map().keySet()).noneMatch(name -> name.startsWith("access-control"));
    }

    @Test
    void preflight_isAnsweredWithoutACredential() throws Exception {
        HttpResponse<String> response = ask(
                sharing,
                "OPTIONS /library/books/b1",
                "origin: " + PAGE,
                "access-control-request-method: PATCH",
                "access-control-request-headers: authorization, content-type,if-match",
                "authorization: Bearer wrong");

        assertThat(response.statusCode()).isEqualTo(204);
        assertThat(header(response, "access-control-allow-origin")).isEqualTo(PAGE);
        assertThat(header(response, "access-control-allow-methods")).contains("PATCH");
        assertThat(header(response, "access-control-allow-headers")).isEqualTo("authorization, content-type,if-match");
        assertThat(header(response, "access-control-max-age")).isNotEmpty();
    }

    @Test
    void answers_andErrors_canBeReadByThePage() throws Exception {
        HttpResponse<String> response = ask(sharing, "GET /library/books/b1", "origin: " + PAGE);
        assertThat(header(response, "access-control-allow-origin")).isEqualTo(PAGE);
        assertThat(header(response, "access-control-expose-headers"))
                .contains("etag")
                .contains("x-meshkit-revision");
        assertThat(header(response, "access-control-allow-credentials")).isEmpty();
        assertThat(header(response, "vary")).contains("origin");

        for (String path : List.of("/nowhere", "/broken", "/library/books:watch?count=1")) {
            assertThat(header(ask(sharing, "GET " + path, "origin: " + PAGE), "access-control-allow-origin"))
                    .as(path)
                    .isEqualTo(PAGE);
        }
    }

    @Test
    void otherPage_learnsNothing_butCachesDo() throws Exception {
        HttpResponse<String> response = ask(sharing, "GET /library/books/b1", "origin: https://evil.example.org");

        assertThat(header(response, "access-control-allow-origin")).isEmpty();
        assertThat(header(response, "vary")).contains("origin");
    }
}
