package io.meshkit.server.quorum.damage;

import com.google.protobuf.ByteString;
import io.meshkit.domain.Applied;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.internal.v1.HashAtResponse;
import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.ApplyListener;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the hash of this member's records at an exact Raft log index while writes continue, so that members can
 * compare their states. The apply thread takes a snapshot when it reaches the index, and the caller's thread hashes it.
 * Thread-safe.
 */
public final class ContentHashes implements ApplyListener {
    private static final long APPLY_TIMEOUT_MS = 5_000;

    /** Hashing yields periodically, because it runs on a virtual thread, which is not preempted. */
    private static final int ROWS_PER_YIELD = 256;

    private final Supplier<StoreSnapshot> snapshots;
    private final String version;
    private final long applyTimeoutMs;
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    private record Waiter(long index, CompletableFuture<@Nullable StoreSnapshot> view) {}

    public ContentHashes(Supplier<StoreSnapshot> snapshots, String version) {
        this(snapshots, version, APPLY_TIMEOUT_MS);
    }

    /** @param applyTimeoutMs how long a caller waits for this member to apply the entry */
    ContentHashes(Supplier<StoreSnapshot> snapshots, String version, long applyTimeoutMs) {
        this.snapshots = snapshots;
        this.version = version;
        this.applyTimeoutMs = applyTimeoutMs;
    }

    /** Returns the hash at the index. It is empty if this member is already past it, or does not reach it in time. */
    public HashAtResponse hashAt(long index) {
        try (StoreSnapshot view = viewAt(index)) {
            LogPosition position = AppliedRow.read(view);
            boolean isExact = position.index() == index && !StateRows.hasPartialEntry(view);
            return HashAtResponse.newBuilder()
                    .setContentHash(isExact ? hash(view) : ByteString.EMPTY)
                    .setLogIndex(position.index())
                    .setTerm(position.term())
                    .setVersion(version)
                    .build();
        }
    }

    /** Returns a snapshot at the index if possible, and otherwise the newest one. */
    private StoreSnapshot viewAt(long index) {
        Waiter waiter = new Waiter(index, new CompletableFuture<>());
        // Register before the first check, so that the entry cannot be applied unnoticed in between.
        waiters.add(waiter);
        try {
            offerSnapshot(waiter, view -> AppliedRow.read(view).index() >= index);
            StoreSnapshot view = waiter.view
                    .completeOnTimeout(null, applyTimeoutMs, TimeUnit.MILLISECONDS)
                    .join();
            return view == null ? snapshots.get() : view;
        } finally {
            waiters.remove(waiter);
        }
    }

    private void offerSnapshot(Waiter waiter, Predicate<StoreView> condition) {
        StoreSnapshot view = null;
        boolean handedOver = false;
        try {
            view = snapshots.get();
            handedOver = condition.test(view) && waiter.view.complete(view);
        } catch (RuntimeException e) {
            waiter.view.completeExceptionally(e);
        } finally {
            if (view != null && !handedOver) {
                view.close();
            }
        }
    }

    @Override
    public void onApplied(long index, Applied applied) {
        if (applied.isComplete()) {
            completeWaitersUpTo(index);
        }
    }

    @Override
    public void onStateReplaced(long index) {
        completeWaitersUpTo(index);
    }

    private void completeWaitersUpTo(long index) {
        for (Waiter waiter : waiters) {
            if (waiter.index <= index && !waiter.view.isDone()) {
                offerSnapshot(waiter, view -> true);
            }
        }
    }

    /** Computes the SHA-256 of all records, the same value as {@code GetStateHashResponse.content_hash}. */
    private static ByteString hash(StoreView view) {
        MessageDigest digest = Bytes.sha256();
        try (Cursor cursor = view.scan(Tables.RECORDS, Keys.EMPTY, null)) {
            for (long rows = 1; cursor.next(); rows++) {
                update(digest, cursor.key());
                update(digest, cursor.value());
                if (rows % ROWS_PER_YIELD == 0) {
                    LockSupport.parkNanos(1);
                }
            }
        }
        return ByteString.copyFrom(digest.digest());
    }

    private static void update(MessageDigest digest, byte[] bytes) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        digest.update(bytes);
    }
}
