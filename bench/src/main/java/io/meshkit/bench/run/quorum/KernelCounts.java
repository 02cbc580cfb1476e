package io.meshkit.bench.run.quorum;

/**
 * What the kernel has counted for one or more processes.
 *
 * @param ioCalls         system calls of the read and write families; the kernel does not count others, such as
 *                        sendmsg and futex
 * @param contextSwitches voluntary ones, in which a thread waits, of the threads that are alive
 * @param writtenBytes    passed to the write calls, for files and sockets alike
 */
public record KernelCounts(long ioCalls, long contextSwitches, long writtenBytes) {
    public static final KernelCounts NONE = new KernelCounts(0, 0, 0);

    public KernelCounts plus(KernelCounts other) {
        return new KernelCounts(
                ioCalls + other.ioCalls, contextSwitches + other.contextSwitches, writtenBytes + other.writtenBytes);
    }

    /** Never negative, although the counts of a thread or process disappear when it ends. */
    public KernelCounts since(KernelCounts earlier) {
        return new KernelCounts(
                Math.max(0, ioCalls - earlier.ioCalls),
                Math.max(0, contextSwitches - earlier.contextSwitches),
                Math.max(0, writtenBytes - earlier.writtenBytes));
    }
}
