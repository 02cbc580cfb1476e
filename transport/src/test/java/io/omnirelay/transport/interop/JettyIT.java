package io.omnirelay.transport.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.test.v1.SimpleRequest;
import io.omnirelay.test.v1.SimpleResponse;
import io.omnirelay.transport.LibraryFixture;
import io.omnirelay.transport.grpc.InteropFixture;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import org.eclipse.jetty.http.HttpFields;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * HTTP/3 as Jetty's client speaks it, over quiche. Its streams show trailers, so that it is also a witness, whom
 * nobody here wrote, of gRPC over HTTP/3.
 *
 * <p>Only what Jetty 12.1.5 can do: short answers with a body, and events, fail in its own stream code
 * (QUICHE_ERR_INVALID_STREAM_STATE, "already released"), with this server; see docs/reference/transport.md.
 */
@Timeout(60)
class JettyIT {
    private static final String UNARY = "/omnirelay.test.v1.InteropService/UnaryCall";

    @TempDir
    Path directory;

    @Test
    void post_isAnswered() throws Exception {
        try (LibraryFixture library = new LibraryFixture();
                JettyHttp3 client = new JettyHttp3(library.server.httpsPort(), directory)) {
            String title = "t".repeat(100_000);
            JettyHttp3.Answer answer = client.send(
                    "POST",
                    "/library/books",
                    HttpFields.build().add("content-type", "application/json"),
                    ("{\"book\":{\"title\":\"" + title + "\"}}").getBytes(StandardCharsets.UTF_8));

            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.text()).contains(title);
        }
    }

    private static HttpFields.Mutable grpc() {
        return HttpFields.build().add("content-type", "application/grpc").add("te", "trailers");
    }

    private static byte[] frame(SimpleRequest request) {
        byte[] message = request.toByteArray();
        return ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
    }

    @Test
    void grpc_ok_messageThenTrailers() throws Exception {
        try (InteropFixture server = new InteropFixture();
                JettyHttp3 client = new JettyHttp3(server.server.httpsPort(), directory)) {
            JettyHttp3.Answer answer = client.send(
                    "POST",
                    UNARY,
                    grpc().add("x-grpc-test-echo-initial", "initial")
                            .add(
                                    "x-grpc-test-echo-trailing-bin",
                                    Base64.getEncoder().encodeToString(new byte[] {1, 2, 3})),
                    frame(SimpleRequest.newBuilder().setResponseSize(70_000).build()));

            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.headers().get("content-type")).isEqualTo("application/grpc");
            assertThat(answer.headers().get("x-grpc-test-echo-initial")).isEqualTo("initial");
            assertThat(answer.headers().get("grpc-status")).isNull();
            assertThat(answer.body()[0]).isZero();
            SimpleResponse response =
                    SimpleResponse.parseFrom(Arrays.copyOfRange(answer.body(), 5, answer.body().length));
            assertThat(response.getPayload().size()).isEqualTo(70_000);
            assertThat(answer.trailers()).isNotNull();
            assertThat(answer.trailers().get("grpc-status")).isEqualTo("0");
            assertThat(answer.trailers().get("x-grpc-test-echo-trailing-bin")).isIn("AQID", "AQID==");
        }
    }

    @Test
    void grpc_unknownMethod_isUnimplemented() throws Exception {
        try (InteropFixture server = new InteropFixture();
                JettyHttp3 client = new JettyHttp3(server.server.httpsPort(), directory)) {
            JettyHttp3.Answer answer = client.send("POST", "/no.Service/Method", grpc(), new byte[5]);

            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.headers().get("grpc-status")).isEqualTo("12");
        }
    }
}
