package io.omnirelay.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.meshkit.testing.Await;
import io.omnirelay.test.v1.BehaveResponse;
import io.omnirelay.test.v1.LibraryServiceGrpc;
import io.omnirelay.transport.server.OmniRelayServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** A server whose service fails as a header of the call says, and records the events of each of its listeners. */
final class CallProbe implements AutoCloseable {
    static final String HEADER = "x-script";
    static final Metadata.Key<String> SCRIPT = Metadata.Key.of(HEADER, Metadata.ASCII_STRING_MARSHALLER);
    static final String BEHAVE = LibraryServiceGrpc.getBehaveMethod().getFullMethodName();

    final OmniRelayServer server;
    volatile boolean rejecting;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, List<String>> events = new ConcurrentHashMap<>();
    private final AtomicInteger ids = new AtomicInteger();

    CallProbe(TransportLimits.Builder limits) {
        ServiceDescriptor library = LibraryServiceGrpc.getServiceDescriptor();
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(library);
        library.getMethods().forEach(method -> add(service, method));
        try {
            server = OmniRelayServer.builder()
                    .tls(TestPki.server())
                    .limits(limits.build())
                    .executor(task -> {
                        if (rejecting) {
                            throw new RejectedExecutionException();
                        }
                        threads.execute(task);
                    })
                    .services(List.of(service.build()))
                    .start();
        } catch (BindFailedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a value for {@link #SCRIPT} that belongs to one call. */
    String script(String behaviour) {
        return behaviour + " " + ids.incrementAndGet();
    }

    List<String> events(String script) {
        return events.computeIfAbsent(script, unused -> new CopyOnWriteArrayList<>());
    }

    void await(String script, String event) throws Exception {
        Await.until(() -> events(script).contains(event));
    }

    /** Waits for the end of a call, and returns the listener's last event. */
    String end(String script) throws Exception {
        Await.until(() -> events(script).stream().anyMatch(CallProbe::isEnd));
        List<String> seen = events(script);
        return seen.get(seen.size() - 1);
    }

    /** Checks that every listener so far ends exactly once, and gets no event afterwards. */
    void assertEveryListenerEndsOnce() throws Exception {
        for (Map.Entry<String, List<String>> call : events.entrySet()) {
            if (call.getValue().contains("started")) {
                assertThat(end(call.getKey())).as(call.getKey()).isIn("onComplete", "onCancel");
                assertThat(call.getValue()).filteredOn(CallProbe::isEnd).hasSize(1);
            }
        }
    }

    private static boolean isEnd(String event) {
        return event.startsWith("onComplete") || event.startsWith("onCancel");
    }

    private <Q, R> void add(ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method) {
        ServerCallHandler<Q, R> handler = (call, headers) -> new Scripted<>(call, headers.get(SCRIPT));
        service.addMethod(method, handler);
    }

    private final class Scripted<Q, R> extends ServerCall.Listener<Q> {
        private final ServerCall<Q, R> call;
        private final String behaviour;
        private final List<String> seen;

        Scripted(ServerCall<Q, R> call, String script) {
            this.call = call;
            this.behaviour = script.substring(0, script.indexOf(' '));
            this.seen = events(script);
            call.request(2);
            failIn("startCall");
            if (behaviour.equals("refuse")) {
                call.close(Status.PERMISSION_DENIED, new Metadata());
            }
            seen.add("started");
        }

        private void failIn(String step) {
            if (behaviour.equals("exception-in-" + step)) {
                throw new IllegalStateException("as scripted");
            }
            if (behaviour.equals("error-in-" + step)) {
                throw new StackOverflowError("as scripted");
            }
        }

        @Override
        public void onMessage(Q message) {
            seen.add("onMessage");
            failIn("onMessage");
        }

        @Override
        public void onHalfClose() {
            seen.add("onHalfClose");
            failIn("onHalfClose");
            if (behaviour.equals("hang")) {
                return;
            }
            call.sendHeaders(new Metadata());
            switch (behaviour) {
                case "no-response" -> {}
                case "two-responses" -> {
                    send(BehaveResponse.getDefaultInstance());
                    send(BehaveResponse.getDefaultInstance());
                }
                case "wrong-type" -> send("not a message");
                case "not-utf-8" -> send(notUtf8());
                case "large" -> send(bytes(200_000));
                case "flood" -> {
                    for (int i = 0; i < 400; i++) {
                        send(bytes(10_000));
                    }
                    seen.add("ready " + call.isReady());
                }
                default -> send(BehaveResponse.getDefaultInstance());
            }
            call.close(Status.OK, new Metadata());
            failIn("close");
        }

        @SuppressWarnings("unchecked") // Some scripts send the wrong type on purpose.
        private void send(Object message) {
            call.sendMessage((R) message);
        }

        @Override
        public void onComplete() {
            ended("onComplete");
        }

        @Override
        public void onCancel() {
            ended("onCancel");
        }

        private void ended(String event) {
            seen.add(Context.current().isCancelled() ? event : event + " in a context that is not cancelled");
            failIn(event);
        }
    }

    private static BehaveResponse bytes(int count) {
        return BehaveResponse.newBuilder()
                .setData(ByteString.copyFrom(new byte[count]))
                .build();
    }

    private static BehaveResponse notUtf8() {
        UnknownFieldSet.Field text = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(new byte[] {-1}))
                .build();
        return BehaveResponse.newBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(BehaveResponse.TEXT_FIELD_NUMBER, text)
                        .build())
                .build();
    }

    @Override
    public void close() {
        server.close();
        threads.shutdownNow();
    }
}
