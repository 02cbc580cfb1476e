package io.meshkit.bench.systems;

import io.meshkit.api.internal.FutureFailures;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;

/**
 * Reads and writes Consul's key-value store, which is how the fleet workload finds out that the servers are ready. It
 * sends one call at a time, so it is not suitable for measuring throughput.
 */
final class ConsulDriver implements Driver {
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
    private final ConsulConnection connection;
    private final Dataset dataset;

    ConsulDriver(List<Integer> ports, Dataset dataset) {
        this.connection = new ConsulConnection(ports);
        this.dataset = dataset;
    }

    @Override
    public int keys() {
        return dataset.keys();
    }

    @Override
    public CompletableFuture<Integer> put(int key, long stamp) {
        return call("PUT", path(key), dataset.value(stamp)).thenApply(body -> 0);
    }

    @Override
    public CompletableFuture<Integer> delete(int key) {
        return call("DELETE", path(key), "").thenApply(body -> 0);
    }

    @Override
    public CompletableFuture<Integer> readLinearizable(int key) {
        return call("GET", path(key) + "?consistent", "").thenApply(body -> 0);
    }

    @Override
    public CompletableFuture<Integer> readLocal(int key) {
        return call("GET", path(key) + "?stale", "").thenApply(body -> 0);
    }

    @Override
    public boolean supportsList() {
        return false;
    }

    @Override
    public CompletableFuture<Integer> list() {
        throw new UnsupportedOperationException("Consul does not list keys in pages");
    }

    @Override
    public CompletableFuture<AutoCloseable> watch(IntConsumer onKey) {
        throw new UnsupportedOperationException("Consul does not report each change of a key");
    }

    @Override
    public String leader() {
        return call("GET", "/v1/operator/raft/configuration", "")
                .thenApply(ConsulDriver::leaderOf)
                .exceptionally(failure -> "")
                .join();
    }

    private static String leaderOf(String configuration) {
        return JsonTrees.parse(configuration).getAsJsonObject().getAsJsonArray("Servers").asList().stream()
                .map(server -> server.getAsJsonObject())
                .filter(server -> server.get("Leader").getAsBoolean())
                .map(server -> server.get("Node").getAsString())
                .findFirst()
                .orElse("");
    }

    @Override
    public boolean isMissing(Throwable failure) {
        return FutureFailures.unwrap(failure) instanceof ConsulConnection.StatusException error && error.status == 404;
    }

    private String path(int key) {
        return "/v1/kv/" + dataset.namespace() + "/" + dataset.shardId(key);
    }

    private CompletableFuture<String> call(String method, String path, String body) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return connection.call(method, path, body);
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                thread);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        thread.close();
        connection.close();
    }
}
