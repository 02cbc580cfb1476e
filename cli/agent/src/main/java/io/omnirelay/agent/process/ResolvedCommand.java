package io.omnirelay.agent.process;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A user's command, such as that of {@code mesh run}, resolved on the PATH and prepared for {@code posix_spawn}. Its
 * strings are <em>raw</em>, with one character per byte, so that arguments that are not valid text are passed on
 * unchanged.
 *
 * @param program the path of the executable file
 * @param arguments the argv, beginning with the program's name as the user wrote it
 */
record ResolvedCommand(String program, List<String> arguments) {
    /** The JVM puts this in the place of bytes that it cannot decode. */
    private static final char REPLACEMENT = '\uFFFD';

    private static final int X_OK = 1;

    /**
     * Resolves a command.
     *
     * @throws RegistryException INVALID_REQUEST if there is no such program, or the arguments cannot be passed on
     */
    static ResolvedCommand resolve(List<String> command) {
        if (!Libc.LINUX && !Libc.MAC) {
            throw RegistryException.invalid(
                    "cannot run commands on " + System.getProperty("os.name"), "Use Linux or macOS.");
        }
        List<String> arguments = originalBytes(command);
        String name = arguments.getFirst();
        String program = (name.contains("/") ? List.of(name) : candidatesOnPath(name))
                .stream()
                        .filter(ResolvedCommand::isExecutableFile)
                        .findFirst()
                        .orElseThrow(() -> RegistryException.invalid(
                                "cannot run '" + command.getFirst() + "': there is no such executable file",
                                "Specify a program on the PATH, or its path. For a shell command, use: -- sh -c"
                                        + " 'COMMAND'"));
        return new ResolvedCommand(program, arguments);
    }

    /** Returns the command run through {@code /bin/sh}, the fallback for a script without a {@code #!} line. */
    ResolvedCommand inShell() {
        List<String> words = new ArrayList<>(List.of("/bin/sh", program));
        words.addAll(arguments.subList(1, arguments.size()));
        return new ResolvedCommand("/bin/sh", words);
    }

    private static List<String> candidatesOnPath(String name) {
        // Uses the environment with which the user started the CLI, before the launcher script changed it.
        String path = InheritedProcessState.CURRENT.environment().stream()
                .filter(entry -> entry.startsWith("PATH="))
                .findFirst()
                .orElse("PATH=/usr/local/bin:/usr/bin:/bin");
        return Arrays.stream(path.substring("PATH=".length()).split(":", -1))
                .map(directory -> (directory.isEmpty() ? "." : directory) + "/" + name)
                .toList();
    }

    private static boolean isExecutableFile(String path) {
        try (Arena arena = Arena.ofConfined()) {
            // Only a directory has the entry "/.", so the second call excludes directories.
            return Libc.call("access", Libc.allocateString(arena, path), X_OK) == 0
                    && Libc.call("access", Libc.allocateString(arena, path + "/."), X_OK) != 0;
        }
    }

    /**
     * Returns the arguments as raw strings. For those that the JVM could not decode, it recovers the original bytes
     * from {@code /proc/self/cmdline}. Different bytes can decode to the same text, so the command and the process's
     * arguments are matched in order from the end, and each process argument is used once.
     */
    private static List<String> originalBytes(List<String> command) {
        List<String> words = new ArrayList<>(
                command.stream().map(InheritedProcessState::toRaw).toList());
        if (command.stream().noneMatch(word -> word.indexOf(REPLACEMENT) >= 0)) {
            return words;
        }
        List<String> processArguments = readProcessArguments();
        for (int i = command.size() - 1; i >= 0; i--) {
            String word = command.get(i);
            while (word.indexOf(REPLACEMENT) >= 0 && !processArguments.isEmpty()) {
                String raw = processArguments.removeLast();
                String text = new String(raw.getBytes(StandardCharsets.ISO_8859_1), InheritedProcessState.ENCODING);
                if (text.endsWith(word)) {
                    // Strips any prefix such as "--exec=". It is ASCII, so it has the same length in bytes and in
                    // characters.
                    words.set(i, raw.substring(text.length() - word.length()));
                    break;
                }
            }
        }
        return words;
    }

    private static List<String> readProcessArguments() {
        try {
            String line = Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.ISO_8859_1);
            return new ArrayList<>(Arrays.asList(line.split("\0", -1)));
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "an argument of the command is not UTF-8, and cannot be passed on unchanged on this system",
                    "Put the command into a script, and run the script.",
                    e);
        }
    }
}
