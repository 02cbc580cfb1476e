package io.meshkit.client.internal.calls;

import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.client.CallReport;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.Endpoint;
import io.meshkit.client.RetryPolicy;
import io.meshkit.client.TransportKind;
import io.meshkit.client.TransportStats;
import io.meshkit.client.internal.supervision.LatencyEstimator;
import io.meshkit.client.internal.threads.FakeTime;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.SharedTls;
import io.omnirelay.transport.internal.HealthProtocol;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What calls share, by a clock of the test, and nodes whose connections the test makes and breaks. For one thread. */
final class FakeCalls implements CallContext {
    final FakeTime time = new FakeTime();
    private final RetryPolicy policy =
            new RetryPolicy(Duration.ofMillis(20), Duration.ofSeconds(1), Duration.ofSeconds(5));
    private final PermitQueue permits = new PermitQueue();
    private final Map<String, Dialer> dialers = new HashMap<>();
    private final LatencyEstimator latency = new LatencyEstimator();
    private final RegionSelector regions;
    private final RegionDiscovery scout = new RegionDiscovery(this);

    FakeCalls(String... nodes) {
        List<NodeChannel> all = new ArrayList<>();
        for (String node : nodes) {
            Dialer dialer = new Dialer();
            dialers.put(node, dialer);
            NodeChannels channels = new NodeChannels(
                    new Endpoint(node, "localhost", 1, 1), SharedTls.of(new TlsMaterial(null, null, null)), null);
            all.add(new NodeChannel(channels, new TransportCounts(), dialer, this));
        }
        regions = new RegionSelector(new NodeRouter(all), null, permits::releaseAll);
    }

    Dialer dialer(String node) {
        return dialers.get(node);
    }

    int attempts() {
        return dialers.values().stream().mapToInt(dialer -> dialer.attempts).sum();
    }

    @Override
    public RegionSelector regions() {
        return regions;
    }

    @Override
    public RegionDiscovery regionDiscovery() {
        return scout;
    }

    @Override
    public PermitQueue permits() {
        return permits;
    }

    @Override
    public LatencyEstimator latency() {
        return latency;
    }

    @Override
    public long nanoTime() {
        return time.nanoTime();
    }

    @Override
    public RetryPolicy retryPolicy() {
        return policy;
    }

    @Override
    public CompletableFuture<Metadata> headers() {
        return CompletableFuture.completedFuture(new Metadata());
    }

    @Override
    public Metadata lastHeaders() {
        return new Metadata();
    }

    @Override
    public boolean schedule(Runnable task, long delayNanos) {
        return time.schedule(task, delayNanos);
    }

    @Override
    public void scheduleRetry(Runnable task, Runnable ifClosed, long delayNanos) {
        schedule(task, delayNanos);
    }

    @Override
    public boolean isClosed() {
        return false;
    }

    @Override
    public void notifyCallEnded(CallReport report) {}

    @Override
    public ClientObserver observer() {
        return new ClientObserver() {};
    }

    @Override
    public void learnLeaderFrom(NodeRouter router, NodeChannel node, MethodTraits traits, Message response) {}

    /** One node: away, it refuses connections after a while; there, it answers with what the test gives. */
    final class Dialer extends ManagedChannel implements NodeTransport {
        int attempts;
        int probes;
        int cancellations;
        /** Answers probes, but no calls. */
        boolean stuck;

        /** Fails a call at the timeout of its attempt, as a real transport does. */
        boolean enforcesTimeouts;

        boolean notServing;
        Duration answersAfter = Duration.ZERO;
        Duration probeTakes = Duration.ZERO;
        Duration probeInterval = Duration.ZERO;
        boolean away;
        /** Neither refuses nor answers. */
        boolean silent;

        /** Has accepted the connection. */
        boolean isHandshaking;

        Metadata trailers = new Metadata();
        Duration refusesAfter = Duration.ZERO;
        Status refusal = Status.UNAVAILABLE.withCause(new ConnectException("refused"));

        /** How long it takes to set up the transport. */
        Duration routesAfter = Duration.ZERO;

        @Override
        public void chooseRoute(Consumer<Route> then) {
            Route route = new Route(TransportKind.GRPC, this, null);
            if (routesAfter.isZero()) {
                then.accept(route);
            } else {
                time.schedule(() -> then.accept(route), routesAfter.toNanos());
            }
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            boolean isProbe = method.equals(HealthProbe.CHECK);
            return new ClientCall<>() {
                private boolean closed;
                private Listener<R> listener;

                @Override
                public void start(Listener<R> responses, Metadata headers) {
                    listener = responses;
                    if (isProbe) {
                        probes++;
                    } else {
                        attempts++;
                    }
                }

                @Override
                public void request(int numMessages) {}

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {
                    cancellations++;
                    close(Status.CANCELLED);
                }

                @Override
                public void halfClose() {
                    if (enforcesTimeouts && !isProbe) {
                        long timeoutNanos = options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS);
                        time.schedule(() -> close(Status.DEADLINE_EXCEEDED), timeoutNanos);
                    }
                    if (away) {
                        time.schedule(() -> close(refusal), refusesAfter.toNanos());
                    } else if (isProbe && silent) {
                        time.schedule(
                                () -> close(Status.DEADLINE_EXCEEDED),
                                policy.attemptTimeout().toNanos());
                    } else if (isProbe || !(silent || stuck)) {
                        time.schedule(this::respond, (isProbe ? probeTakes : answersAfter).toNanos());
                    }
                }

                @SuppressWarnings("unchecked") // The answer to a probe has this type.
                private void respond() {
                    if (closed) {
                        return;
                    }
                    Metadata headers = new Metadata();
                    HealthProtocol.putInterval(headers, probeInterval);
                    listener.onReady();
                    listener.onHeaders(headers);
                    listener.onMessage(
                            isProbe && notServing ? (R) Int32Value.of(HealthProbe.NOT_SERVING) : answer(method));
                    close(Status.OK);
                }

                private void close(Status status) {
                    if (!closed) {
                        closed = true;
                        listener.onClose(status, trailers);
                    }
                }

                @Override
                public void sendMessage(Q message) {}
            };
        }

        @SuppressWarnings("unchecked") // The marshaller of the answers knows their type.
        private static <R> R answer(MethodDescriptor<?, R> method) {
            MethodDescriptor.PrototypeMarshaller<R> marshaller =
                    (MethodDescriptor.PrototypeMarshaller<R>) method.getResponseMarshaller();
            return marshaller.getMessagePrototype();
        }

        @Override
        public boolean isTcpHandshakeInProgress() {
            return isHandshaking;
        }

        @Override
        public void recordResponse(Route route) {}

        @Override
        public void recordFailure(Route route, boolean connected) {}

        @Override
        public TransportStats.Node stats(TransportCounts counts) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }

        @Override
        public String authority() {
            return "localhost";
        }
    }
}
