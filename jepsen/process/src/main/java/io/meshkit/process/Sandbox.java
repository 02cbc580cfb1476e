package io.meshkit.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a fault test or a benchmark in private network, mount and process namespaces, using {@code unshare}, and
 * optionally under emulated {@link Conditions}. No network link leads out of the sandbox.
 *
 * <p>The kernel cleans up no matter how the command exits. The process namespace ends with the command, so everything
 * that it started dies with it, and network links, packet filters and mounts disappear with their namespaces.
 */
public final class Sandbox implements AutoCloseable {
    private static final List<String> UNSHARE_OPTIONS =
            List.of("--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "--");

    private static final long GRACE_SECONDS = 30;

    /** The exit code of a helper that has failed. Higher codes stand for signals. */
    private static final int HELPER_FAILED = 125;

    /** The exit codes after SIGINT and SIGTERM. */
    private static final List<Integer> STOPPED_BY_USER = List.of(130, 143);

    private final List<String> commandPrefix;
    private final @Nullable ConditionsHelper helper;

    private Sandbox(List<String> commandPrefix, @Nullable ConditionsHelper helper) {
        this.commandPrefix = List.copyOf(commandPrefix);
        this.helper = helper;
    }

    /**
     * Returns a sandbox that works on this machine.
     *
     * @throws IOException if the machine lacks something that the sandbox or the conditions need
     */
    public static Sandbox open(Conditions conditions) throws IOException {
        if (conditions.isNone()) {
            return new Sandbox(findUnshareCommand(), null);
        }
        ConditionsHelper helper = new ConditionsHelper();
        try {
            List<String> commandPrefix = concat(findUnshareCommand(), helper.build(conditions));
            ExternalPrograms.Outcome trial =
                    ExternalPrograms.tryRun(concat(commandPrefix, List.of("true")), ExternalPrograms.NO_INPUT);
            if (!trial.succeeded()) {
                throw new IOException(trial.output().strip());
            }
            return new Sandbox(commandPrefix, helper);
        } catch (IOException e) {
            helper.close();
            throw new IOException(
                    "--rtt, --sync and --loss need Linux 5.19 or later with /dev/net/tun, root, gcc and ip. Run as root"
                            + " after 'apt install gcc libc6-dev iproute2', or omit these options. Cause: "
                            + e.getMessage(),
                    e);
        }
    }

    /** Returns the command that creates the namespaces, either as root or in a user namespace. */
    private static List<String> findUnshareCommand() throws IOException {
        List<String> failures = new ArrayList<>();
        for (List<String> launcher : List.of(List.of("unshare"), List.of("unshare", "--map-root-user"))) {
            List<String> commandPrefix = concat(launcher, UNSHARE_OPTIONS);
            List<String> command = concat(commandPrefix, List.of("ip", "link", "set", "lo", "up"));
            ExternalPrograms.Outcome outcome = ExternalPrograms.tryRun(command, ExternalPrograms.NO_INPUT);
            if (outcome.succeeded()) {
                return commandPrefix;
            }
            failures.add(String.join(" ", launcher) + ": " + outcome.output().strip());
        }
        throw new IOException("failed to create private Linux namespaces: " + String.join("; ", failures));
    }

    /**
     * Runs a command in the sandbox, sharing this process's output, and returns its exit code. The command must exit
     * when its standard input is closed, which happens even if this process is killed with SIGKILL.
     *
     * @throws IOException if the emulation of the conditions ends before the command
     */
    public int run(List<String> command) throws IOException, InterruptedException {
        Process unshare = new ProcessBuilder(concat(commandPrefix, command))
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (Cleanup _ = new Cleanup("stop-sandbox", () -> stop(unshare))) {
            int exitCode = unshare.waitFor();
            if (helper != null && exitCode >= HELPER_FAILED && !STOPPED_BY_USER.contains(exitCode)) {
                throw new IOException("The run, or the process that delays its packets and syncs, died with exit code "
                        + exitCode + ". Check the output above and the free memory, and repeat the run.");
            }
            return exitCode;
        }
    }

    @Override
    public void close() {
        if (helper != null) {
            helper.close();
        }
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static void stop(Process unshare) throws InterruptedException {
        try {
            unshare.getOutputStream().close();
            unshare.waitFor(GRACE_SECONDS, TimeUnit.SECONDS);
        } catch (IOException e) {
            // The command has already exited.
        } finally {
            unshare.destroyForcibly(); // With --kill-child, this kills everything in the sandbox.
        }
    }
}
