package io.omnirelay.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import io.netty.handler.codec.DateFormatter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What RFC 9110 says of requests and answers, whatever the service is. */
@Timeout(60)
class HttpSemanticsTest {
    private static final String HOST = "Host: localhost\r\n";
    /** Long enough to be worth compressing. */
    private static final String LONG_ID = "b".repeat(3_000);

    private static LibraryFixture library;
    private static HttpClient client;

    @BeforeAll
    static void start() {
        library = new LibraryFixture();
        client = HttpClient.newBuilder().sslContext(TestPki.sslContext(false)).build();
    }

    @AfterAll
    static void stop() {
        client.shutdownNow();
        library.close();
    }

    private static HttpResponse<byte[]> send(String method, String path, String json, String... headers)
            throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("https://localhost:" + library.server.httpsPort() + path))
                .timeout(Duration.ofSeconds(30))
                .method(method, json.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(json));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofByteArray());
    }

    private static String text(HttpResponse<byte[]> response) throws IOException {
        boolean gzip = response.headers().firstValue("content-encoding").isPresent();
        byte[] body =
                gzip ? new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes() : response.body();
        return new String(body, StandardCharsets.UTF_8);
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private static String exchange(String text) throws Exception {
        return RawHttp.exchange(library.server.httpsPort(), text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /library/books/b1 HTTP/1.1",
                "GET /library/books:watch?count=1 HTTP/1.1",
                "HEAD /library/books:watch?count=1 HTTP/1.1",
                "GET /healthz HTTP/1.1",
                "GET /nowhere HTTP/1.1",
                "OPTIONS /library/books HTTP/1.1",
                "GET / HTTP/banana"
            })
    void everyAnswer_hasItsDate(String line) throws Exception {
        HttpResponse<String> response = RawHttp.parse(exchange(line + "\r\n" + HOST + "Connection: close\r\n\r\n"));

        String date = header(response, "date");
        assertThat(date).matches("[A-Z][a-z]{2}, \\d\\d [A-Z][a-z]{2} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT");
        assertThat(DateFormatter.parseHttpDate(date)).isNotNull();
    }

    @Test
    void headOfAStream_endsAtOnce_andTheServiceIsNotified() throws Exception {
        try (SSLSocket socket = RawHttp.connect(library.server.httpsPort())) {
            RawHttp.send(socket, "HEAD /library/books:watch?count=1&then=never HTTP/1.1\r\n" + HOST + "\r\n");
            String head = RawHttp.readUntil(socket, "\r\n\r\n");
            assertThat(head)
                    .startsWith("HTTP/1.1 200 ")
                    .contains("text/event-stream")
                    .doesNotContain("content-length")
                    .doesNotContain("transfer-encoding");
            // What follows on the connection is the next answer, and nothing else.
            RawHttp.send(socket, RawHttp.get("/healthz"));
            assertThat(RawHttp.readAll(socket)).startsWith("HTTP/1.1 200 ").endsWith("ok");
        }
        library.cancelled.await();
    }

    @Test
    void http10_hasNoChunks_andNoContinue() throws Exception {
        String stream = exchange("GET /library/books:watch?count=2 HTTP/1.0\r\n\r\n");
        assertThat(stream.toLowerCase(java.util.Locale.ROOT)).doesNotContain("transfer-encoding");
        assertThat(RawHttp.parse(stream).body()).startsWith("retry: 2000\n\n").endsWith("}\n\n");

        assertThat(exchange("PUT /library/books/b1 HTTP/1.0\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n{}"))
                .startsWith("HTTP/1.1 200 ");
    }

    @Test
    void etag_differsByMediaTypeAndCoding_andEachIsKnownAgain() throws Exception {
        String path = "/library/books/" + LONG_ID;
        HttpResponse<byte[]> plain = send("GET", path, "");
        HttpResponse<byte[]> gzip = send("GET", path, "", "accept-encoding", "gzip");
        HttpResponse<byte[]> protobuf = send("GET", path, "", "accept", "application/x-protobuf");

        assertThat(header(plain, "etag")).isEqualTo("\"42\"");
        assertThat(header(plain, "vary")).isEqualTo("accept, accept-encoding");
        assertThat(header(gzip, "etag")).isEqualTo("\"42-gzip\"");
        assertThat(header(gzip, "vary")).isEqualTo("accept, accept-encoding");
        assertThat(header(gzip, "content-encoding")).isEqualTo("gzip");
        assertThat(header(protobuf, "etag")).isEqualTo("\"42-pb\"");
        assertThat(gzip.body()).hasSizeLessThan(plain.body().length);
        assertThat(text(gzip)).isEqualTo(text(plain));

        for (String known : new String[] {"\"42\"", "\"42-gzip\"", "*"}) {
            HttpResponse<byte[]> again = send("GET", path, "", "accept-encoding", "gzip", "if-none-match", known);
            assertThat(again.statusCode()).as(known).isEqualTo(304);
            assertThat(header(again, "etag")).isEqualTo(known.equals("*") ? "\"42\"" : known);
        }
        assertThat(send("GET", path, "", "if-none-match", "\"42-pb\"").statusCode())
                .isEqualTo(200);
        assertThat(text(send("PUT", "/library/books/b1", "{}", "if-match", "\"42-pb-gzip\"")))
                .contains("if_match: \\\"\\\\\\\"42\\\\\\\"\\\"");
    }

    @Test
    void compressed_isWhatIsReadAndLong() throws Exception {
        String json = "{\"title\":\"" + "t".repeat(5_000) + "\"}";
        assertThat(header(send("PUT", "/library/books/b1", json, "accept-encoding", "gzip"), "content-encoding"))
                .as("an answer of a mutation can hold a secret")
                .isEmpty();
        assertThat(header(send("GET", "/library/books/b1", "", "accept-encoding", "gzip"), "content-encoding"))
                .isEmpty();
        assertThat(header(send("GET", "/page", "", "accept-encoding", "gzip"), "content-encoding"))
                .isEqualTo("gzip");
        assertThat(header(
                        send("GET", "/library/books:watch?count=50", "", "accept-encoding", "gzip"),
                        "content-encoding"))
                .isEmpty();
        HttpResponse<byte[]> head = send("HEAD", "/library/books/" + LONG_ID, "", "accept-encoding", "gzip");
        HttpResponse<byte[]> get = send("GET", "/library/books/" + LONG_ID, "", "accept-encoding", "gzip");
        assertThat(header(head, "content-length")).isEqualTo(Integer.toString(get.body().length));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"title":"T","author":{"name":"N"}}                | title within [author.name]
            {"meta":{"labels":{"a":"1","x.y/z":null}}}         | ' within [meta.labels.a, meta.labels.x.y/z]'
            {"meta":{"labels":null},"author":null,"tags":["a"]}| meta.labels,author,tags
            {"author":{"born":null},"loan":"5s"}               | loan within [author.born]
            {}                                                 | ' within []'
            {"meta":{"labels":{}}}                             | ' within []'
            """)
    void mergePatch_namesWhatItChanges_alsoWithinFields(String patch, String named) throws Exception {
        HttpResponse<byte[]> response = send(
                "PATCH", "/library/books/b1", patch, "content-type", "Application/Merge-Patch+JSON; charset=utf-8");

        assertThat(response.statusCode()).as(text(response)).isEqualTo(200);
        assertThat(text(response)).contains("\"echo\":\"" + named + "\"");
    }

    @Test
    void plainJson_isAMergePatchToo() throws Exception {
        HttpResponse<byte[]> response = send(
                "PATCH",
                "/library/books/b1",
                "{\"meta\":{\"labels\":{\"a\":null}}}",
                "content-type",
                "application/json");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(text(response)).contains("within [meta.labels.a]");
    }

    @Test
    void ifNoneMatch_ofAMutation_isAPrecondition() throws Exception {
        String exists = "{\"what\":\"registry-error\",\"text\":\"ALREADY_EXISTS\"}";

        assertThat(send("POST", "/library:behave", exists).statusCode()).isEqualTo(409);
        HttpResponse<byte[]> response = send("POST", "/library:behave", exists, "if-none-match", "*");
        assertThat(response.statusCode()).isEqualTo(412);
        assertThat(text(response)).contains("\"status\":412").contains("\"code\":\"ALREADY_EXISTS\"");
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /library/books/b1%3Alend, 200",
        "POST, /library/books/b1%3alend, 200",
        "GET, /library/books%3Awatch, 200",
        "GET, /library/books/a%3Alend, 200",
        "GET, /%68ealthz, 200",
        "POST, /library/books/b1%3Aburn, 405",
        "GET, /library%2Fbooks, 404"
    })
    void path_encodedColon_isAColon(String method, String path, int status) throws Exception {
        assertThat(send(method, path, "").statusCode()).isEqualTo(status);
    }

    @Test
    void unsupportedBody_errorListsTheSupportedTypes() throws Exception {
        HttpResponse<byte[]> patch =
                send("PATCH", "/library/books/b1", "[]", "content-type", "application/json-patch+json");
        HttpResponse<byte[]> gzip =
                send("PUT", "/library/books/b1", "x", "content-encoding", "br", "content-type", "application/json");

        assertThat(patch.statusCode()).isEqualTo(415);
        assertThat(header(patch, "accept-patch")).contains("application/merge-patch+json");
        assertThat(header(gzip, "accept-encoding")).isEqualTo("identity");
        assertThat(header(send("OPTIONS", "/library/books/b1", ""), "accept-patch"))
                .isEqualTo(header(patch, "accept-patch"));
    }

    @Test
    void plainHttp_onEitherPort_errorAsksForTls() throws Exception {
        for (int port : new int[] {library.server.httpsPort(), library.server.grpcPort()}) {
            try (Socket socket = new Socket("localhost", port)) {
                socket.setSoTimeout(30_000);
                // More than is read at once: the answer must outlive the refusal of the rest.
                String request = "POST /x HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100000\r\n\r\n";
                socket.getOutputStream().write((request + "x".repeat(100_000)).getBytes(StandardCharsets.US_ASCII));
                String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

                assertThat(answer)
                        .startsWith("HTTP/1.1 400 ")
                        .contains("https://")
                        .endsWith("\n");
            }
        }
        Await.until(() -> library.connections.stream()
                        .filter(event -> event.startsWith("refused NOT_TLS"))
                        .count()
                == 2);
    }
}
