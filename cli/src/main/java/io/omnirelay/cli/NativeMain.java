package io.omnirelay.cli;

import io.meshkit.api.ErrorCode;
import io.omnirelay.cli.installation.Installation;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;

/**
 * The entry point of the native binary. It runs the main class that the first argument names, if that is one of
 * {@link Installation#NATIVE_PROGRAMS}, and otherwise the command line.
 */
public final class NativeMain {
    private NativeMain() {}

    public static void main(String[] escaped) throws Throwable {
        // The launcher puts a backslash before each argument that the binary would take for an option of its own.
        String[] args = Arrays.stream(escaped)
                .map(argument -> argument.startsWith("\\") ? argument.substring(1) : argument)
                .toArray(String[]::new);
        setDefaults(System.getProperties());
        List<String> unknownOptions = Arrays.stream(args)
                .takeWhile(argument -> argument.startsWith("-"))
                .toList();
        int first = unknownOptions.size();
        if (first == args.length || !Installation.NATIVE_PROGRAMS.contains(args[first])) {
            Main.main(args);
            return;
        }
        if (first > 0) {
            System.err.println(
                    "A native node cannot use the JVM options " + String.join(" ", unknownOptions)
                            + ". Remove them from OMNIRELAY_SERVER_JAVA_OPTS, or run the node on the JVM; see docs/operations/install.md.");
            System.exit(ErrorCode.INVALID_REQUEST.exitCode());
        }
        try {
            Object rest = Arrays.copyOfRange(args, 1, args.length);
            Class.forName(args[0]).getMethod("main", String[].class).invoke(null, rest);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private static void setDefaults(Properties properties) {
        properties.putIfAbsent("io.netty.jfr.enabled", "false");
        properties.putIfAbsent("sun.misc.unsafe.memory.access", "allow");
        // The binary must trust the same public CAs as the JVM, and not those of the JDK that built it.
        String javaHome = properties.getProperty("java.home");
        if (javaHome != null) {
            Path own = Path.of(javaHome, "lib/security/jssecacerts");
            Path trusted = Files.exists(own) ? own : own.resolveSibling("cacerts");
            properties.putIfAbsent("javax.net.ssl.trustStore", trusted.toString());
        }
    }
}
