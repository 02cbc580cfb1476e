package io.meshkit.server.api.compat;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.meshkit.api.RegistryException;
import io.meshkit.server.api.watch.WatchRpcHandlers;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.transport.EncodedMessage;
import io.omnirelay.transport.GrpcErrors;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves a streaming RPC of the legacy OmniRelay control API with a native {@code meshkit.v1} watch, by translating the
 * request and each response.
 *
 * <p>The watch sees an adapter of the legacy call, so flow control and re-authorization work as for any watch. Each
 * message is decoded again for each watcher, which is acceptable because there are few.
 *
 * @param <Q> the legacy request type
 * @param <R> the legacy response type
 */
final class LegacyWatchHandler<Q, R> implements ServerCallHandler<Q, R> {
    private final WatchRpcHandlers watches;
    private final MethodDescriptor<Message, EncodedMessage> nativeMethod;
    private final Function<Q, Message> requestTranslator;
    private final Function<Q, WatchTranslator<R>> translatorFactory;

    /**
     * @param nativeMethod the native watch RPC
     * @param requestTranslator translates the request; may reject it with a {@link RegistryException}
     * @param translatorFactory creates the response translator for one call
     */
    LegacyWatchHandler(
            WatchRpcHandlers watches,
            MethodDescriptor<Message, EncodedMessage> nativeMethod,
            Function<Q, Message> requestTranslator,
            Function<Q, WatchTranslator<R>> translatorFactory) {
        this.watches = watches;
        this.nativeMethod = nativeMethod;
        this.requestTranslator = requestTranslator;
        this.translatorFactory = translatorFactory;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
        CallAdapter adapter = new CallAdapter(call);
        return new Listener(call, adapter, watches.start(adapter));
    }

    /** Translates the caller's messages. Its methods run one at a time. */
    private final class Listener extends ServerCall.Listener<Q> {
        private final ServerCall<Q, R> call;
        private final CallAdapter adapter;
        private final ServerCall.Listener<Message> watch;
        private @Nullable RegistryException rejection;

        Listener(ServerCall<Q, R> call, CallAdapter adapter, ServerCall.Listener<Message> watch) {
            this.call = call;
            this.adapter = adapter;
            this.watch = watch;
        }

        @Override
        public void onMessage(Q message) {
            try {
                adapter.translator = translatorFactory.apply(message);
                watch.onMessage(requestTranslator.apply(message));
            } catch (RegistryException e) {
                rejection = e;
            }
        }

        @Override
        public void onHalfClose() {
            if (rejection == null) {
                watch.onHalfClose();
                return;
            }
            GrpcErrors.close(call, rejection);
        }

        @Override
        public void onReady() {
            watch.onReady();
        }

        @Override
        public void onCancel() {
            watch.onCancel();
        }

        @Override
        public void onComplete() {
            watch.onComplete();
        }
    }

    /** Presents the legacy call to the watch as a native one. */
    private final class CallAdapter extends ServerCall<Message, EncodedMessage> {
        private final ServerCall<Q, R> call;
        /** A placeholder until the request arrives; the watch sends nothing before that. */
        private volatile WatchTranslator<R> translator = message -> List.of();

        CallAdapter(ServerCall<Q, R> call) {
            this.call = call;
        }

        @Override
        public void sendMessage(EncodedMessage message) {
            translator.translate(message.decode(WatchResponse.parser())).forEach(call::sendMessage);
        }

        @Override
        public void request(int count) {
            call.request(count);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            call.sendHeaders(headers);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            call.close(status, trailers);
        }

        @Override
        public boolean isReady() {
            return call.isReady();
        }

        @Override
        public boolean isCancelled() {
            return call.isCancelled();
        }

        @Override
        public Attributes getAttributes() {
            return call.getAttributes();
        }

        @Override
        public MethodDescriptor<Message, EncodedMessage> getMethodDescriptor() {
            return nativeMethod;
        }
    }
}
