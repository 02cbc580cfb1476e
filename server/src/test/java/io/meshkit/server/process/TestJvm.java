package io.meshkit.server.process;

import io.meshkit.process.Jvm;
import java.io.File;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command line of the JVMs that tests start. They live for seconds, so the flags favour a cheap start. */
public final class TestJvm {
    static final List<String> FLAGS = List.of(
            "-Xms128m",
            "-Xmx256m",
            "-Xmn64m",
            "-XX:CompileThresholdScaling=3",
            "-XX:C1MaxInlineLevel=2",
            "-XX:C1MaxInlineSize=12",
            // Large pages exist only on Linux.
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseTransparentHugePages",
            "-Xlog:pagesize=off",
            // The JVM of the tests verifies the same classes.
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            // Compiling all methods in the profile of an AOT cache takes longer than most tests.
            "-XX:-AOTReplayTraining",
            "-Dio.netty.jfr.enabled=false");

    private TestJvm() {}

    /**
     * Returns the command that runs a main class.
     *
     * @param included selects from the class path of the tests; the test classes themselves are always left out
     */
    public static List<String> command(Predicate<String> included, Class<?> main, List<String> arguments) {
        String whole = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String classPath = Stream.of(whole.split(File.pathSeparator))
                .filter(entry -> !entry.endsWith("test-classes"))
                .filter(included)
                .collect(Collectors.joining(File.pathSeparator));
        return Jvm.command(FLAGS, classPath, main.getName(), arguments);
    }
}
