package io.meshkit.raft.ratis;

import io.meshkit.raft.ApplyProgress;
import io.meshkit.raft.SnapshotPolicy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to take a Raft snapshot: after a number of applied entries or bytes, or when entries have gone without a
 * snapshot for too long. One background thread calls {@link #snapshotIfDue} periodically.
 *
 * <p>It replaces the trigger of Ratis (the Raft library), which counts entries from the last reported snapshot index.
 * To keep log entries for a slow follower, a leader reports a lower snapshot index than it has really flushed. Ratis
 * would then see its threshold as always exceeded, and take a snapshot after every entry.
 */
final class SnapshotTrigger {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTrigger.class);

    /** Below this size, flushing in the background first would save the apply thread no time. */
    static final long BACKGROUND_FLUSH_BYTES_MIN = 1 << 20;

    private static final long SIZE_TRIGGER_INTERVAL_NANOS = SnapshotPolicy.SIZE_TRIGGER_INTERVAL_MIN.toNanos();

    private final ApplyProgress progress;
    private final long entriesMax;
    private final long bytesMax;
    private final long intervalNanos;
    private final Supplier<CompletableFuture<Void>> flush;
    private final Supplier<CompletableFuture<Void>> createSnapshot;

    private long appliedIndexAtRequest;

    private long appliedBytesAtRequest;
    private long waitStartNanos;
    private boolean hasEntriesAfterSnapshot;

    /**
     * Creates the trigger.
     *
     * @param flush flushes the store in the background, so that the snapshot blocks the apply thread only briefly
     */
    SnapshotTrigger(
            ApplyProgress progress,
            SnapshotPolicy policy,
            Supplier<CompletableFuture<Void>> flush,
            Supplier<CompletableFuture<Void>> createSnapshot) {
        this.progress = progress;
        this.entriesMax = policy.entriesMax();
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(policy.intervalMax().toMillis());
        this.bytesMax = policy.bytesMax();
        this.flush = flush;
        this.createSnapshot = createSnapshot;
        this.appliedIndexAtRequest = progress.snapshot().index();
    }

    void snapshotIfDue(long nowNanos) {
        long appliedBytes = progress.appliedBytes();
        long appliedIndex = progress.applied().index();
        long snapshotIndex = progress.snapshot().index();
        appliedIndexAtRequest = Math.max(appliedIndexAtRequest, snapshotIndex);
        if (appliedIndex <= snapshotIndex) {
            hasEntriesAfterSnapshot = false;
            appliedBytesAtRequest = appliedBytes;
            return;
        }
        if (!hasEntriesAfterSnapshot) {
            hasEntriesAfterSnapshot = true;
            waitStartNanos = nowNanos;
        }
        long bytesSinceRequest = appliedBytes - appliedBytesAtRequest;
        long waitNanos =
                bytesSinceRequest < bytesMax ? intervalNanos : Math.min(intervalNanos, SIZE_TRIGGER_INTERVAL_NANOS);
        if (appliedIndex - appliedIndexAtRequest < entriesMax && nowNanos - waitStartNanos < waitNanos) {
            return;
        }
        // Reset the counters before the snapshot is taken, so that one that fails, or reports a lower index, is not
        // repeated at once.
        appliedIndexAtRequest = appliedIndex;
        appliedBytesAtRequest = appliedBytes;
        waitStartNanos = nowNanos;
        // If the background flush fails, the snapshot's own flush fails too and reports it.
        CompletableFuture<Void> backgroundFlush = bytesSinceRequest < BACKGROUND_FLUSH_BYTES_MIN
                ? CompletableFuture.completedFuture(null)
                : flush.get().exceptionally(failure -> null);
        var unused = backgroundFlush
                .thenCompose(flushed -> createSnapshot.get())
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.warn(
                                "Failed to take a scheduled snapshot; the Raft log grows until one succeeds."
                                        + " If this repeats, check the disk and its free space",
                                failure);
                    }
                });
    }
}
