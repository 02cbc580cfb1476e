package io.omnirelay.cli.http;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Probes one node while requests or streams wait for it, and aborts them if it has stopped responding. A timeout could not
 * tell that from a slow query, and a browser has only six connections for all its requests. Thread-safe.
 */
final class NodeWatchdog implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Set<Runnable> aborts = ConcurrentHashMap.newKeySet();
    private final HttpClient http;
    private final HttpRequest probe;
    private final Thread thread;

    /** On a slow link, the answer to a probe waits behind other data. */
    private volatile boolean hasReceived;

    NodeWatchdog(HttpClient http, URI node) {
        this.http = http;
        this.probe =
                HttpRequest.newBuilder(node.resolve("/livez")).timeout(TIMEOUT).build();
        this.thread = Thread.ofVirtual().start(this::run);
    }

    /** Cancels the request if the node stops responding before it is complete. */
    void watch(CompletableFuture<?> request) {
        Runnable abort = () -> request.cancel(true);
        aborts.add(abort);
        var unused = request.whenComplete((_, _) -> aborts.remove(abort));
    }

    /** Returns a stream that is closed if the node stops responding. */
    InputStream watch(InputStream body) {
        return new WatchedBody(body);
    }

    private final class WatchedBody extends FilterInputStream implements Runnable {
        WatchedBody(InputStream body) {
            super(body);
            aborts.add(this);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = super.read(buffer, offset, length);
            hasReceived = true;
            return count;
        }

        @Override
        public void run() {
            try {
                close();
            } catch (IOException e) {
                // Its reader fails either way.
            }
        }

        @Override
        public void close() throws IOException {
            aborts.remove(this);
            super.close();
        }
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                hasReceived = false;
                if (!aborts.isEmpty() && !responds() && !hasReceived) {
                    List.copyOf(aborts).forEach(Runnable::run);
                }
            }
        } catch (InterruptedException e) {
            // The command is stopping.
        }
    }

    private boolean responds() throws InterruptedException {
        try {
            var unused = http.send(probe, BodyHandlers.discarding());
            return true;
        } catch (IOException e) {
            // A node that refuses new connections may be finishing its calls. If it has ended, they fail by themselves.
            return !(e instanceof HttpTimeoutException);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
