package io.omnirelay.agent.supervise;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.meshkit.v1.ProbeResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class HttpCheckTest {
    private static final String OK = "HTTP/1.1 204 No Content\r\n\r\n";

    private record Exchange(List<String> request, ProbeResult result) {}

    /** The server never closes the connection first. */
    private static Exchange exchange(String url, String response, String... headers) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            FutureTask<List<String>> request = new FutureTask<>(() -> answer(server, response));
            Thread.startVirtualThread(request);
            ProbeResult result = HealthChecksTest.run(HealthChecks.withHeaders(
                    HealthChecks.parse(url.replace("PORT", "" + server.getLocalPort())), List.of(headers)));
            return new Exchange(request.get(), result);
        }
    }

    private static List<String> answer(ServerSocket server, String response) throws IOException {
        try (Socket socket = server.accept();
                BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))) {
            List<String> request = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            socket.getOutputStream().write(response.getBytes(UTF_8));
            assertThat(in.read()).isEqualTo(-1);
            return request;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK\r\n\r\nthe body stays open",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n",
                "HTTP/1.1 200\nContent-Length: 0\n\n",
                "HTTP/1.1 200 OK\r\nOdd Name: 1\r\nContent-Length: 0\r\nContent-Length: 0\r\n\r\n",
                "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
            })
    void response_thatCurlAccepts_passes(String response) throws Exception {
        assertThat(exchange("http://127.0.0.1:PORT", response).result().getMessage())
                .isEqualTo("status 200");
    }

    @Test
    void response_ofAnotherProtocol_fails() throws Exception {
        assertThat(exchange("http://127.0.0.1:PORT", "-ERR unknown command\r\n")
                        .result()
                        .getMessage())
                .contains("not HTTP");
    }

    @Test
    void response_thatRepeatsTheRequestLine_failsWithoutItsSecrets() throws Exception {
        assertThat(exchange("http://127.0.0.1:PORT/?key=sesame", "GET /?key=sesame HTTP/1.1\r\n")
                        .result()
                        .getMessage())
                .contains("not HTTP")
                .doesNotContain("sesame");
    }

    @Test
    void response_withALongHeader_passes() throws Exception {
        String response = "HTTP/1.1 204 No Content\r\nPolicy: " + "x".repeat(50_000) + "\r\n\r\n";

        assertThat(exchange("http://127.0.0.1:PORT", response).result().getMessage())
                .isEqualTo("status 204");
    }

    @Test
    void response_withAnEndlessBody_passes() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.startVirtualThread(new FutureTask<Void>(() -> {
                try (Socket socket = server.accept()) {
                    socket.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
                    while (true) {
                        socket.getOutputStream().write(new byte[4096]);
                    }
                }
            }));

            assertThat(HealthChecksTest.run(HealthChecks.parse("http://127.0.0.1:" + server.getLocalPort()))
                            .getMessage())
                    .isEqualTo("status 200");
        }
    }

    @Test
    void redirect_toAnotherDomain_keepsTheBodyButNotTheCredentials() throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        int port = server.getAddress().getPort();
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            requests.add(exchange.getRequestMethod() + " " + path + " "
                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8) + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.getResponseHeaders().add("Location", path.equals("/a") ? "b" : "//localhost:" + port + "/c");
            exchange.sendResponseHeaders(path.equals("/c") ? 204 : 307, -1);
            exchange.close();
        });
        server.start();
        try {
            ProbeResult result = HealthChecksTest.run(HealthChecks.parse("http://127.0.0.1:" + port + "/a").toBuilder()
                    .putAllParams(Map.of(
                            "followRedirects", "true", "method", "POST", "body", "ü", "headers", "Authorization: x"))
                    .build());

            assertThat(result.getMessage()).isEqualTo("status 204");
            assertThat(requests).containsExactly("POST /a ü x", "POST /b ü x", "POST /c ü null");
        } finally {
            server.stop(0);
        }
    }

    /** The name also has the address ::1, whose refusal must not hide the cause. */
    @Test
    void failedHandshake_isReportedWithItsCause() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.startVirtualThread(new FutureTask<>(() -> {
                try (Socket socket = server.accept()) {
                    socket.getOutputStream().write(OK.getBytes(UTF_8));
                    return socket.getInputStream().readAllBytes();
                }
            }));

            assertThat(HealthChecksTest.run(HealthChecks.parse("https://localhost:" + server.getLocalPort()))
                            .getMessage())
                    .contains("unrecognized SSL message");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            HTTP://127.0.0.1:PORT?a=1#top              ; /?a=1
            http://shop_web_1.localhost:PORT/a/../b/.  ; /b/
            http://0.0.0.0:PORT/q?x={"a"}|[1]&p=5%     ; /q?x={"a"}|[1]&p=5%
            http://localhost:PORT/a b/ü%2F             ; /a%20b/%C3%BC%2F
            """)
    void url_isSentAsCurlSendsIt(String url, String target) throws Exception {
        assertThat(exchange(url, OK).request()).startsWith("GET " + target + " HTTP/1.1");
    }

    @Test
    void url_mayHaveAnIpv6Address() {
        assertThat(CheckUrl.parse("http://[::1]:80/").authority()).isEqualTo("[::1]:80");
        assertThat(CheckUrl.parse("http://[fe80::1%25eth0]/").host()).isEqualTo("fe80::1%eth0");
    }

    @ParameterizedTest
    @CsvSource({"me:p%40ss+%2F%c3%a4, me:p@ss+/ä", "me@shop:100%, me@shop:100%", "token, token:"})
    void userAndPassword_areSent(String written, String meant) throws Exception {
        assertThat(exchange("http://" + written + "@127.0.0.1:PORT/", OK).request())
                .contains("Authorization: Basic " + Base64.getEncoder().encodeToString(meant.getBytes(UTF_8)));
    }

    @Test
    void headers_replaceTheDefaults() throws Exception {
        String[] headers = {"host: shop", "Accept:", "Authorization: Bearer x"};

        assertThat(exchange("http://a:b@127.0.0.1:PORT/", OK, headers).request())
                .containsExactlyInAnyOrder(
                        "GET / HTTP/1.1",
                        "host: shop",
                        "Authorization: Bearer x",
                        "User-Agent: omnirelay-check",
                        "Connection: close");
    }

    @Test
    void failure_hasTheBody_withoutSecrets() throws Exception {
        String response = "HTTP/1.0 503 No\r\n\r\ndb down\n/?key=sesame pw Basic bWU6cHc= first&amp;second";

        assertThat(exchange("http://me:pw@127.0.0.1:PORT/?key=sesame", response, "X-Key: first&second")
                        .result()
                        .getMessage())
                .isEqualTo("status 503: db down /?key=*** *** *** ***&amp;***");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"http://me:ses/ame@host/", "htp://me:sesame@host", "me:sesame@host", "http://h:0/?k=sesame"})
    void invalidUrl_isShownWithoutSecrets(String url) {
        assertThatThrownBy(() -> HealthChecks.parse(url))
                .hasMessageContaining("***")
                .hasMessageNotContaining("ses");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Bearer sesame", "A: sesame\r\nB: c"})
    void invalidHeader_isRefusedWithoutBeingShown(String header) {
        assertThatThrownBy(() -> HealthChecks.withHeaders(HealthChecks.parse("http://localhost"), List.of(header)))
                .hasMessageContaining("Name: value")
                .hasMessageNotContaining("sesame");
    }
}
