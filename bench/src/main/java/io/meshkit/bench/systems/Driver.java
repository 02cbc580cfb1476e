package io.meshkit.bench.systems;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The client adapter through which benchmark workloads call a system under test (see {@link SystemKind}). Keys
 * are numbered from 0 and belong to one {@link Dataset}. Thread-safe.
 *
 * <p>Each operation completes with the number of retries that the client made, or 0 if the client does not report them.
 */
public interface Driver extends AutoCloseable {
    /** How many records {@link BenchmarkWorkload#LIST} fetches, in pages of {@link #PAGE_SIZE}. */
    int LIST_RECORDS = 1_000;

    int PAGE_SIZE = 500;
    int MIXED_READS_PER_PUT = 4;

    /** Returns the number of keys in the dataset. */
    int keys();

    /**
     * Creates or overwrites a key.
     *
     * @param stamp a number that is unique to this write and goes into the value, so that every put is a change
     */
    CompletableFuture<Integer> put(int key, long stamp);

    /** Returns the maximum number of keys that one {@link #putAll} may write. */
    default int putAllMax() {
        return 1;
    }

    /**
     * Atomically creates or overwrites the keys {@code [from, to)}, at most {@link #putAllMax} of them.
     *
     * @param stamps generates the unique number for each value
     */
    default CompletableFuture<Integer> putAll(int from, int to, Stamps stamps) {
        if (to - from != 1) {
            throw new IllegalArgumentException("[" + from + ", " + to + ") is not one key");
        }
        return put(from, stamps.next());
    }

    CompletableFuture<Integer> delete(int key);

    CompletableFuture<Integer> readLinearizable(int key);

    CompletableFuture<Integer> readLocal(int key);

    /** Returns true if the system can list records together with their values. */
    boolean supportsList();

    /** Fetches the first {@link #LIST_RECORDS} records, in pages of one consistent snapshot. */
    CompletableFuture<Integer> list();

    /**
     * Opens an independent watch on all keys, starting at the current state.
     *
     * @param onKey receives the key of each change, in order and one at a time
     * @return a future that completes when the watch is established, with a handle that cancels it
     */
    CompletableFuture<AutoCloseable> watch(IntConsumer onKey);

    /** Returns the leader's name, or an empty string if it is unknown. */
    String leader();

    /** Like {@link #leader}, but asks a node even if the client remembers a leader. */
    default String queryLeader() {
        return leader();
    }

    /** Returns true if the failure means that the key does not exist. */
    boolean isMissing(Throwable failure);

    @Override
    void close();

    /** Returns the operation that a closed-loop workload repeats, or null if this system does not support it. */
    default @Nullable AsyncOperation operationFor(BenchmarkWorkload workload, Stamps stamps) {
        return switch (workload) {
            case PUT -> sequence -> put(randomKey(), stamps.next());
            case READ_LINEARIZABLE -> sequence -> readLinearizable(randomKey());
            case READ_LOCAL -> sequence -> readLocal(randomKey());
            case LIST -> supportsList() ? sequence -> list() : null;
            case MIXED ->
                sequence -> sequence % (MIXED_READS_PER_PUT + 1) == 0
                        ? put(randomKey(), stamps.next())
                        : readLinearizable(randomKey());
            case KEEP_ALIVE, WATCH, FAILOVER, START, TRICKLE, FLEET ->
                throw new IllegalArgumentException(workload + " is not a single operation on keys");
        };
    }

    private int randomKey() {
        return ThreadLocalRandom.current().nextInt(keys());
    }
}
