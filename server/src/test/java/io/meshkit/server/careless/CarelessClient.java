package io.meshkit.server.careless;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.server.careless.Episode.Habit;
import io.meshkit.server.careless.Episode.Transport;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.omnirelay.session.v1.SessionCall;
import io.omnirelay.session.v1.SessionFrame;
import io.omnirelay.session.v1.SessionHeader;
import io.omnirelay.session.v1.SessionServiceGrpc;
import io.omnirelay.transport.transcoding.FieldPath;
import io.omnirelay.transport.transcoding.HttpBinding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/** Plays episodes against one node. What it has left open stays open until it is closed. */
final class CarelessClient implements AutoCloseable {
    private static final int CALLS_PER_CONNECTION = 250;
    private static final long HANG_MS = 120_000;
    private static final byte[] GARBAGE = {(byte) 0xFF};

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return new byte[0];
        }
    };

    private final TestQuorum quorum;
    private final QuorumFiles.Member node;
    private final SSLContext tls;
    private final String authorization;
    private final List<RawConnection> connections = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    CarelessClient(TestQuorum quorum, String node, SSLContext tls, String token) {
        this.quorum = quorum;
        this.node = quorum.member(node);
        this.tls = tls;
        this.authorization = "Bearer " + token;
    }

    /** Makes all calls at once, and waits for those that the client reads. An RPC that a transport lacks uses gRPC. */
    void play(Episode episode) throws IOException, InterruptedException {
        boolean unary = !episode.method().isServerStreaming();
        if (episode.transport() == Transport.HTTP3) {
            overHttp3(episode);
            return;
        }
        List<RawConnection> own = new ArrayList<>();
        for (int done = 0; done < episode.calls(); done += CALLS_PER_CONNECTION) {
            boolean https = episode.transport() == Transport.REST || episode.transport() == Transport.GRPC_OVER_HTTPS;
            RawConnection connection =
                    new RawConnection(tls, https ? node.https() : node.grpc(), episode.habit() != Habit.NEVER_READS);
            connections.add(connection);
            own.add(connection);
            int calls = Math.min(CALLS_PER_CONNECTION, episode.calls() - done);
            List<HttpBinding> routes = HttpBinding.of(episode.method());
            if (episode.transport() == Transport.SESSION && unary) {
                overSession(connection, episode, calls);
            } else if (episode.transport() == Transport.REST && !routes.isEmpty()) {
                overRest(connection, episode, routes.getFirst(), calls);
            } else {
                List<byte[]> messages = episode.requests().stream()
                        .map(request -> framed(payload(episode, request)))
                        .toList();
                repeat(connection, episode, grpcHeaders(episode.fullMethodName(), episode.habit()), messages, calls);
            }
        }
        for (RawConnection connection : own) {
            if (episode.habit() == Habit.NEVER_READS) {
                // The answers of a session, and those of a node that holds back, do not show.
                connection.awaitAnswers(episode.transport() == Transport.SESSION ? 0 : 1_000);
            } else if (episode.habit() != Habit.SENDS_MOST_OF_THE_REQUEST
                    && !episode.method().isClientStreaming()) {
                assertThat(unary ? connection.awaitEnds(HANG_MS) : connection.awaitAnswers(HANG_MS))
                        .as("every call is answered")
                        .isTrue();
            }
        }
    }

    private static byte[] payload(Episode episode, Message request) {
        return episode.habit() == Habit.SENDS_GARBAGE ? GARBAGE : request.toByteArray();
    }

    private static byte[] framed(byte[] message) {
        return ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
    }

    private Map<String, String> headers(String method, String path, Habit habit) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(":method", method);
        headers.put(":scheme", "https");
        headers.put(":path", path);
        headers.put(":authority", "localhost");
        headers.put("authorization", authorization);
        if (habit == Habit.SENDS_AN_ODD_HEADER) {
            headers.put("-bin", "not base64!");
        }
        return headers;
    }

    private Map<String, String> grpcHeaders(String fullMethodName, Habit habit) {
        Map<String, String> headers = headers("POST", "/" + fullMethodName, habit);
        headers.put("content-type", "application/grpc");
        headers.put("te", "trailers");
        if (habit == Habit.SENDS_AFTER_THE_DEADLINE) {
            headers.put("grpc-timeout", "1n");
        }
        return headers;
    }

    private static void repeat(
            RawConnection connection, Episode episode, Map<String, String> headers, List<byte[]> body, int calls)
            throws InterruptedException {
        boolean whole = episode.habit() != Habit.SENDS_MOST_OF_THE_REQUEST;
        boolean end = whole && !episode.method().isClientStreaming();
        for (int i = 0; i < calls; i++) {
            int stream = connection.open(headers, end && body.isEmpty());
            for (int part = 0; part < body.size(); part++) {
                byte[] bytes = body.get(part);
                boolean last = part == body.size() - 1;
                if (!connection.send(stream, bytes, last && !whole ? bytes.length - 1 : bytes.length, last && end)) {
                    return;
                }
            }
            if (episode.habit() == Habit.CANCELS) {
                connection.reset(stream);
            }
        }
    }

    private void overRest(RawConnection connection, Episode episode, HttpBinding route, int calls)
            throws InterruptedException {
        Message request = episode.requests().getFirst();
        String path = route.path().text();
        for (FieldPath variable : route.variables()) {
            path = path.replaceFirst("\\{[^}]*}", inUrl(variable.read(request)));
        }
        String query = route.queryFields().stream()
                .filter(field -> !field.last().isRepeated() && field.isSet(request))
                .filter(field -> !(field.read(request) instanceof Message))
                .map(field -> field.jsonName() + "=" + inUrl(field.read(request)))
                .collect(Collectors.joining("&"));
        Map<String, String> headers =
                headers(route.method(), query.isEmpty() ? path : path + "?" + query, episode.habit());
        if (episode.habit() == Habit.SENDS_AFTER_THE_DEADLINE) {
            headers.put("x-meshkit-timeout", "1ms");
        }
        Message body = route.bodyField() == null
                ? request
                : (Message) route.bodyField().read(request);
        byte[] bytes = route.body().isEmpty() || body == null ? new byte[0] : payload(episode, body);
        if (!route.body().isEmpty()) {
            headers.put("content-type", "application/x-protobuf");
        }
        headers.put("accept", episode.method().isServerStreaming() ? "*/*" : "application/json");
        repeat(connection, episode, headers, bytes.length == 0 ? List.of() : List.of(bytes), calls);
    }

    private static String inUrl(Object value) {
        return URLEncoder.encode(Ascii.truncate(String.valueOf(value), 300, ""), UTF_8);
    }

    private void overSession(RawConnection connection, Episode episode, int calls) throws InterruptedException {
        ByteString payload =
                ByteString.copyFrom(payload(episode, episode.requests().getFirst()));
        int callsPerFrame = Math.max(1, (512 << 10) / (payload.size() + 100));
        List<byte[]> frames = new ArrayList<>();
        for (int first = 1; first <= calls; first += callsPerFrame) {
            SessionFrame.Builder frame = SessionFrame.newBuilder().addHeaders(header("authorization", authorization));
            if (episode.habit() == Habit.SENDS_AN_ODD_HEADER) {
                frame.addHeaders(header("-bin", "x"));
            }
            for (int id = first; id < first + callsPerFrame && id <= calls; id++) {
                frame.addCalls(SessionCall.newBuilder()
                        .setId(id)
                        .setMethod(episode.fullMethodName())
                        .setPayload(payload)
                        .setTimeoutNanos(episode.habit() == Habit.SENDS_AFTER_THE_DEADLINE ? 1 : 0));
            }
            frames.add(framed(frame.build().toByteArray()));
        }
        String open = SessionServiceGrpc.getOpenMethod().getFullMethodName();
        repeat(connection, episode, grpcHeaders(open, Habit.READS), frames, 1);
    }

    private static SessionHeader header(String name, String value) {
        return SessionHeader.newBuilder()
                .setName(name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    /** This uses a real client, which cancels a call if the habit is one that it does not allow. */
    private void overHttp3(Episode episode) throws InterruptedException {
        MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(episode.fullMethodName())
                .build();
        List<byte[]> messages =
                episode.requests().stream().map(each -> payload(episode, each)).toList();
        CountDownLatch unanswered = new CountDownLatch(episode.calls());
        for (int i = 0; i < episode.calls(); i++) {
            if (i % CALLS_PER_CONNECTION == 0) {
                channels.add(quorum.http3(node.node()));
            }
            ClientCall<byte[], byte[]> call = channels.getLast().newCall(method, CallOptions.DEFAULT);
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
            call.start(new Answered(unanswered), headers);
            messages.forEach(call::sendMessage);
            call.halfClose();
            switch (episode.habit()) {
                case READS, SENDS_GARBAGE -> call.request(Integer.MAX_VALUE);
                case NEVER_READS -> {}
                case CANCELS, SENDS_AFTER_THE_DEADLINE, SENDS_MOST_OF_THE_REQUEST, SENDS_AN_ODD_HEADER ->
                    call.cancel("careless", null);
            }
        }
        boolean reads = episode.habit() != Habit.NEVER_READS;
        assertThat(unanswered.await(reads ? HANG_MS : 1_000, TimeUnit.MILLISECONDS) || !reads)
                .as("every call is answered")
                .isTrue();
    }

    private static final class Answered extends ClientCall.Listener<byte[]> {
        private final CountDownLatch unanswered;
        private boolean counted;

        Answered(CountDownLatch unanswered) {
            this.unanswered = unanswered;
        }

        @Override
        public void onHeaders(Metadata headers) {
            if (!counted) {
                counted = true;
                unanswered.countDown();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            onHeaders(trailers);
        }
    }

    @Override
    public void close() {
        connections.forEach(RawConnection::close);
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
