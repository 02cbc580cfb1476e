package io.meshkit.server.isolation;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.api.RegistryException;
import io.omnirelay.transport.GrpcErrors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** One call of any RPC, unary or streaming, with everything that its caller receives. */
final class RecordedCall extends ClientCall.Listener<Message> {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final long LIMIT_MINUTES = 3;

    private final List<Message> messages = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile RegistryException error;

    private RecordedCall() {}

    /** @param token empty: none */
    static RecordedCall start(
            Channel channel, String token, MethodDescriptor<Message, Message> method, Message request) {
        RecordedCall recorded = new RecordedCall();
        ClientCall<Message, Message> call = channel.newCall(method, CallOptions.DEFAULT);
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        call.start(recorded, headers);
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        call.halfClose();
        return recorded;
    }

    @Override
    public void onHeaders(Metadata headers) {
        begun.complete(true);
    }

    @Override
    public void onMessage(Message message) {
        messages.add(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        error = status.isOk() ? null : GrpcErrors.of(status, trailers);
        ended.complete(null);
        begun.complete(false);
    }

    /** Waits until the node has accepted or refused the call. */
    RecordedCall awaitBegin() {
        begun.orTimeout(LIMIT_MINUTES, TimeUnit.MINUTES).join();
        return this;
    }

    RecordedCall awaitEnd() {
        ended.orTimeout(LIMIT_MINUTES, TimeUnit.MINUTES).join();
        return this;
    }

    /** After {@link #awaitBegin}: whether the node has begun to respond, as opposed to refusing the call. */
    boolean wasAccepted() {
        return begun.join();
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /** Whether it has not failed so far. */
    boolean succeeded() {
        return error == null;
    }

    /** Null unless it has failed. */
    RegistryException error() {
        return error;
    }

    List<Message> messages() {
        return List.copyOf(messages);
    }

    @Override
    public String toString() {
        return messages + (error == null ? "" : " " + error.detail());
    }
}
