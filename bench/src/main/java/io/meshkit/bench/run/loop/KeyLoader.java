package io.meshkit.bench.run.loop;

import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.Stamps;
import java.util.concurrent.CompletionException;
import java.util.function.IntConsumer;

/**
 * Populates a system under test with numbered keys before a benchmark, in the largest batches that its driver supports.
 * It can also find out how many keys an earlier run has left.
 */
public final class KeyLoader {
    /** Enough to write 10,000 keys in a few seconds when each put takes 100 ms. */
    private static final int PUTS_IN_FLIGHT = 256;
    /** Enough batches to keep Raft busy: two log entries can be in flight, and each holds several batches. */
    private static final int BATCHES_IN_FLIGHT = 8;

    private KeyLoader() {}

    /**
     * Writes the keys {@code [from, to)}, overwriting any that exist.
     *
     * @param stamps supplies the numbers that make each written value unique
     * @param progress receives the number of keys started so far
     * @throws RuntimeException the first failure, thrown after all writes in flight have completed
     */
    public static void writeKeys(Driver driver, int from, int to, Stamps stamps, IntConsumer progress)
            throws InterruptedException {
        // The batch size: the most keys that the driver can write in one call.
        int maxKeys = driver.putAllMax();
        BulkOperations.forEach(
                Math.ceilDiv(to - from, maxKeys),
                inFlight(driver),
                batchIndex -> {
                    int first = from + batchIndex * maxKeys;
                    return driver.putAll(first, Math.min(to, first + maxKeys), stamps);
                },
                // No failure is ignored.
                failure -> false,
                batchIndex -> progress.accept(batchIndex * maxKeys));
    }

    private static int inFlight(Driver driver) {
        return driver.putAllMax() == 1 ? PUTS_IN_FLIGHT : BATCHES_IN_FLIGHT;
    }

    /** Returns how far below the highest written key an interrupted load may have left gaps. */
    public static int maxUncertainKeys(Driver driver) {
        return driver.putAllMax() * inFlight(driver);
    }

    /**
     * Finds by binary search how many keys earlier runs have written. After an interrupted run the result may be too
     * high by up to {@link #maxUncertainKeys}.
     *
     * @param maxKeys the upper bound of the search
     */
    public static int countWritten(Driver driver, int maxKeys) {
        int low = 0;
        int high = maxKeys;
        // Invariant: all keys below `low` were written, and key `high` is absent or is the upper bound.
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (exists(driver, middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static boolean exists(Driver driver, int key) {
        try {
            driver.readLinearizable(key).join();
            return true;
        } catch (CompletionException e) {
            if (driver.isMissing(e)) {
                return false;
            }
            throw e.getCause() instanceof RuntimeException runtimeException ? runtimeException : e;
        }
    }
}
