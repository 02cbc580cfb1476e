package io.meshkit.jepsen.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;

/**
 * Calls the Linux C library through the foreign function API, for the system calls that the simulated disk faults need
 * and that Java lacks, such as {@code ioctl} and {@code mount}. Thread-safe.
 */
final class DiskSyscalls {
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
    private static final ValueLayout POINTER = ValueLayout.ADDRESS;

    private static final MethodHandle OPEN =
            bind("open", FunctionDescriptor.of(INT, POINTER, INT), Linker.Option.firstVariadicArg(2));
    private static final MethodHandle CLOSE = bind("close", FunctionDescriptor.of(INT, INT));
    private static final MethodHandle READ =
            bind("read", FunctionDescriptor.of(LONG, INT, POINTER, LONG), Linker.Option.captureCallState("errno"));
    private static final MethodHandle WRITE = bind("write", FunctionDescriptor.of(LONG, INT, POINTER, LONG));
    private static final MethodHandle IOCTL =
            bind("ioctl", FunctionDescriptor.of(INT, INT, LONG, POINTER), Linker.Option.firstVariadicArg(2));
    private static final MethodHandle MOUNT =
            bind("mount", FunctionDescriptor.of(INT, POINTER, POINTER, POINTER, LONG, POINTER));

    private static final VarHandle ERRNO =
            Linker.Option.captureStateLayout().varHandle(MemoryLayout.PathElement.groupElement("errno"));

    static final int READ_ONLY = 0;
    static final int READ_WRITE = 2;

    private DiskSyscalls() {}

    private static MethodHandle bind(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }

    /** Returns the file descriptor. */
    static int open(String path, int flags) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(path), flags);
            if (descriptor < 0) {
                throw new IOException(path + " cannot be opened");
            }
            return descriptor;
        } catch (Throwable e) {
            throw toIoException(e);
        }
    }

    static void close(int descriptor) throws IOException {
        try {
            int unused = (int) CLOSE.invokeExact(descriptor);
        } catch (Throwable e) {
            throw toIoException(e);
        }
    }

    /** Returns the number of bytes read, or the negated errno on failure. */
    static long read(int descriptor, MemorySegment buffer) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            long length = (long) READ.invokeExact(state, descriptor, buffer, buffer.byteSize());
            return length < 0 ? -(int) ERRNO.get(state, 0L) : length;
        } catch (Throwable e) {
            throw toIoException(e);
        }
    }

    /** Returns the number of bytes written, or a negative number on failure. */
    static long write(int descriptor, MemorySegment buffer) throws IOException {
        try {
            return (long) WRITE.invokeExact(descriptor, buffer, buffer.byteSize());
        } catch (Throwable e) {
            throw toIoException(e);
        }
    }

    /** Returns true on success. */
    static boolean ioctl(int descriptor, long request, int argument) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            return (int) IOCTL.invokeExact(descriptor, request, arena.allocateFrom(INT, argument)) == 0;
        } catch (Throwable e) {
            throw toIoException(e);
        }
    }

    static void mount(String source, String target, String type, String options) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            int result = (int) MOUNT.invokeExact(
                    arena.allocateFrom(source),
                    arena.allocateFrom(target),
                    arena.allocateFrom(type),
                    0L,
                    arena.allocateFrom(options));
            if (result != 0) {
                throw new IOException("a file system of type " + type + " cannot be mounted on " + target);
            }
        } catch (Throwable e) {
            throw toIoException(e);
        }
    }

    private static IOException toIoException(Throwable e) {
        return e instanceof IOException ioException ? ioException : new IOException("a system call failed: " + e, e);
    }
}
