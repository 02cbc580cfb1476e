package io.omnirelay.agent.supervise;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.CodingErrorAction;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.io.HttpClientConnection;
import org.apache.hc.core5.http.message.MessageSupport;
import org.apache.hc.core5.util.Timeout;

/**
 * The response of an HTTP health check.
 *
 * @param redirect the target of a redirect; empty if the response is not one
 * @param body as much of the body as has arrived within a short time
 */
record CheckResponse(int status, String redirect, String body) {
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final long BODY_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Http1Config HEADER_LIMITS = Http1Config.custom()
            .setMaxLineLength(64 << 10)
            .setMaxHeaderCount(200)
            .build();

    /**
     * Sends a request on a connected socket, and waits for the status until the thread is interrupted.
     *
     * @param deadlineNanos the check's deadline, by {@link System#nanoTime}
     */
    static CheckResponse fetch(ClassicHttpRequest request, Socket socket, long deadlineNanos) throws IOException {
        DefaultBHttpClientConnection connection = new DefaultBHttpClientConnection(
                HEADER_LIMITS, UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE), UTF_8.newEncoder());
        connection.bind(socket);
        try {
            connection.sendRequestHeader(request);
            connection.sendRequestEntity(request);
            connection.flush();
            ClassicHttpResponse response;
            do {
                response = connection.receiveResponseHeader();
                // A status below 200, such as 103 Early Hints, precedes the real one.
            } while (response.getCode() < 200);
            Header location = REDIRECTS.contains(response.getCode()) ? response.getFirstHeader("Location") : null;
            boolean hasBody = MessageSupport.canResponseHaveBody(request.getMethod(), response);
            return new CheckResponse(
                    response.getCode(),
                    location == null ? "" : location.getValue(),
                    hasBody ? readBody(connection, response, deadlineNanos) : "");
        } catch (HttpException e) {
            // The library's message quotes the response, which may repeat the request's secrets.
            throw new IOException("the response is not HTTP/1.x; check the port and the scheme", e);
        }
    }

    /**
     * Reads the body, because servers log an error if the client disconnects before it. The timeout is short, because a
     * body may be an endless stream.
     */
    private static String readBody(HttpClientConnection connection, ClassicHttpResponse response, long deadlineNanos) {
        long endNanos = System.nanoTime() + Math.min(BODY_TIMEOUT_NANOS, (deadlineNanos - System.nanoTime()) / 2);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] bytes = new byte[4096];
        try {
            connection.receiveResponseEntity(response);
            // The stream stays open, because closing it would read the rest of the body.
            InputStream content = response.getEntity().getContent();
            int count;
            do {
                connection.setSocketTimeout(Timeout.ofMilliseconds(
                        Math.max(1, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime()))));
                count = content.read(bytes);
                body.write(bytes, 0, Math.max(0, count));
            } while (count >= 0 && body.size() < BODY_BYTES_MAX && endNanos - System.nanoTime() > 0);
        } catch (IOException | HttpException e) {
            // Only the status decides the check.
        }
        return body.toString(UTF_8);
    }
}
