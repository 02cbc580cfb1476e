package io.meshkit.bench.run;

import io.meshkit.api.ErrorCode;
import io.meshkit.process.Conditions;
import io.meshkit.process.Jvm;
import io.meshkit.process.Sandbox;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The options of {@code bench run} for an emulated network and disk. With any of them, the command starts itself again
 * in a {@link Sandbox}, so that the conditions apply to the clients and to all systems alike.
 */
final class EmulationOptions {
    private static final String MAIN_CLASS = "io.meshkit.bench.Main";
    private static final String INSIDE_PROPERTY = "meshkit.bench.sandboxed";

    @Option(names = "--rtt", paramLabel = "TIME", description = Conditions.RTT_HELP)
    String rtt = "0";

    @Option(names = "--sync", paramLabel = "TIME", description = Conditions.SYNC_HELP)
    String sync = "0";

    @Option(names = "--loss", paramLabel = "PERCENT", description = Conditions.LOSS_HELP)
    String loss = "0";

    @Option(names = "--bandwidth", paramLabel = "RATE", description = Conditions.BANDWIDTH_HELP)
    String bandwidth = "0";

    Conditions parse(BenchOptionValues options) {
        try {
            return Conditions.parse(rtt, sync, loss, bandwidth);
        } catch (IllegalArgumentException e) {
            throw options.usageError(String.valueOf(e.getMessage()));
        }
    }

    static boolean isInsideSandbox() {
        return Boolean.getBoolean(INSIDE_PROPERTY);
    }

    /** Runs the same command with the same JVM flags in a sandbox, and returns its exit code. */
    static int runInSandbox(Conditions conditions, BenchOptionValues options) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of(Jvm.JAVA));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        // Without an id, Netty warns that the sandbox has no device with a hardware address.
        command.add("-Dio.netty.machineId=02:00:00:00:00:01");
        command.addAll(List.of("-D" + INSIDE_PROPERTY + "=true", "-cp", Jvm.CLASS_PATH, MAIN_CLASS));
        command.addAll(options.originalArgumentList());
        try (Sandbox sandbox = Sandbox.open(conditions)) {
            return sandbox.run(command);
        } catch (IOException e) {
            options.progress().print("error: %s", String.valueOf(e.getMessage()));
            return ErrorCode.INTERNAL.exitCode();
        }
    }
}
