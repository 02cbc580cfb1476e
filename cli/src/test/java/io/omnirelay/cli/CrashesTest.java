package io.omnirelay.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No failure ends with a stack trace, or with the exit code that means "there are changes". */
@Slow
class CrashesTest {
    private static final String JAVA_HOME = System.getProperty("java.home");

    @TempDir
    Path directory;

    /** Fails on another thread as the argument says, while {@code mesh diff} waits for its standard input. */
    static final class FailingThread {
        private FailingThread() {}

        public static void main(String[] args) {
            Thread.ofPlatform().start(() -> {
                while (Thread.getDefaultUncaughtExceptionHandler() == null) {
                    Thread.onSpinWait();
                }
                switch (args[0]) {
                    case "heap" -> fill(new ArrayList<>());
                    case "stack" -> recurse(Integer.MAX_VALUE);
                    default -> throw new NoClassDefFoundError("Missing");
                }
            });
            Main.main(new String[] {"mesh", "diff", "-f", "-"});
        }

        private static void fill(List<long[]> blocks) {
            while (blocks.size() < Integer.MAX_VALUE) {
                blocks.add(new long[1024]);
            }
        }

        private static void recurse(int depth) {
            if (depth > 0) {
                recurse(depth - 1);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"heap, ran out of memory", "stack, ran out of stack space", "class, NoClassDefFoundError: Missing"})
    void errorOnAnotherThread_endsTheCommand(String failure, String cause) throws Exception {
        assertReports(cause, FailingThread.class.getName(), failure);
    }

    @Test
    void commandThatRunsOutOfMemory_saysSo() throws Exception {
        Path file = Files.writeString(
                directory.resolve("mesh.yaml"), "peers:\n- a: |\n" + "    0123456789abcdef\n".repeat(750_000));

        assertReports("ran out of memory", Main.class.getName(), "mesh", "diff", "-f", file.toString());
    }

    private void assertReports(String cause, String... program) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                JAVA_HOME + "/bin/java",
                "-Xmx24m",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(program));

        List<String> lines = failed(new ProcessBuilder(command));

        assertThat(lines).noneMatch(line -> line.startsWith("\tat "));
        assertThat(lines).anyMatch(line -> line.startsWith("error: INTERNAL: ") && line.contains(cause));
    }

    /** Without options, it fails because the distribution has no jars. */
    @ParameterizedTest
    @CsvSource({"-Xmx1k, heap", "-XX:+UseG1GC, collector", "-javaagent:missing.jar, missing.jar", "'', main class"})
    void javaThatCannotStart_getsOneLine(String options, String cause) throws Exception {
        ProcessBuilder launcher = launcher();
        launcher.environment().put("OMNIRELAY_JAVA_OPTS", options);

        assertThat(failed(launcher)).singleElement().asString().contains("Java cannot start", cause);
    }

    @Test
    void missingJava_getsOneLine() throws Exception {
        ProcessBuilder launcher = launcher();
        launcher.environment().put("OMNIRELAY_JAVA_HOME", directory.toString());

        assertThat(failed(launcher)).singleElement().asString().contains("is not a JDK");
    }

    @Test
    void noErrorCode_exitsWithOne() {
        assertThat(ErrorCode.values()).allMatch(code -> code.exitCode() >= 2);
    }

    private ProcessBuilder launcher() throws Exception {
        Files.createDirectory(directory.resolve("lib"));
        Path script = Files.copy(
                Path.of("../omnirelay"),
                Files.createDirectory(directory.resolve("bin")).resolve("omnirelay"));
        ProcessBuilder launcher = new ProcessBuilder("/bin/sh", script.toString(), "mesh", "diff", "-f", "mesh");
        launcher.environment().put("OMNIRELAY_JAVA_HOME", JAVA_HOME);
        return launcher;
    }

    private static List<String> failed(ProcessBuilder command) throws Exception {
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(ErrorCode.INTERNAL.exitCode());
        return output.lines().toList();
    }
}
