package io.meshkit.raft;

/**
 * Limits on the size and number of commands that the leader queues and packs into Raft log entries.
 *
 * @param commandBytesMax default 1 MiB: the size of one serialized command. A larger one fails with LIMIT_EXCEEDED
 * @param entryCommandsMax default 256: commands packed into one log entry
 * @param entryBytesMax default 512 KiB: packing stops at this size. A single command may exceed it, up to
 *     commandBytesMax
 * @param entriesInFlightMax default {@link #ADAPTIVE}: entries proposed and not yet applied. A higher value makes
 *     entries smaller, and each entry costs every member a sync and two messages
 * @param queueCommandsMax default 8192: commands waiting to be packed. Further ones fail with OVERLOADED
 * @param queueBytesMax default 64 MiB: the total size of the waiting commands
 * @param logEntryBytesMax default 4 MiB: the largest entry that Ratis accepts. A larger one makes the leader step down,
 *     so none may reach Ratis
 * @param freeSpaceBytesMin default 256 MiB: the free disk space that the replica needs in order to start
 */
public record RaftLimits(
        int commandBytesMax,
        int entryCommandsMax,
        int entryBytesMax,
        int entriesInFlightMax,
        int queueCommandsMax,
        long queueBytesMax,
        int logEntryBytesMax,
        long freeSpaceBytesMin) {

    /** Room for the entry's own fields and for Ratis's envelope around it, in bytes. */
    public static final int ENVELOPE_BYTES = 64 * 1024;

    /** The value of {@code entriesInFlightMax} with which the leader chooses the limit from measured times. */
    public static final int ADAPTIVE = 0;

    public RaftLimits {
        require(commandBytesMax >= 1, "commandBytesMax", commandBytesMax);
        require(entryCommandsMax >= 1, "entryCommandsMax", entryCommandsMax);
        require(entryBytesMax >= 1, "entryBytesMax", entryBytesMax);
        require(entriesInFlightMax >= 0, "entriesInFlightMax", entriesInFlightMax);
        require(queueCommandsMax >= 1, "queueCommandsMax", queueCommandsMax);
        require(queueBytesMax >= commandBytesMax, "queueBytesMax (must hold one command)", queueBytesMax);
        require(freeSpaceBytesMin >= 0, "freeSpaceBytesMin", freeSpaceBytesMin);
        long largestEntry = Math.max(commandBytesMax, entryBytesMax) + (long) ENVELOPE_BYTES;
        require(logEntryBytesMax >= largestEntry, "logEntryBytesMax (must hold the largest entry)", logEntryBytesMax);
        require(logEntryBytesMax <= 64 << 20, "logEntryBytesMax (at most 64 MiB)", logEntryBytesMax);
    }

    public static RaftLimits defaults() {
        return new RaftLimits(1 << 20, 256, 512 << 10, ADAPTIVE, 8192, 64L << 20, 4 << 20, 256L << 20);
    }

    private static void require(boolean ok, String name, long value) {
        if (!ok) {
            throw new IllegalArgumentException(name + " out of range: " + value);
        }
    }
}
