package io.meshkit.server.api.compat;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the handler of a legacy (OmniRelay control API) shard list, and adds the list's version to the response headers
 * {@code etag} and {@code x-omnirelay-shards-version}, where legacy clients expect it.
 */
final class VersionHeaders<Q, R> implements ServerCallHandler<Q, R> {
    static final Metadata.Key<String> ETAG = Metadata.Key.of("etag", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> VERSION =
            Metadata.Key.of("x-omnirelay-shards-version", Metadata.ASCII_STRING_MARSHALLER);

    private final ServerCallHandler<Q, R> next;
    private final ToLongFunction<R> versionExtractor;

    VersionHeaders(ServerCallHandler<Q, R> next, ToLongFunction<R> versionExtractor) {
        this.next = next;
        this.versionExtractor = versionExtractor;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata requestHeaders) {
        return next.startCall(
                new SimpleForwardingServerCall<Q, R>(call) {
                    private @Nullable Metadata pendingHeaders;

                    /** Defers the headers until the message, which contains the version, is sent. */
                    @Override
                    public void sendHeaders(Metadata headers) {
                        pendingHeaders = headers;
                    }

                    @Override
                    public void sendMessage(R message) {
                        Metadata headers = pendingHeaders == null ? new Metadata() : pendingHeaders;
                        long listVersion = versionExtractor.applyAsLong(message);
                        headers.put(ETAG, "W/\"shards-" + listVersion + "\"");
                        headers.put(VERSION, Long.toString(listVersion));
                        super.sendHeaders(headers);
                        super.sendMessage(message);
                    }
                },
                requestHeaders);
    }
}
