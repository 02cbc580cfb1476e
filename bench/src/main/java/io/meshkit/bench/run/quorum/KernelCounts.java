package io.meshkit.bench.run.quorum;

/**
 * I/O and scheduling counters that Linux keeps for one or more processes. Benchmarks report them per operation.
 *
 * @param ioCalls system calls of the read and write families; the kernel does not count others, such as sendmsg and
 *     futex
 * @param contextSwitches the voluntary context switches of the live threads
 * @param writtenBytes the bytes passed to write calls, for both files and sockets
 * @param packets the TCP segments and UDP datagrams that the whole machine sent, including those of the client; a
 *     batch that is sent with UDP segmentation offload counts once
 */
public record KernelCounts(long ioCalls, long contextSwitches, long writtenBytes, long packets) {
    public static final KernelCounts NONE = new KernelCounts(0, 0, 0, 0);

    public KernelCounts plus(KernelCounts other) {
        return new KernelCounts(
                ioCalls + other.ioCalls,
                contextSwitches + other.contextSwitches,
                writtenBytes + other.writtenBytes,
                packets + other.packets);
    }

    /** Returns the differences, clamped to zero because a thread's or process's counts disappear when it exits. */
    public KernelCounts minus(KernelCounts earlier) {
        return new KernelCounts(
                Math.max(0, ioCalls - earlier.ioCalls),
                Math.max(0, contextSwitches - earlier.contextSwitches),
                Math.max(0, writtenBytes - earlier.writtenBytes),
                Math.max(0, packets - earlier.packets));
    }
}
