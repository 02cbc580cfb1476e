package io.omnirelay.transport.rest;

import io.grpc.Metadata;
import io.grpc.Status;
import io.meshkit.api.RegistryException;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Writes the responses of a server-streaming RPC over REST as server-sent events, starting with a {@code retry} field.
 *
 * <p>The HTTP response begins as soon as the service sends its headers, so that the client knows that a quiet stream is
 * open. An error before that is sent as an ordinary RFC 9457 problem document; a later one is an event named
 * {@code error} whose data is the problem. A reconnecting {@code EventSource} gets a retryable error as such an event
 * too, because it gives up for good on any status but 200.
 */
final class EventStreamReply implements RestReply {
    private final RestExchange restExchange;
    private boolean started;

    EventStreamReply(RestExchange restExchange) {
        this.restExchange = restExchange;
    }

    @Override
    public synchronized void writeHeaders(Metadata metadata) {
        start(metadata, null);
    }

    @Override
    public synchronized void writeMessage(Object message) {
        start(null, null);
        restExchange.exchange().write(ServerSentEvent.format(message));
    }

    @Override
    public synchronized void succeed(Metadata trailers) {
        start(null, trailers);
        restExchange.exchange().finish();
    }

    @Override
    public synchronized void fail(Status status, RegistryException error, @Nullable Metadata trailers) {
        if (!started && !(error.code().retryable() && isReconnectingEventSource())) {
            restExchange.fail(status, error, trailers);
            return;
        }
        start(null, null);
        // The HTTP status 200 has already been sent, so only the gRPC status shows the failure in the metrics.
        restExchange.recordOutcome(status, 200);
        restExchange.exchange().write(ServerSentEvent.error(restExchange.problemText(error, trailers)));
        restExchange.exchange().finish();
    }

    @Override
    public void onDisconnect() {
        restExchange.onDisconnect(Status.CANCELLED);
    }

    private boolean isReconnectingEventSource() {
        HttpHeaders headers = restExchange.exchange().head().headers();
        return headers.contains(ServerSentEvent.LAST_EVENT_ID)
                && MediaTypes.EVENT_STREAM.equals(headers.get(HttpHeaderNames.ACCEPT));
    }

    private void start(@Nullable Metadata headers, @Nullable Metadata trailers) {
        if (started) {
            return;
        }
        started = true;
        HttpHeaders responseHeaders = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        // Without a charset, some HTTP clients read every text type as ISO 8859-1.
        responseHeaders.set(HttpHeaderNames.CONTENT_TYPE, MediaTypes.EVENT_STREAM + "; charset=utf-8");
        responseHeaders.set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        CallHeaders.copyToHeaders(headers, responseHeaders);
        CallHeaders.copyToHeaders(trailers, responseHeaders);
        restExchange.start(responseHeaders);
        restExchange.exchange().write(ServerSentEvent.RETRY);
    }
}
