package io.omnirelay.transport.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.omnirelay.transport.internal.call.ClientConnection;
import io.omnirelay.transport.internal.call.SharedPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * One HTTP request and its response on the server, independent of the HTTP version. The REST layer receives it with the
 * complete request body.
 *
 * <p>To respond, call either {@link #respond} once, or {@link #start}, {@link #write} any number of times, and
 * {@link #finish}. Output after the end, or after the client has disconnected, is silently dropped. Any thread may call
 * these methods, but not concurrently.
 */
public interface Exchange {
    RequestHead head();

    /** Returns the request body, which must not be modified; empty for a rejected request. */
    byte[] body();

    /** Returns the {@link System#nanoTime()} at which the request headers arrived. */
    long startNanos();

    /** Returns the number of request body bytes received so far. */
    long receivedBytes();

    /** Returns the number of response body bytes submitted so far. */
    long sentBytes();

    /**
     * Sends a complete response. It sets Content-Length, and omits the body where HTTP forbids one.
     *
     * @param headers the response headers, which the caller must not use afterwards
     */
    void respond(int status, HttpHeaders headers, byte[] body);

    /** Starts a streaming response. For a HEAD request this ends the exchange. */
    void start(int status, HttpHeaders headers);

    /**
     * Sends a chunk of a streaming response, even if {@link #isWritable} is false.
     *
     * @param pieces the chunk's parts, in order; they must not be modified afterwards, and may be shared with other
     *     exchanges
     */
    void write(byte[]... pieces);

    /** Ends a streaming response. */
    void finish();

    /** Aborts the exchange: the client sees a reset stream or a closed connection. */
    void abort();

    /** Returns false while too much output is waiting to be sent. */
    boolean isWritable();

    /** Sets the number of unsent bytes at which {@link #isWritable} turns false. Call it before the first write. */
    void setWritableThreshold(int bytes);

    /** Sets the callback that runs on an I/O thread whenever {@link #isWritable} turns true. */
    void onWritable(Runnable callback);

    /** Completes with true once the whole response has been written, or with false if the exchange was aborted. */
    CompletableFuture<Boolean> ended();

    /** Completes once the whole response has been submitted, even if still unread, or the exchange has ended. */
    CompletableFuture<?> answered();

    /** Returns the memory accounting of this exchange's connection. */
    ClientConnection client();

    /** Returns the reservation of the request's memory in the server's budget. */
    SharedPool.Claim requestMemory();

    /** Counts the response's size against the connection's memory budget. Aborts the exchange if it does not fit. */
    void chargeAnswer(int bytes);

    /** Returns the scheduler for this exchange's timers. Its tasks must not block. */
    ScheduledExecutorService timer();
}
