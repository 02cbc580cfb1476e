package io.omnirelay.agent.supervise;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Reads the response of an HTTP health check from a socket: the status, and as much of the body as arrives within a
 * short time. Not thread-safe.
 */
final class CheckResponse {
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final int HEADER_BYTES_MAX = 300 << 10;
    private static final long BODY_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Netty's status for a response whose first line it cannot read. */
    private static final int UNPARSABLE_STATUS = 999;

    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private int status;
    private String location = "";
    private boolean complete;

    private CheckResponse() {}

    /**
     * Reads a response.
     *
     * @param deadlineNanos the check's deadline, by {@link System#nanoTime}
     */
    static CheckResponse read(Socket socket, long deadlineNanos) throws IOException {
        EmbeddedChannel decoder = new EmbeddedChannel(new HttpResponseDecoder(new HttpDecoderConfig()
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setValidateHeaders(false)
                .setAllowDuplicateContentLengths(true)
                .setStrictLineParsing(false)));
        decoder.config().setAllocator(new UnpooledByteBufAllocator(false));
        try {
            CheckResponse response = new CheckResponse();
            while (response.status == 0) {
                if (!response.readMore(socket, decoder)) {
                    throw new IOException("the server closed the connection without an HTTP response");
                }
            }
            if (response.status == UNPARSABLE_STATUS) {
                throw new IOException("the response is not HTTP/1.x; check the port and the scheme");
            }
            response.readBody(socket, decoder, Math.min(BODY_TIMEOUT_NANOS, (deadlineNanos - System.nanoTime()) / 2));
            return response;
        } finally {
            decoder.finishAndReleaseAll();
        }
    }

    int status() {
        return status;
    }

    /** Returns the target of a redirect, or an empty string if the response is not one. */
    String redirect() {
        // Netty reads the bytes of a header as Latin-1.
        return REDIRECTS.contains(status)
                ? new String(location.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
                : "";
    }

    String body() {
        return body.toString(StandardCharsets.UTF_8);
    }

    /**
     * Reads the body, because servers log an error if the client disconnects before it. The timeout is short, because a
     * body may be an endless stream.
     */
    private void readBody(Socket socket, EmbeddedChannel decoder, long timeoutNanos) {
        long deadlineNanos = System.nanoTime() + timeoutNanos;
        try {
            while (!complete && body.size() < BODY_BYTES_MAX && deadlineNanos - System.nanoTime() > 0) {
                socket.setSoTimeout(
                        (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())));
                if (!readMore(socket, decoder)) {
                    return;
                }
            }
        } catch (IOException e) {
            // Only the status decides the check.
        }
    }

    /** Reads and decodes one chunk. Returns false at the end of the stream. */
    private boolean readMore(Socket socket, EmbeddedChannel decoder) throws IOException {
        byte[] bytes = new byte[4096];
        int count = socket.getInputStream().read(bytes);
        if (count < 0) {
            return false;
        }
        decoder.writeInbound(Unpooled.wrappedBuffer(bytes, 0, count));
        for (Object part = decoder.readInbound(); part != null; part = decoder.readInbound()) {
            // A status below 200, such as 103 Early Hints, precedes the real one.
            if (status == 0
                    && part instanceof HttpResponse head
                    && head.status().code() >= 200) {
                status = head.status().code();
                location = head.headers().get("Location", "");
            }
            if (status != 0 && part instanceof HttpContent content) {
                body.writeBytes(ByteBufUtil.getBytes(content.content()));
                complete |= part instanceof LastHttpContent;
            }
            ReferenceCountUtil.release(part);
        }
        return true;
    }
}
