package io.omnirelay.agent.process;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;

/** A native pipe to or from a child process, as two file descriptors. Each end must be closed exactly once. */
record Pipe(int readEnd, int writeEnd) {
    /** The capacity of a pipe on Linux, so that one read empties it. */
    private static final int READ_BYTES = 1 << 16;

    private static final short POLLIN = 1;
    private static final int ONE_DESCRIPTOR = 1;
    private static final int NO_WAIT = 0;

    static Pipe open() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment ends = arena.allocate(ValueLayout.JAVA_INT, 2);
            if (Libc.call("pipe", ends.address()) != 0) {
                throw new IOException("failed to create a pipe: too many files are open; raise the limit (ulimit -n)");
            }
            return new Pipe(ends.getAtIndex(ValueLayout.JAVA_INT, 0), ends.getAtIndex(ValueLayout.JAVA_INT, 1));
        }
    }

    /**
     * Copies what has been written so far. It never waits, because a descendant may hold the pipe open indefinitely.
     *
     * @return whether there was anything to copy
     */
    boolean copyAvailable(OutputStream target) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            // Fill in a struct pollfd.
            MemorySegment pollFd = Libc.allocateStruct(arena);
            pollFd.set(ValueLayout.JAVA_INT, 0, readEnd);
            pollFd.set(ValueLayout.JAVA_SHORT, Integer.BYTES, POLLIN);
            if (Libc.call("poll", pollFd.address(), ONE_DESCRIPTOR, NO_WAIT) != 1) {
                return false;
            }
            MemorySegment buffer = arena.allocate(READ_BYTES);
            long count = Math.max(0, Libc.callLong("read", readEnd, buffer.address(), READ_BYTES));
            target.write(buffer.asSlice(0, count).toArray(ValueLayout.JAVA_BYTE));
            return count > 0;
        }
    }

    /** Writes a line, unless the reader has gone. */
    void writeLine(String line) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment remainingBytes =
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, (line + "\n").getBytes(StandardCharsets.US_ASCII));
            while (remainingBytes.byteSize() > 0) {
                long count = Libc.callLong("write", writeEnd, remainingBytes.address(), remainingBytes.byteSize());
                if (count < 0) {
                    return;
                }
                remainingBytes = remainingBytes.asSlice(count);
            }
        }
    }

    void closeReadEnd() {
        Libc.call("close", readEnd);
    }

    void closeWriteEnd() {
        Libc.call("close", writeEnd);
    }
}
