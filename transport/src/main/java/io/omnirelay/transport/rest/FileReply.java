package io.omnirelay.transport.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.meshkit.api.RegistryException;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Writes the responses of a server-streaming RPC over REST as one binary body, which consists of one field of each
 * message. An error before the service's headers is sent as a problem document. A later one aborts the response, so that
 * the client cannot take a part of the file for the whole.
 */
final class FileReply implements RestReply {
    private final FieldDescriptor field;
    private final RestExchange restExchange;
    private boolean started;

    FileReply(FieldDescriptor field, RestExchange restExchange) {
        this.field = field;
        this.restExchange = restExchange;
    }

    @Override
    public synchronized void writeHeaders(Metadata metadata) {
        if (started) {
            return;
        }
        started = true;
        HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        headers.set(HttpHeaderNames.CONTENT_TYPE, MediaTypes.OCTET_STREAM);
        headers.set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        CallHeaders.copyToHeaders(metadata, headers);
        restExchange.start(headers);
    }

    @Override
    public synchronized void writeMessage(Object message) {
        restExchange.exchange().write(((ByteString) ((Message) message).getField(field)).toByteArray());
    }

    @Override
    public synchronized void succeed(Metadata trailers) {
        writeHeaders(trailers);
        restExchange.exchange().finish();
    }

    @Override
    public synchronized void fail(Status status, RegistryException error, @Nullable Metadata trailers) {
        if (started) {
            restExchange.recordOutcome(status, 0);
            restExchange.exchange().abort();
        } else {
            restExchange.fail(status, error, trailers);
        }
    }

    @Override
    public void onDisconnect() {
        restExchange.onDisconnect(Status.CANCELLED);
    }
}
