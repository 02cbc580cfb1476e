package io.meshkit.storage.rocksdb;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.meshkit.storage.StorageException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;

/**
 * Stops the C library from translating error texts in this process. Neither Java nor RocksDB reports an error's number,
 * so only the text tells a bad sector from other failures.
 *
 * <p>This works however the process was started. It leaves the environment alone, so child programs keep the user's
 * locale, and it does not affect the encoding of file names.
 */
final class SystemMessages {
    /** The value in glibc and musl. */
    private static final int LC_MESSAGES = 5;

    private SystemMessages() {}

    static void useEnglish() {
        // The C library of macOS does not translate errors, and Windows has other errors altogether.
        if (!"Linux".equals(System.getProperty("os.name"))) {
            return;
        }
        Linker linker = Linker.nativeLinker();
        try (Arena arena = Arena.ofConfined()) {
            var unused = (MemorySegment) linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("setlocale"),
                            FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS))
                    .invokeExact(LC_MESSAGES, arena.allocateFrom("C"));
        } catch (Throwable e) {
            throw new StorageException("cannot set the language of the system's error messages: " + e, e);
        }
    }
}
