package io.omnirelay.transport.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.omnirelay.test.v1.SimpleRequest;
import io.omnirelay.test.v1.SimpleResponse;
import io.omnirelay.transport.LibraryFixture;
import io.omnirelay.transport.TestPki;
import io.omnirelay.transport.grpc.InteropFixture;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tech.kwik.core.log.NullLogger;
import tech.kwik.core.packet.QuicPacket;
import tech.kwik.flupke.Http3ClientBuilder;

/** HTTP/3 as flupke speaks it: QUIC, TLS and QPACK in plain Java, nothing of it shared with the server. */
@Timeout(60)
class FlupkeIT {
    @TempDir
    Path directory;

    private static HttpClient client() {
        return new Http3ClientBuilder()
                .connectTimeout(Duration.ofSeconds(10))
                .trustManager(TestPki.trustManager())
                .logger(new HoldingLogger())
                .build();
    }

    private static <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> body) throws Exception {
        return client().send(request, body);
    }

    /** Says how far a request without an answer has got in the server, and where the threads of both sides wait. */
    private <T> HttpResponse<T> send(LibraryFixture library, HttpRequest request, HttpResponse.BodyHandler<T> body)
            throws Exception {
        try {
            return send(request, body);
        } catch (IOException | InterruptedException e) {
            String server = "The server's connections: " + library.connections + ". The requests that it has finished: "
                    + library.summaries;
            // Unlike Thread.getAllStackTraces, this has the virtual threads, on which the server runs calls.
            Path threads = directory.resolve("threads.txt");
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpThreads(threads.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
            System.out.println(Files.readString(threads));
            throw new AssertionError(
                    request + " got no answer. " + server + ". The test's output has the packets and the threads", e);
        }
    }

    /**
     * flupke's QUIC sends its ClientHello before it records that it has, and an answer in between fails the handshake. It
     * logs each datagram before it processes it, so the logger can hold the answer back until the caller is ready.
     */
    private static final class HoldingLogger extends NullLogger {
        private final Thread caller = Thread.currentThread();
        private volatile boolean ready;

        /** The packets are in the test's output, which shows who fell silent if a request hangs. */
        @Override
        public void sent(Instant time, List<QuicPacket> packets) {
            System.out.println(time + " sent " + packets);
        }

        @Override
        public void received(Instant time, int datagram, QuicPacket packet) {
            System.out.println(time + " received " + packet);
        }

        @Override
        public void warn(String message) {
            System.out.println(Instant.now() + " " + message);
        }

        @Override
        public void error(String message) {
            warn(message);
        }

        @Override
        public void error(String message, Throwable error) {
            warn(message + ": " + error);
        }

        @Override
        public void raw(String message, ByteBuffer data, int offset, int length) {
            while (!ready) {
                ready = Arrays.stream(caller.getStackTrace())
                        .noneMatch(frame -> frame.getMethodName().equals("startHandshake"));
            }
        }
    }

    private static HttpRequest.Builder to(int port, String path) {
        return HttpRequest.newBuilder(URI.create("https://localhost:" + port + path))
                .timeout(Duration.ofSeconds(30));
    }

    @Test
    void get_isAnswered() throws Exception {
        try (LibraryFixture library = new LibraryFixture()) {
            HttpResponse<String> answer = send(
                    library, to(library.server.httpsPort(), "/library/books/b1").build(), BodyHandlers.ofString());

            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.headers().firstValue("x-omnirelay-transport")).hasValue("http3;json");
            assertThat(answer.body()).contains("\"id\":\"b1\"");
        }
    }

    @Test
    void post_isAnswered() throws Exception {
        try (LibraryFixture library = new LibraryFixture()) {
            String title = "t".repeat(300_000);
            HttpResponse<String> answer = send(
                    library,
                    to(library.server.httpsPort(), "/library/books")
                            .header("content-type", "application/json")
                            .POST(BodyPublishers.ofString("{\"book\":{\"title\":\"" + title + "\"}}"))
                            .build(),
                    BodyHandlers.ofString());

            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.body()).contains(title);
        }
    }

    @Test
    void events_areStreamed() throws Exception {
        try (LibraryFixture library = new LibraryFixture()) {
            HttpResponse<String> answer = send(
                    library,
                    to(library.server.httpsPort(), "/library/books:watch?count=3")
                            .build(),
                    BodyHandlers.ofString());

            assertThat(answer.headers().firstValue("content-type")).hasValue("text/event-stream; charset=utf-8");
            assertThat(answer.body().lines().filter(line -> line.startsWith("data: ")))
                    .hasSize(3);
        }
    }

    @Test
    void unknownPath_isProblem() throws Exception {
        try (LibraryFixture library = new LibraryFixture()) {
            HttpResponse<String> answer =
                    send(library, to(library.server.httpsPort(), "/nowhere").build(), BodyHandlers.ofString());

            assertThat(answer.statusCode()).isEqualTo(404);
            assertThat(answer.headers().firstValue("content-type")).hasValue("application/problem+json");
        }
    }

    @Test
    void grpc_message_isFramed() throws Exception {
        try (InteropFixture server = new InteropFixture()) {
            byte[] message =
                    SimpleRequest.newBuilder().setResponseSize(70_000).build().toByteArray();
            byte[] frame = ByteBuffer.allocate(5 + message.length)
                    .put((byte) 0)
                    .putInt(message.length)
                    .put(message)
                    .array();
            HttpResponse<byte[]> answer = send(
                    to(server.server.httpsPort(), "/omnirelay.test.v1.InteropService/UnaryCall")
                            .header("content-type", "application/grpc")
                            .header("te", "trailers")
                            .POST(BodyPublishers.ofByteArray(frame))
                            .build(),
                    BodyHandlers.ofByteArray());

            assertThat(answer.headers().firstValue("content-type")).hasValue("application/grpc");
            ByteBuffer body = ByteBuffer.wrap(answer.body());
            assertThat(body.get()).isZero();
            assertThat(body.getInt()).isEqualTo(body.remaining());
            SimpleResponse response =
                    SimpleResponse.parseFrom(Arrays.copyOfRange(answer.body(), 5, answer.body().length));
            assertThat(response.getPayload().size()).isEqualTo(70_000);
            assertThat(response.getTransport()).contains("http3");
        }
    }

    @Test
    void serverOfAnotherAuthority_isNotTrusted() {
        try (LibraryFixture library = new LibraryFixture()) {
            HttpClient strict = new Http3ClientBuilder()
                    .connectTimeout(Duration.ofSeconds(10))
                    .build();

            assertThatThrownBy(() -> strict.send(
                            to(library.server.httpsPort(), "/healthz").build(), BodyHandlers.ofString()))
                    .isInstanceOf(IOException.class);
        }
    }
}
