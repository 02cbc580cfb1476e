package io.omnirelay.agent.process;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts a process with {@code posix_spawn}, with the signal settings and limits that the user's shell gave to
 * {@code omnirelay} ({@link InheritedProcessState} holds these as they were at launch). {@link ProcessBuilder} would close the
 * inherited descriptors, re-encode the arguments and pass on the JVM's settings.
 */
final class Spawn {
    /** As the source of a descriptor, this stands for {@code /dev/null}. */
    static final int NULL_DEVICE = -1;

    private static final int SET_GROUP = 0x02;
    private static final int SET_DEFAULT_SIGNALS = 0x04;
    private static final int SET_MASK = 0x08;
    private static final int SET_SESSION = Libc.LINUX ? 0x80 : 0x400;
    private static final int MAC_CLOSE_OTHERS = 0x4000;
    private static final int RLIMIT_STACK = 3;
    private static final int RLIMIT_NOFILE = Libc.LINUX ? 7 : 8;
    private static final int O_RDWR = 2;
    private static final int F_GETFD = 1;
    private static final int ENOEXEC = 8;

    /**
     * How many descriptors beyond the highest open one are also closed, since other threads may open more meanwhile.
     */
    private static final int DESCRIPTOR_MARGIN = 64;

    /** The JVM handles these signals itself, and must not ignore them even for a moment. */
    private static final Set<Integer> NEVER_IGNORED = Stream.of("SEGV", "BUS", "FPE", "ILL", "TRAP", "CHLD")
            .map(Libc::signalNumber)
            .collect(Collectors.toSet());

    /** The process group or session that the new process joins. */
    enum Placement {
        OUR_GROUP(0),
        NEW_GROUP(SET_GROUP),
        NEW_SESSION(SET_SESSION);

        private final int flag;

        Placement(int flag) {
            this.flag = flag;
        }
    }

    private final Arena arena;
    private final Deque<Runnable> cleanUp = new ArrayDeque<>();

    private Spawn(Arena arena) {
        this.arena = arena;
    }

    /** Returns a mutable map that passes on each descriptor inherited from the user's shell unchanged. */
    static Map<Integer, Integer> inheritedDescriptors() {
        Map<Integer, Integer> descriptors = new HashMap<>();
        InheritedProcessState.CURRENT.descriptors().forEach(descriptor -> descriptors.put(descriptor, descriptor));
        return descriptors;
    }

    /**
     * Starts a process. It is synchronized, because it temporarily changes this process's signal handlers and limits.
     *
     * @param environment {@code NAME=VALUE} entries with one character per byte
     * @param descriptors maps each descriptor of the child to the descriptor of this process that it duplicates
     * @return the process id
     */
    static synchronized int start(
            ResolvedCommand command, List<String> environment, Map<Integer, Integer> descriptors, Placement placement)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            Spawn spawn = new Spawn(arena);
            try {
                return spawn.run(command, environment, spawn.fileActions(descriptors), spawn.attributes(placement));
            } finally {
                spawn.cleanUp.forEach(Runnable::run);
            }
        }
    }

    private int run(ResolvedCommand command, List<String> environment, long actions, long attributes)
            throws IOException {
        MemorySegment pid = arena.allocate(ValueLayout.JAVA_INT);
        long variables = strings(environment);
        ignoreCallersSignals();
        InheritedProcessState.CURRENT.openFiles().ifPresent(files -> setSoftLimit(RLIMIT_NOFILE, files));
        InheritedProcessState.CURRENT.stackKiB().ifPresent(kib -> setSoftLimit(RLIMIT_STACK, kib << 10));
        // Like a shell, retry with /bin/sh if the file is a script without a #! line.
        int error = ENOEXEC;
        for (ResolvedCommand words : List.of(command, command.inShell())) {
            if (error == ENOEXEC) {
                long program = Libc.allocateString(arena, words.program());
                long arguments = strings(words.arguments());
                error = Libc.call("posix_spawn", pid.address(), program, actions, attributes, arguments, variables);
            }
        }
        check(error);
        return pid.get(ValueLayout.JAVA_INT, 0);
    }

    private long fileActions(Map<Integer, Integer> descriptors) throws IOException {
        long actions = Libc.allocateStruct(arena).address();
        check(Libc.call("posix_spawn_file_actions_init", actions));
        cleanUp.push(() -> Libc.call("posix_spawn_file_actions_destroy", actions));
        for (Map.Entry<Integer, Integer> entry : descriptors.entrySet()) {
            int target = entry.getKey();
            int source = entry.getValue();
            if (source == NULL_DEVICE) {
                long path = Libc.allocateString(arena, "/dev/null");
                check(Libc.call("posix_spawn_file_actions_addopen", actions, target, path, O_RDWR, 0));
            } else if (source != target) {
                check(Libc.call("posix_spawn_file_actions_adddup2", actions, source, target));
            } else if (Libc.MAC) {
                check(Libc.call("posix_spawn_file_actions_addinherit_np", actions, target));
            }
        }
        if (Libc.LINUX) {
            closeOthers(actions, descriptors.keySet());
        }
        return actions;
    }

    /**
     * Closes all other descriptors one by one: the JVM opens most without close-on-exec, and old glibc has no range
     * close.
     */
    private static void closeOthers(long actions, Set<Integer> keptDescriptors) {
        String[] openDescriptors = Objects.requireNonNullElse(new File("/proc/self/fd").list(), new String[0]);
        int highestDescriptor =
                Arrays.stream(openDescriptors).mapToInt(Integer::parseInt).max().orElse(1024);
        long limit = InheritedProcessState.CURRENT.openFiles().orElse(Long.MAX_VALUE);
        for (int descriptor = 0; descriptor <= highestDescriptor + DESCRIPTOR_MARGIN; descriptor++) {
            // A close action for an unused descriptor fails only if its number exceeds the open-file limit, so skip
            // those.
            if (!keptDescriptors.contains(descriptor)
                    && (descriptor < limit || Libc.call("fcntl", descriptor, F_GETFD) >= 0)) {
                Libc.call("posix_spawn_file_actions_addclose", actions, descriptor);
            }
        }
    }

    private long attributes(Placement placement) throws IOException {
        long attributes = Libc.allocateStruct(arena).address();
        check(Libc.call("posix_spawnattr_init", attributes));
        cleanUp.push(() -> Libc.call("posix_spawnattr_destroy", attributes));
        // If the originally ignored signals are unknown, reset only those that this package ignores itself.
        long signalsToReset = InheritedProcessState.CURRENT.ignoredSignals().isPresent()
                ? ~InheritedProcessState.CURRENT.ignoredSignals().getAsLong()
                : bit("QUIT") | bit("TTIN") | bit("TTOU");
        check(Libc.call("posix_spawnattr_setsigdefault", attributes, signalSet(signalsToReset)));
        check(Libc.call(
                "posix_spawnattr_setsigmask", attributes, signalSet(InheritedProcessState.CURRENT.blockedSignals())));
        int flags = placement.flag | SET_DEFAULT_SIGNALS | SET_MASK | (Libc.MAC ? MAC_CLOSE_OTHERS : 0);
        check(Libc.call("posix_spawnattr_setflags", attributes, flags));
        return attributes;
    }

    /**
     * Temporarily ignores the signals that the user's shell had ignored. posix_spawn has no attribute for ignoring a
     * signal, so the child must inherit that setting from this process.
     */
    private void ignoreCallersSignals() {
        for (int number = 1; number <= Long.SIZE; number++) {
            int signal = number;
            if (InheritedProcessState.CURRENT.ignores(signal) && !NEVER_IGNORED.contains(signal)) {
                long savedState = Libc.allocateStruct(arena).address();
                if (Libc.call("sigaction", signal, 0, savedState) == 0) {
                    Libc.callLong("signal", signal, Libc.SIG_IGN);
                    cleanUp.push(() -> Libc.call("sigaction", signal, savedState, 0));
                }
            }
        }
    }

    private void setSoftLimit(int resource, long softLimit) {
        MemorySegment savedState = Libc.allocateStruct(arena);
        if (Libc.call("getrlimit", resource, savedState.address()) == 0) {
            MemorySegment limits = Libc.allocateStruct(arena).copyFrom(savedState);
            limits.set(ValueLayout.JAVA_LONG, 0, softLimit);
            Libc.call("setrlimit", resource, limits.address());
            cleanUp.push(() -> Libc.call("setrlimit", resource, savedState.address()));
        }
    }

    private static long bit(String signal) {
        return 1L << (Libc.signalNumber(signal) - 1);
    }

    private long signalSet(long bits) {
        MemorySegment set = Libc.allocateStruct(arena);
        set.set(ValueLayout.JAVA_LONG, 0, bits);
        return set.address();
    }

    /** Returns the address of an array of C strings that ends with a null pointer. */
    private long strings(List<String> byteStrings) {
        MemorySegment array = arena.allocate(ValueLayout.JAVA_LONG, byteStrings.size() + 1L);
        for (int i = 0; i < byteStrings.size(); i++) {
            array.setAtIndex(ValueLayout.JAVA_LONG, i, Libc.allocateString(arena, byteStrings.get(i)));
        }
        return array.address();
    }

    private static void check(int error) throws IOException {
        if (error != 0) {
            throw new IOException(Libc.describeError(error));
        }
    }
}
