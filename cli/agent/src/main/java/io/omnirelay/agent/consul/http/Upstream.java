package io.omnirelay.agent.consul.http;

import com.google.common.io.ByteStreams;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;

/**
 * Calls the HTTP API of the old Consul agent. It uses URLConnection, which needs several megabytes less than the JDK's
 * newer client. Thread-safe.
 */
public final class Upstream {
    public static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    /** Consul holds a blocking query for up to ten minutes, and adds some jitter. */
    private static final Duration BLOCKING_TIMEOUT = Duration.ofMinutes(11);

    private static final Duration PASSED_TIMEOUT = Duration.ofMinutes(1);
    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    private static final int SMALL_RESPONSE_BYTES = 32 << 10;
    private static final Pattern PASSED_HEADER = Pattern.compile(
            "(?i)x-consul-.*|x-cache|age|authorization|accept|cache-control|content-type|location|allow|retry-after");
    private static final Pattern NOT_IN_URI = Pattern.compile("[^\\w.~:/?@!$&'()*+,;=%-]");

    private final URI address;

    /** One change can end many blocking queries, whose answers must not fill the heap together. */
    private final Semaphore largeResponses = new Semaphore(2);

    public Upstream(URI address) {
        this.address = address;
    }

    /** Sends a client's request with that client's own token, and gives up when the client has gone. */
    public ConsulResponse pass(Request request) throws InterruptedException {
        return pass(request, request.has("index") || request.has("hash") ? BLOCKING_TIMEOUT : PASSED_TIMEOUT);
    }

    public ConsulResponse pass(Request request, Duration timeout) throws InterruptedException {
        if (!request.target().startsWith("/v1/") || request.path().matches("/v1/agent/(monitor|metrics/stream)")) {
            throw new ApiException(
                    501,
                    "This agent does not forward Consul's UI or streaming endpoints. Call Consul directly at " + address
                            + ".");
        }

        String target = NOT_IN_URI
                .matcher(request.target())
                .replaceAll(match ->
                        "%" + HexFormat.of().toHexDigits((byte) match.group().charAt(0)));
        FutureTask<ConsulResponse> reply =
                new FutureTask<>(() -> call(request.method(), target, request.headers(), request.content(), timeout));
        Thread caller = Thread.startVirtualThread(reply);
        try {
            while (!caller.join(Duration.ofSeconds(1))) {
                if (!request.isConnected().getAsBoolean()) {
                    return ConsulResponse.text(503, "The client has closed its connection.");
                }
            }
            return reply.get();
        } catch (ExecutionException e) {
            return failure(reply.exceptionNow());
        } finally {
            // Interrupting a virtual thread closes the socket on which it waits.
            caller.interrupt();
        }
    }

    public ConsulResponse failure(Throwable cause) {
        return ConsulResponse.text(
                500, "The call to the old Consul agent at " + address + " has failed: " + cause.getMessage());
    }

    public ConsulResponse call(
            String method, String target, Map<String, String> headers, ByteString body, Duration timeout)
            throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(address + target).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) CALL_TIMEOUT.toMillis());
        connection.setReadTimeout((int) timeout.toMillis());
        headers.forEach((name, value) -> {
            if (PASSED_HEADER.matcher(name).matches()) {
                connection.setRequestProperty(name, value);
            }
        });
        if (method.matches("PUT|POST|DELETE")) {
            connection.setDoOutput(true);
            // Otherwise the JDK repeats a write whose response was lost.
            connection.setFixedLengthStreamingMode(body.size());
            try (OutputStream out = connection.getOutputStream()) {
                body.writeTo(out);
            }
        }
        int status = connection.getResponseCode();
        Map<String, String> responseHeaders = new HashMap<>();
        connection.getHeaderFields().forEach((name, values) -> {
            if (name != null && PASSED_HEADER.matcher(name).matches()) {
                responseHeaders.put(name, values.getFirst());
            }
        });
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return new ConsulResponse(status, responseHeaders, in == null ? ByteString.EMPTY : read(in, timeout));
        }
    }

    private ByteString read(InputStream in, Duration timeout) throws IOException {
        ByteString start = ByteString.copyFrom(in.readNBytes(SMALL_RESPONSE_BYTES));
        if (start.size() < SMALL_RESPONSE_BYTES) {
            return start;
        }
        if (!Uninterruptibles.tryAcquireUninterruptibly(largeResponses, timeout)) {
            throw new IOException("too many large responses are being read");
        }
        try {
            ByteString all = start.concat(ByteString.readFrom(ByteStreams.limit(in, RESPONSE_BYTES_MAX)));
            if (all.size() > RESPONSE_BYTES_MAX) {
                throw new IOException("the response exceeds 16 MiB");
            }
            return all;
        } finally {
            largeResponses.release();
        }
    }
}
