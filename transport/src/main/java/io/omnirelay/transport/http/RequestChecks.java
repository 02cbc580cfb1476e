package io.omnirelay.transport.http;

import io.meshkit.api.ErrorCode;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.NegotiatedTransport.Protocol;
import io.omnirelay.transport.Problem;
import io.omnirelay.transport.TransportLimits;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks an HTTP request's line and headers against the protocol and the {@link TransportLimits} before the request is
 * routed.
 */
public final class RequestChecks {
    private RequestChecks() {}

    /** Returns the first problem with the request line or headers, or null. */
    static @Nullable Problem check(HttpRequest request, RequestHead head, TransportLimits limits) {
        if (request.decoderResult().isFailure()) {
            Throwable cause = request.decoderResult().cause();
            if (cause instanceof TooLongHttpLineException) {
                return uriTooLong(limits);
            }
            if (cause instanceof TooLongHttpHeaderException) {
                return headerTooLarge(limits);
            }
            return HttpErrors.badRequest("the HTTP request is malformed: " + HttpErrors.messageOf(cause));
        }
        if (head.target().length() > limits.uriBytesMax()) {
            return uriTooLong(limits);
        }
        if (headerBytes(request.headers()) > limits.headerBytesMax()) {
            return headerTooLarge(limits);
        }
        if (head.connection().protocol() == Protocol.HTTP_1_1) {
            Problem problem = checkHttp1(request);
            if (problem != null) {
                return problem;
            }
        }
        if (!head.target().startsWith("/") && !head.target().equals("*")) {
            return HttpErrors.badRequest("the request target must be a path that starts with /");
        }
        String expect = request.headers().get(HttpHeaderNames.EXPECT);
        if (expect != null && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expect)) {
            return Problem.of(
                    417, ErrorCode.INVALID_REQUEST, "the only supported Expect header is \"100-continue\"", "");
        }
        if (HttpUtil.getContentLength(request, -1L) > limits.requestBodyBytesMax()) {
            return HttpErrors.bodyTooLarge(limits);
        }
        return null;
    }

    private static @Nullable Problem checkHttp1(HttpRequest request) {
        HttpVersion version = request.protocolVersion();
        if (version.majorVersion() != 1 || version.minorVersion() > 1) {
            return Problem.of(
                    505,
                    ErrorCode.INVALID_REQUEST,
                    version + " is not supported on this connection",
                    "Use HTTP/1.1, or negotiate HTTP/2 with ALPN.");
        }
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        if (hosts.size() > 1 || (hosts.isEmpty() && version.minorVersion() == 1)) {
            return HttpErrors.badRequest("expected exactly one Host header, but got " + hosts.size());
        }
        List<String> encodings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
        if (!encodings.isEmpty()
                && !(encodings.size() == 1 && HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(encodings.getFirst()))) {
            return HttpErrors.badRequest("the only supported Transfer-Encoding is \"chunked\"");
        }
        return null;
    }

    /** Strips the scheme and authority, which HTTP/1.1 allows before the path of a request target. */
    static String originForm(String uri) {
        if (!uri.startsWith("https://") && !uri.startsWith("http://")) {
            return uri;
        }
        int pathStart = uri.indexOf('/', uri.indexOf("://") + 3);
        return pathStart < 0 ? "/" : uri.substring(pathStart);
    }

    /** Returns the size of the headers as HTTP/1.1 text. */
    public static long headerBytes(HttpHeaders headers) {
        long bytes = 0;
        for (Map.Entry<String, String> header : headers) {
            // Headers are Latin-1 here, so a char is a byte. The 4 bytes are for ": " and CRLF.
            bytes += header.getKey().length() + header.getValue().length() + 4L;
        }
        return bytes;
    }

    private static Problem uriTooLong(TransportLimits limits) {
        return Problem.of(
                414,
                ErrorCode.LIMIT_EXCEEDED,
                "the request's path and query exceed " + limits.uriBytesMax() + " bytes",
                "Use a shorter URL.");
    }

    private static Problem headerTooLarge(TransportLimits limits) {
        return Problem.of(
                431,
                ErrorCode.LIMIT_EXCEEDED,
                "the request header exceeds " + limits.headerBytesMax() + " bytes",
                GrpcErrors.HEADERS_TOO_LARGE_HINT);
    }
}
