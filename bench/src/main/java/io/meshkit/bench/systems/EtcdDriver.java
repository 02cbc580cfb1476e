package io.meshkit.bench.systems;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Runs the benchmark's operations against etcd, using the jetcd client with its default settings. Each future completes
 * with the number of retries, which is always 0 because jetcd does not report them.
 */
final class EtcdDriver implements LeaseDriver {
    static final String PREFIX = "bench/";
    /** The end of the range of all keys with the prefix. */
    static final ByteSequence PREFIX_END = bytes("bench0");

    private static final GetOption LOCAL_READ =
            GetOption.builder().withSerializable(true).build();

    private final Client client;
    private final KV kv;
    private final Dataset dataset;
    private final Supplier<String> leaderName;

    /** Creates a driver that closes the given client when it is closed. */
    EtcdDriver(Client client, Dataset dataset, Supplier<String> leaderName) {
        this.client = client;
        this.kv = client.getKVClient();
        this.dataset = dataset;
        this.leaderName = leaderName;
    }

    @Override
    public int keys() {
        return dataset.keys();
    }

    @Override
    public CompletableFuture<Integer> put(int key, long valueSeed) {
        return kv.put(key(key), bytes(dataset.value(valueSeed))).thenApply(response -> 0);
    }

    @Override
    public CompletableFuture<Integer> delete(int key) {
        return kv.delete(key(key)).thenApply(response -> 0);
    }

    @Override
    public CompletableFuture<Integer> readLinearizable(int key) {
        return kv.get(key(key)).thenApply(EtcdDriver::requireOne);
    }

    @Override
    public CompletableFuture<Integer> readLocal(int key) {
        return kv.get(key(key), LOCAL_READ).thenApply(EtcdDriver::requireOne);
    }

    @Override
    public boolean supportsList() {
        return true;
    }

    /** Reads the first {@code LIST_RECORDS} keys, page by page. */
    @Override
    public CompletableFuture<Integer> list() {
        return list(bytes(PREFIX), 0, LIST_RECORDS / PAGE_SIZE);
    }

    /** Fetches up to {@code pages} pages from a key on, at the given revision, or at the latest if that is 0. */
    private CompletableFuture<Integer> list(ByteSequence from, long revision, int pages) {
        GetOption page = GetOption.builder()
                .withRange(PREFIX_END)
                .withLimit(PAGE_SIZE)
                .withRevision(revision)
                .build();
        return kv.get(from, page).thenCompose(response -> {
            List<KeyValue> records = response.getKvs();
            if (pages == 1 || !response.isMore() || records.isEmpty()) {
                return CompletableFuture.completedFuture(0);
            }
            // Appending a zero byte gives the smallest key after the last one.
            ByteSequence nextKey = records.getLast().getKey().concat(ByteSequence.from(new byte[1]));
            return list(nextKey, revision == 0 ? response.getHeader().getRevision() : revision, pages - 1);
        });
    }

    @Override
    public CompletableFuture<AutoCloseable> watch(IntConsumer onKey) {
        CompletableFuture<AutoCloseable> established = new CompletableFuture<>();
        WatchOption options = WatchOption.builder()
                .withRange(PREFIX_END)
                .withCreateNotify(true)
                .build();
        // The first response may arrive before watch() has returned the handle.
        CompletableFuture<AutoCloseable> handle = new CompletableFuture<>();
        handle.complete(client.getWatchClient().watch(bytes(PREFIX), options, new Watch.Listener() {
            @Override
            public void onNext(WatchResponse response) {
                if (response.isCreatedNotify()) {
                    var unused = handle.thenAccept(established::complete);
                }
                response.getEvents()
                        .forEach(event -> onKey.accept(dataset.keyOf(
                                event.getKeyValue().getKey().toString().substring(PREFIX.length()))));
            }

            @Override
            public void onError(Throwable failure) {
                established.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                established.completeExceptionally(new IllegalStateException("the watch ended"));
            }
        }));
        return established;
    }

    @Override
    public CompletableFuture<Lease> grantLease(Duration ttl) {
        var leases = client.getLeaseClient();
        return leases.grant(ttl.toSeconds())
                .thenApply(grant -> new Lease(
                        () -> leases.keepAliveOnce(grant.getID()).thenApply(response -> 0),
                        () -> leases.revoke(grant.getID()).thenApply(response -> 0)));
    }

    @Override
    public String leader() {
        return leaderName.get();
    }

    @Override
    public boolean isMissing(Throwable failure) {
        // In etcd, deleting a missing key succeeds.
        return false;
    }

    @Override
    public void close() {
        client.close();
    }

    private ByteSequence key(int key) {
        return bytes(PREFIX + dataset.shardId(key));
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static int requireOne(GetResponse response) {
        if (response.getCount() != 1) {
            throw new IllegalStateException("the benchmark's key does not exist in etcd");
        }
        return 0;
    }
}
