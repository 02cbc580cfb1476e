package io.omnirelay.agent.process;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import sun.misc.Signal;

/**
 * Calls the C library of 64-bit Linux or macOS.
 *
 * <p>Every function used here takes at most six integers or pointers, which are passed in registers. One method handle
 * therefore serves them all; each further signature would cost start-up time and memory.
 */
final class Libc {
    static final boolean LINUX = System.getProperty("os.name").equals("Linux");
    static final boolean MAC = System.getProperty("os.name").startsWith("Mac");

    static final long NULL = 0;
    static final long SIG_DFL = 0;
    static final long SIG_IGN = 1;

    /** Enough for each opaque structure that is used here, on every platform. */
    static final int STRUCT_BYTES = 512;

    private static final int ARGUMENTS_MAX = 6;
    private static final ValueLayout WORD = ValueLayout.JAVA_LONG;
    private static final MethodHandle CALL =
            Linker.nativeLinker().downcallHandle(FunctionDescriptor.of(WORD, WORD, WORD, WORD, WORD, WORD, WORD));
    private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();

    private Libc() {}

    /** Calls a function that returns an int. */
    static int call(String function, long... arguments) {
        return (int) callLong(function, arguments);
    }

    /** Calls a function that returns a long or a pointer. */
    static long callLong(String function, long... arguments) {
        MemorySegment address = findFunction(function);
        long[] registers = Arrays.copyOf(arguments, ARGUMENTS_MAX);
        try {
            return (long) CALL.invokeExact(
                    address, registers[0], registers[1], registers[2], registers[3], registers[4], registers[5]);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call " + function + " of the C library", e);
        }
    }

    static MemorySegment findFunction(String name) {
        return FUNCTIONS.computeIfAbsent(name, Linker.nativeLinker().defaultLookup()::findOrThrow);
    }

    /** Allocates a C string and returns its address. Each character of {@code raw} stands for one byte (Latin-1). */
    static long allocateString(Arena arena, String raw) {
        return arena.allocateFrom(raw, StandardCharsets.ISO_8859_1).address();
    }

    static MemorySegment allocateStruct(Arena arena) {
        return arena.allocate(STRUCT_BYTES, Long.BYTES);
    }

    static String describeError(int number) {
        return MemorySegment.ofAddress(callLong("strerror", number))
                .reinterpret(STRUCT_BYTES)
                .getString(0);
    }

    /** Returns the number of a signal such as {@code TERM} or {@code 37}. The numbers differ between platforms. */
    static int signalNumber(String name) {
        return Character.isDigit(name.charAt(0)) ? Integer.parseInt(name) : new Signal(name).getNumber();
    }
}
