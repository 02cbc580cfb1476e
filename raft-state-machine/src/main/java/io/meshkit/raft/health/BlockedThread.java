package io.meshkit.raft.health;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a thread has been in native code without progress. That covers every kind of file operation, also
 * those inside Ratis and RocksDB, and leaves out computing and waiting for work.
 *
 * <p>It counts samples and reads no clock, so a pause of the whole process does not count. One thread takes the
 * samples.
 */
public final class BlockedThread {
    private volatile @Nullable Thread thread;
    private long progress;
    private long samples;

    BlockedThread() {}

    /** Makes the calling thread the one that is measured. */
    public void attach() {
        thread = Thread.currentThread();
    }

    /**
     * Takes the sample of one tick, and returns the time in ms.
     *
     * @param progressNow a number that changes whenever the thread has completed some work
     */
    long sample(long progressNow) {
        Thread measured = thread;
        if (measured == null || measured.getState() != Thread.State.RUNNABLE || !isInNativeCode(measured)) {
            samples = 0;
            return 0;
        }
        if (progressNow != progress) {
            progress = progressNow;
            samples = 0;
        }
        return samples++ * HandoverPolicy.TICK_MS;
    }

    static boolean isInNativeCode(Thread measured) {
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(measured.threadId());
        return info != null && info.isInNative();
    }
}
