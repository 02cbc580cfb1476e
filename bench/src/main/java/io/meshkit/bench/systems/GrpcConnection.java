package io.meshkit.bench.systems;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A plain gRPC connection to one of several nodes, without a client library's retries or pooling. Thread-safe. */
final class GrpcConnection implements AutoCloseable {
    private static final long CALL_SECONDS = 5;

    private final List<InetSocketAddress> nodes;
    private final @Nullable SslContext tls;
    private int node;
    private ManagedChannel channel;

    /**
     * @param tls   null for plain text
     * @param first the index of the node to begin with, modulo their number
     */
    GrpcConnection(List<InetSocketAddress> nodes, @Nullable SslContext tls, int first) {
        this.nodes = nodes;
        this.tls = tls;
        this.node = first;
        this.channel = open();
    }

    private ManagedChannel open() {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(nodes.get(node % nodes.size()))
                .directExecutor()
                .disableRetry();
        return (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
    }

    /** The channel, which goes to the next node if it could not connect to the last one. */
    private synchronized ManagedChannel channel() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.shutdownNow();
            node++;
            channel = open();
        }
        return channel;
    }

    /** Sends one request and returns the only response, even if the method is declared as a stream. */
    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws IOException {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
        try {
            return ClientCalls.blockingUnaryCall(channel(), method, options, request);
        } catch (StatusRuntimeException e) {
            throw new IOException(e);
        }
    }

    /** Sends one request and passes on the responses until the stream ends. */
    <Q, R> void stream(MethodDescriptor<Q, R> method, Q request, Consumer<R> onResponse) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        ClientCall<Q, R> call = channel().newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        onResponse.accept(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.countDown();
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        ended.await();
    }

    @Override
    public synchronized void close() {
        channel.shutdownNow();
    }
}
