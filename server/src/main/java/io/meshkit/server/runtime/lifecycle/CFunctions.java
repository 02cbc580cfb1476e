package io.meshkit.server.runtime.lifecycle;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;

/** Looks up functions of the C library. */
public final class CFunctions {
    private CFunctions() {}

    public static MethodHandle find(String name, MemoryLayout returnType, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(returnType, arguments));
    }
}
