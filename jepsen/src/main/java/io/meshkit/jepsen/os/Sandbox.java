package io.meshkit.jepsen.os;

import io.meshkit.process.Cleanup;
import io.meshkit.process.Commands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Private network, mount and process namespaces around one command.
 *
 * <p>The kernel removes them when the command ends, however it ends: the command is the first process of its process
 * namespace, so that everything it started dies with it, and links, packet filters and mounts vanish with their
 * namespaces.
 *
 * @param prefix of a command line that runs inside
 */
public record Sandbox(List<String> prefix) {
    private static final List<String> NAMESPACES =
            List.of("--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "--");

    private static final long GRACE_SECONDS = 30;

    public Sandbox {
        prefix = List.copyOf(prefix);
    }

    /**
     * The first kind that works here: as root, else as root of a user namespace.
     *
     * @throws IOException saying why none does
     */
    public static Sandbox find() throws IOException {
        List<String> failures = new ArrayList<>();
        for (List<String> how : List.of(List.of("unshare"), List.of("unshare", "--map-root-user"))) {
            List<String> prefix = new ArrayList<>(how);
            prefix.addAll(NAMESPACES);
            List<String> command = new ArrayList<>(prefix);
            command.addAll(List.of("ip", "link", "set", "lo", "up"));
            Commands.Outcome outcome = Commands.attempt(command, "");
            if (outcome.succeeded()) {
                return new Sandbox(prefix);
            }
            failures.add(String.join(" ", how) + ": " + outcome.output().strip());
        }
        throw new IOException("no private namespaces can be made here: " + String.join("; ", failures));
    }

    /**
     * Runs a command inside, with this process's output. A signal that ends this process ends the command first. If
     * this process is killed, the command ends too, as its standard input closes.
     *
     * @return its exit code
     */
    public int run(List<String> command) throws IOException, InterruptedException {
        List<String> whole = new ArrayList<>(prefix);
        whole.addAll(command);
        Process unshare = new ProcessBuilder(whole)
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (Cleanup _ = new Cleanup("stop-sandbox", () -> stop(unshare))) {
            return unshare.waitFor();
        }
    }

    private static void stop(Process unshare) throws InterruptedException {
        try {
            unshare.getOutputStream().close();
            unshare.waitFor(GRACE_SECONDS, TimeUnit.SECONDS);
        } catch (IOException e) {
            // It has ended already.
        } finally {
            unshare.destroyForcibly(); // And with it, by --kill-child, everything inside.
        }
    }
}
