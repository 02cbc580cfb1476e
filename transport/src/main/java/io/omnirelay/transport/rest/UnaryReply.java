package io.omnirelay.transport.rest;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.WireForm;
import io.omnirelay.transport.json.ProtoJson;
import org.jspecify.annotations.Nullable;

/**
 * Writes the HTTP response of a unary RPC called over REST. It holds the message until the call succeeds, and then
 * sends it as JSON or protobuf. For reads it also handles ETags (304 Not Modified) and compression.
 */
final class UnaryReply implements RestReply {
    private final HttpRuleBinding binding;
    private final RestExchange restExchange;
    private @Nullable Metadata headers;
    private volatile @Nullable Message message;

    UnaryReply(HttpRuleBinding binding, RestExchange restExchange) {
        this.binding = binding;
        this.restExchange = restExchange;
    }

    @Override
    public void writeHeaders(Metadata metadata) {
        headers = metadata;
    }

    @Override
    public void writeMessage(Object response) {
        message = (Message) response;
    }

    @Override
    public void succeed(Metadata trailers) {
        Message response = message;
        // Clear the field: if this object is in the GC's old generation, it would keep the response alive.
        message = null;
        if (response == null) {
            fail(
                    Status.INTERNAL,
                    RegistryException.of(
                            ErrorCode.INTERNAL,
                            "the server completed the request without a response",
                            "This may be a bug in the node. Check its log."),
                    trailers);
            return;
        }
        HttpHeaders responseHeaders = DefaultHttpHeadersFactory.headersFactory().newHeaders();
        boolean isProtobuf = restExchange.encoding() == Encoding.PROTOBUF;
        responseHeaders.set(HttpHeaderNames.CONTENT_TYPE, isProtobuf ? MediaTypes.PROTOBUF : MediaTypes.JSON);
        responseHeaders.set(HttpHeaderNames.VARY, "accept");
        binding.responseHeaders().copy(response, responseHeaders);
        CallHeaders.copyToHeaders(headers, responseHeaders);
        CallHeaders.copyToHeaders(trailers, responseHeaders);
        HttpHeaders requestHeaders = restExchange.exchange().head().headers();
        String method = restExchange.exchange().head().method();
        boolean isRead = method.equals("GET") || method.equals("HEAD");
        String etag = isRead ? responseHeaders.get(HttpHeaderNames.ETAG) : null;
        responseHeaders.set(HttpHeaderNames.CACHE_CONTROL, etag != null ? "no-cache" : "no-store");
        String matchingEtag = etag == null ? null : EntityTags.findMatch(requestHeaders, etag, isProtobuf);
        if (matchingEtag != null) {
            responseHeaders.remove(HttpHeaderNames.CONTENT_TYPE);
            responseHeaders.set(HttpHeaderNames.ETAG, matchingEtag);
            responseHeaders.set(HttpHeaderNames.VARY, "accept, accept-encoding");
            restExchange.respond(Status.OK, 304, responseHeaders, new byte[0]);
            return;
        }
        // WireForm.whole parses the fields that the service left serialized, which JSON output needs.
        byte[] body = isProtobuf ? response.toByteArray() : ProtoJson.print(WireForm.whole(response));
        if (isRead || binding.isRead()) {
            body = Compression.apply(requestHeaders, responseHeaders, body);
        }
        if (etag != null) {
            boolean gzip = responseHeaders.contains(HttpHeaderNames.CONTENT_ENCODING);
            // Each encoding and compression of the response needs its own ETag.
            responseHeaders.set(HttpHeaderNames.ETAG, EntityTags.withVariantSuffix(etag, isProtobuf, gzip));
        }
        restExchange.respond(Status.OK, 200, responseHeaders, body);
    }

    @Override
    public void fail(Status status, RegistryException error, @Nullable Metadata trailers) {
        restExchange.fail(status, error, trailers);
    }

    @Override
    public void onDisconnect() {
        restExchange.onDisconnect(Status.CANCELLED);
    }
}
