package io.omnirelay.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.omnirelay.transport.client.OmniRelayChannel;
import io.omnirelay.transport.client.http3.Http3Channel;
import io.omnirelay.transport.client.session.SessionChannel;
import io.omnirelay.transport.client.session.SessionOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls a {@link CallProbe} with any bytes over one transport. */
final class ProbeClient implements AutoCloseable {
    enum Transport {
        GRPC_PORT,
        GRPC_OVER_HTTPS,
        GRPC_OVER_HTTP3,
        SESSION,
        REST_HTTP2,
        REST_HTTP1
    }

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private static final SessionOptions ALL_IN_SESSIONS =
            new SessionOptions(1_024, 256, 256 << 10, 500 << 10, 16 << 20, Duration.ofSeconds(10), true);

    private final int httpsPort;
    private ManagedChannel connection;
    private Channel channel;
    private HttpClient http;

    ProbeClient(CallProbe probe, Transport transport) {
        httpsPort = probe.server.httpsPort();
        switch (transport) {
            case GRPC_PORT, SESSION -> connection = http2(probe.server.grpcPort());
            case GRPC_OVER_HTTPS -> connection = http2(httpsPort);
            case GRPC_OVER_HTTP3 ->
                connection = Http3Channel.builder("localhost", httpsPort)
                        .tls(TestPki.anonymous())
                        .build();
            case REST_HTTP2, REST_HTTP1 ->
                http = HttpClient.newBuilder()
                        .version(
                                transport == Transport.REST_HTTP2
                                        ? HttpClient.Version.HTTP_2
                                        : HttpClient.Version.HTTP_1_1)
                        .sslContext(TestPki.sslContext(false))
                        .build();
        }
        channel = transport == Transport.SESSION
                ? new SessionChannel(connection, ALL_IN_SESSIONS, Metadata::new)
                : connection;
    }

    private static ManagedChannel http2(int port) {
        return OmniRelayChannel.builder("localhost", port)
                .tls(TestPki.anonymous())
                .build();
    }

    Status.Code call(String script, byte... request) throws Exception {
        return start(script, Duration.ofSeconds(30), request).get(30, TimeUnit.SECONDS);
    }

    /** Cancelling the result cancels the call. */
    CompletableFuture<Status.Code> start(String script, Duration timeout, byte... request) {
        return http == null ? grpc(CallProbe.BEHAVE, script, timeout, 2, request) : rest(script, timeout, request);
    }

    /** @param responses how many messages the client reads */
    CompletableFuture<Status.Code> grpc(String name, String script, Duration timeout, int responses, byte[] request) {
        ClientCall<byte[], byte[]> call = channel.newCall(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setFullMethodName(name)
                        .setType(
                                name.equals(CallProbe.BEHAVE)
                                        ? MethodDescriptor.MethodType.UNARY
                                        : MethodDescriptor.MethodType.SERVER_STREAMING)
                        .build(),
                CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
        CompletableFuture<Status.Code> result = new CompletableFuture<>();
        Metadata headers = new Metadata();
        headers.put(CallProbe.SCRIPT, script);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.complete(status.getCode());
                    }
                },
                headers);
        call.request(responses);
        call.sendMessage(request);
        call.halfClose();
        return onCancel(result, () -> call.cancel("as scripted", null));
    }

    private CompletableFuture<Status.Code> rest(String script, Duration timeout, byte[] request) {
        CompletableFuture<HttpResponse<Void>> response = http.sendAsync(
                HttpRequest.newBuilder(URI.create("https://localhost:" + httpsPort + "/library:behave"))
                        .header("content-type", "application/x-protobuf")
                        .header("x-meshkit-timeout", timeout.toMillis() + "ms")
                        .header(CallProbe.HEADER, script)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(request))
                        .build(),
                HttpResponse.BodyHandlers.discarding());
        CompletableFuture<Status.Code> result = new CompletableFuture<>();
        response.whenComplete(
                (answer, failure) -> result.complete(answer == null ? Status.Code.CANCELLED : code(answer)));
        return onCancel(result, () -> response.cancel(true));
    }

    private static Status.Code code(HttpResponse<?> response) {
        return switch (response.statusCode()) {
            case 200 -> Status.Code.OK;
            case 400 -> Status.Code.INVALID_ARGUMENT;
            case 403 -> Status.Code.PERMISSION_DENIED;
            case 413, 429 -> Status.Code.RESOURCE_EXHAUSTED;
            case 500 -> Status.Code.INTERNAL;
            case 504 -> Status.Code.DEADLINE_EXCEEDED;
            default -> throw new AssertionError(response);
        };
    }

    private static <T> CompletableFuture<T> onCancel(CompletableFuture<T> result, Runnable cancel) {
        result.whenComplete((value, failure) -> {
            if (result.isCancelled()) {
                cancel.run();
            }
        });
        return result;
    }

    @Override
    public void close() {
        if (http == null) {
            connection.shutdownNow();
        } else {
            http.shutdownNow();
        }
    }
}
