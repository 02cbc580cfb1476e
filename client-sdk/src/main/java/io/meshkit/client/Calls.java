package io.meshkit.client;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.meshkit.client.internal.calls.CallContext;
import io.meshkit.client.internal.calls.CallTask;
import io.meshkit.client.internal.calls.MethodTraits;
import io.meshkit.client.internal.calls.NodeChannel;
import io.meshkit.client.internal.calls.NodeRouter;
import io.meshkit.client.internal.calls.PermitQueue;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.ReadInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes the calls of one client, and has what they share. Thread-safe. */
final class Calls implements CallContext {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final long RELEARN_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LEARN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final CallSettings LEARNING =
            CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(2)).withRetries(false);

    private final RetryPolicy retryPolicy;
    private final @Nullable Supplier<String> token;
    private final List<Consumer<CallReport>> listeners;
    private final ClientObserver observer;
    private final PermitQueue permits = new PermitQueue();
    private final ScheduledThreadPoolExecutor scheduler;
    private final ConcurrentMap<MethodDescriptor<?, ?>, MethodTraits> traits = new ConcurrentHashMap<>();
    private final AtomicLong learnedAtNanos = new AtomicLong(System.nanoTime() - RELEARN_NANOS);
    private NodeRouter router = new NodeRouter(List.of());
    private volatile boolean used;
    private volatile boolean closed;

    Calls(
            RetryPolicy retryPolicy,
            @Nullable Supplier<String> token,
            List<Consumer<CallReport>> listeners,
            ClientObserver observer) {
        this.retryPolicy = retryPolicy;
        this.token = token;
        this.listeners = listeners;
        this.observer = observer;
        this.scheduler = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "meshkit-client-retry");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Before the first call. */
    void to(List<NodeChannel> nodes) {
        router = new NodeRouter(nodes);
    }

    /**
     * What depends on the future runs where the answer arrives, and must not block.
     *
     * @param own the client makes it for itself
     */
    <Q extends Message, R extends Message> CompletableFuture<Reply<R>> start(
            MethodDescriptor<Q, R> method, Q request, CallSettings settings, boolean own) {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the client is closed"));
        }
        if (router.nodes().isEmpty()) {
            return CompletableFuture.failedFuture(Fake.unanswered(method.getBareMethodName()));
        }
        learnLeader(traits(method).prefersLeader(request));
        return task(method, request, settings, own).start();
    }

    private <Q extends Message, R extends Message> CallTask<Q, R> task(
            MethodDescriptor<Q, R> method, Q request, CallSettings settings, boolean own) {
        return new CallTask<>(this, method, traits(method), request, settings, observer.callStarted(method, own));
    }

    private MethodTraits traits(MethodDescriptor<?, ?> method) {
        return traits.computeIfAbsent(method, MethodTraits::of);
    }

    /**
     * Asks who leads, beside the call and not before it: the first call of a client never waits for it, and a client
     * of one call never asks.
     */
    private void learnLeader(boolean wanted) {
        boolean first = !used;
        used = true;
        if (!wanted || first || router.nodes().size() < 2) {
            return;
        }
        long now = System.nanoTime();
        long last = learnedAtNanos.get();
        long age = now - last;
        if (age < (router.leader() == null ? LEARN_NANOS : RELEARN_NANOS) || !learnedAtNanos.compareAndSet(last, now)) {
            return;
        }
        var unused = task(
                        QuorumServiceGrpc.getGetQuorumStatusMethod(),
                        GetQuorumStatusRequest.getDefaultInstance(),
                        LEARNING,
                        true)
                .start();
    }

    /** Runs it again and again, on the thread of {@link #later}. */
    void every(long ms, Runnable task) {
        var unused = scheduler.scheduleWithFixedDelay(task, ms, ms, TimeUnit.MILLISECONDS);
    }

    /** No call begins any more, and none is repeated. */
    void close() {
        closed = true;
        scheduler.shutdownNow();
    }

    @Override
    public NodeRouter router() {
        return router;
    }

    @Override
    public PermitQueue permits() {
        return permits;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public RetryPolicy retryPolicy() {
        return retryPolicy;
    }

    @Override
    public Metadata headers() {
        Metadata headers = new Metadata();
        if (token != null) {
            headers.put(AUTHORIZATION, "Bearer " + token.get());
        }
        return headers;
    }

    @Override
    public boolean later(Runnable task, long delayNanos) {
        try {
            var unused = scheduler.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    @Override
    public void ended(CallReport report) {
        listeners.forEach(listener -> Callbacks.tell("a listener to calls", () -> listener.accept(report)));
    }

    @Override
    public ClientObserver observer() {
        return observer;
    }

    @Override
    public void observe(NodeChannel node, MethodTraits traits, Message response) {
        if (response instanceof GetQuorumStatusResponse status) {
            router.learnLeader(status.getLeader());
        } else if (traits.info() != null && response.hasField(traits.info())) {
            String role = ((ReadInfo) response.getField(traits.info())).getRole();
            if (role.equals("leader")) {
                router.learnLeader(node.node());
            } else {
                router.notLeader(node);
            }
        }
    }
}
