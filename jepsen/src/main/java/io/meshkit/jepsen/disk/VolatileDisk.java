package io.meshkit.jepsen.disk;

import io.meshkit.jepsen.disk.TearingDisk.TornWriteCounts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Simulates a disk with a volatile write cache, on top of an image file. Writes stay in memory until they are synced.
 * When a fault test cuts the power, each page or sector written since the last sync is randomly lost or kept. Syncs can
 * also be delayed. Thread-safe.
 */
public final class VolatileDisk implements FuseFile.Content {
    private static final int PAGE = 4096;
    private static final int SECTOR = 512;

    /** The longest time for which the sync that triggered the power failure waits for {@link #cutPower}. */
    private static final long SYNC_BLOCK_MS_MAX = 2_000;

    private final FileChannel image;
    private final long size;
    /** Pages that were written since the last sync, by offset. */
    private final TreeMap<Long, byte[]> unsyncedPages = new TreeMap<>();

    private long lastHandle;
    /** Handles up to this one were opened before the power failed, and are invalid. */
    private long lastStaleHandle;

    private State state = State.ON;

    private long syncDelayMs;
    private long delayedSyncs;

    private enum State {
        ON,
        /** The power will fail at the next sync that has data to lose. */
        ABOUT_TO_FAIL,
        /** The power has failed, and the sync is blocked. */
        FAILING,
        OFF
    }

    /** A byte range within the page that starts at the offset {@code page}. */
    private record Piece(long page, int from, int length) {}

    VolatileDisk(FileChannel image) throws IOException {
        this.image = image;
        this.size = image.size();
    }

    // --- Disk operations ---

    @Override
    public long size() {
        return size;
    }

    @Override
    public synchronized long open() throws IOException {
        if (state != State.ON) {
            throw new IOException("the simulated disk is powered off");
        }
        return ++lastHandle;
    }

    @Override
    public synchronized void read(long handle, long offset, ByteBuffer into) throws IOException {
        requirePower(handle);
        for (long position = offset; into.hasRemaining(); ) {
            byte[] page = page(position - position % PAGE);
            int from = (int) (position % PAGE);
            int length = Math.min(PAGE - from, into.remaining());
            into.put(page, from, length);
            position += length;
        }
    }

    @Override
    public synchronized void write(long handle, long offset, ByteBuffer from) throws IOException {
        requirePower(handle);
        for (long position = offset; from.hasRemaining(); ) {
            long start = position - position % PAGE;
            byte[] page = unsyncedPages.get(start);
            if (page == null) {
                page = page(start);
                unsyncedPages.put(start, page);
            }
            int length = Math.min(PAGE - (int) (position % PAGE), from.remaining());
            from.get(page, (int) (position % PAGE), length);
            position += length;
        }
    }

    @Override
    public synchronized void sync(long handle) throws IOException {
        awaitSyncDelay();
        requirePower(handle);
        if (state == State.ABOUT_TO_FAIL && changedPieces(SECTOR).size() > 1) {
            state = State.FAILING;
            waitWhile(() -> state == State.FAILING, () -> SYNC_BLOCK_MS_MAX);
            throw new IOException("the simulated disk lost power");
        }
        for (Map.Entry<Long, byte[]> page : unsyncedPages.entrySet()) {
            image.write(ByteBuffer.wrap(page.getValue()), page.getKey());
        }
        unsyncedPages.clear();
    }

    private void requirePower(long handle) throws IOException {
        if (handle <= lastStaleHandle || state == State.OFF || state == State.FAILING) {
            throw new IOException("the simulated disk is powered off");
        }
    }

    /** Returns the page's latest content. An unsynced page is returned without copying. */
    private byte[] page(long start) throws IOException {
        byte[] unsyncedPage = unsyncedPages.get(start);
        return unsyncedPage == null ? readSyncedPage(start) : unsyncedPage;
    }

    private byte[] readSyncedPage(long start) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(PAGE);
        while (page.hasRemaining() && image.read(page, start + page.position()) >= 0) {
            // Read until the page is full or the image ends.
        }
        return page.array();
    }

    // --- Slow and hanging syncs ---

    /** Delays every sync by this time, including one that is already waiting. Pass 0 to stop. */
    public synchronized void delaySyncs(long ms) {
        syncDelayMs = ms;
        notifyAll();
    }

    public synchronized long delayedSyncs() {
        return delayedSyncs;
    }

    private void awaitSyncDelay() throws InterruptedIOException {
        if (syncDelayMs > 0) {
            delayedSyncs++;
            waitWhile(() -> true, () -> syncDelayMs);
        }
    }

    // --- Power failures ---

    /** Makes the power fail during the next sync that has more than one changed sector to write. */
    public synchronized void failAtNextSync() {
        state = State.ABOUT_TO_FAIL;
    }

    /**
     * Returns true if the power failure has begun and is blocking a sync. Processes see I/O errors only after
     * {@link #cutPower}.
     */
    public synchronized boolean isFailing() {
        return state == State.FAILING;
    }

    /** Completes the power failure: the blocked sync and all later calls fail. */
    public synchronized void cutPower() {
        state = State.OFF;
        lastStaleHandle = lastHandle;
        notifyAll();
    }

    /** Restores the power, keeping a random part of the unsynced data. */
    synchronized TornWriteCounts restorePower(Random random) throws IOException {
        List<Piece> pieces = changedPieces(random.nextBoolean() ? PAGE : SECTOR);
        if (pieces.size() < 2) {
            pieces = changedPieces(SECTOR);
        }
        Collections.shuffle(pieces, random);
        // If there are two pieces or more, keep at least one and lose at least one.
        int keptCount = pieces.size() < 2 ? random.nextInt(pieces.size() + 1) : 1 + random.nextInt(pieces.size() - 1);
        for (Piece piece : pieces.subList(0, keptCount)) {
            byte[] page = page(piece.page());
            image.write(ByteBuffer.wrap(page, piece.from(), piece.length()), piece.page() + piece.from());
        }
        unsyncedPages.clear();
        state = State.ON;
        return new TornWriteCounts(pieces.size() - keptCount, keptCount);
    }

    /** Returns the pieces of the given size that differ from their synced content. */
    private List<Piece> changedPieces(int pieceBytes) throws IOException {
        List<Piece> pieces = new ArrayList<>();
        for (Map.Entry<Long, byte[]> page : unsyncedPages.entrySet()) {
            byte[] syncedPage = readSyncedPage(page.getKey());
            for (int from = 0; from < PAGE; from += pieceBytes) {
                int to = from + pieceBytes;
                if (!Arrays.equals(syncedPage, from, to, page.getValue(), from, to)) {
                    pieces.add(new Piece(page.getKey(), from, pieceBytes));
                }
            }
        }
        return pieces;
    }

    /** Waits on the monitor, and reevaluates the condition and the limit after each notification. */
    private void waitWhile(BooleanSupplier condition, LongSupplier limitMs) throws InterruptedIOException {
        long start = System.nanoTime();
        try {
            while (condition.getAsBoolean()) {
                long remainingNanos = TimeUnit.MILLISECONDS.toNanos(limitMs.getAsLong()) - (System.nanoTime() - start);
                if (remainingNanos <= 0) {
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted during a sync");
        }
    }
}
