package io.meshkit.raft.health;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes, syncs and reads one block in the data directory every second, on behalf of the disk monitor. This lets an
 * idle member notice that its disk has failed or recovered, and makes the latencies of all members comparable. The file
 * is unlinked as soon as it is open.
 */
final class DiskProbe implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final long INTERVAL_MS = 1_000;

    private final Path file;
    private final ByteBuffer block = ByteBuffer.allocate(4096);
    private final BlockedThread thread = new BlockedThread();
    private final AtomicLong completedProbes = new AtomicLong();
    private volatile long lastMs;

    DiskProbe(Path directory) {
        this.file = directory.resolve("disk-probe");
    }

    /** Called on each tick of the disk monitor. Returns how long the probe's thread has been blocked, in ms. */
    long sample() {
        return thread.sample(completedProbes.get());
    }

    /** How long the last completed probe took. */
    long lastMs() {
        return lastMs;
    }

    /** Runs until the thread is interrupted. */
    @Override
    public void run() {
        thread.attach();
        try {
            while (true) {
                Thread.sleep(INTERVAL_MS);
                probeUntilFailure();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void probeUntilFailure() throws InterruptedException {
        try (FileChannel channel = FileChannel.open(
                file,
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            while (true) {
                long startNanos = System.nanoTime();
                channel.write(block.clear(), 0);
                channel.force(false);
                channel.read(block.clear(), 0);
                lastMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                completedProbes.incrementAndGet();
                Thread.sleep(INTERVAL_MS);
            }
        } catch (IOException e) {
            // A disk that is full or returns errors is not stalled. The log and the store handle their own errors.
            lastMs = 0;
            LOG.debug("Failed to probe the disk with {}", file, e);
        }
    }
}
