package io.meshkit.server.runtime.lifecycle;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of C2, the JVM's optimizing compiler, so that it mostly uses CPU time that calls leave unused.
 * The JVM's own option would lower the priority of the fast compiler too, which a starting node needs. It has an effect
 * only on Linux, and with the flags of the launcher, which the CLI's {@code NodeFlags} explains.
 */
public final class CompilerPriority implements ServerHook {
    private static final Logger LOG = LoggerFactory.getLogger(CompilerPriority.class);
    private static final Path THREADS = Path.of("/proc/self/task");
    private static final String DYNAMIC_THREADS = "UseDynamicNumberOfCompilerThreads";
    private static final int PRIO_PROCESS = 0;

    /**
     * About a tenth of a normal thread's share. With much less, a busy machine starves a compiler thread for so long
     * that a garbage collection, which must wait for it, stops the node for hundreds of milliseconds.
     */
    private static final int NICE = 10;

    private boolean hasRun;

    /** Acts at the first step, because C2 would otherwise slow down the start. */
    @Override
    public void starting(String step) {
        if (hasRun) {
            return;
        }
        hasRun = true;
        // A thread that the JVM adds later would inherit the priority of the compiler thread that starts it.
        if (Files.isDirectory(THREADS) && hasFixedCompilerThreads()) {
            lower();
        }
    }

    /** Returns false in the native binary too, which has no compiler and is not given this flag. */
    private static boolean hasFixedCompilerThreads() {
        List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments();
        return flags.lastIndexOf("-XX:-" + DYNAMIC_THREADS) > flags.lastIndexOf("-XX:+" + DYNAMIC_THREADS);
    }

    private static void lower() {
        try {
            MethodHandle setPriority = CFunctions.find("setpriority", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
            for (int thread : c2Threads()) {
                // The nice value belongs to a thread. The call fails harmlessly if it is already higher.
                int unused = (int) setPriority.invokeExact(PRIO_PROCESS, thread, NICE);
            }
        } catch (Throwable e) {
            LOG.warn("Failed to lower the priority of the JIT compiler; calls may be slower in the first minutes", e);
        }
    }

    private static List<Integer> c2Threads() throws IOException {
        List<Integer> ids = new ArrayList<>();
        try (Stream<Path> threads = Files.list(THREADS)) {
            for (Path thread : threads.toList()) {
                try {
                    if (Files.readString(thread.resolve("comm")).startsWith("C2 Compiler")) {
                        ids.add(Integer.valueOf(thread.getFileName().toString()));
                    }
                } catch (IOException e) {
                    // The thread has ended, so it was not a compiler.
                }
            }
        }
        return ids;
    }
}
