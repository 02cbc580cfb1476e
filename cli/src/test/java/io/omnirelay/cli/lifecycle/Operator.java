package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.omnirelay.cli.Cli;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** The administrator's machine: it has the quorum's directory, and runs the command line. */
final class Operator {
    /**
     * The property that names a file in which the process of a recovery keeps its classes, to start faster next time.
     */
    static final String CLASS_ARCHIVE = "lifecycle.class-archive";

    private final Path directory;
    private final Cli cli;
    private final List<String> transcript;

    Operator(Path home) {
        this(home, new CopyOnWriteArrayList<>());
    }

    private Operator(Path home, List<String> transcript) {
        this.transcript = transcript;
        this.directory = home.resolve("admin");
        this.cli = new Cli(home).with("OMNIRELAY_CONTEXT", directory.toString());
        String archive = System.getProperty(CLASS_ARCHIVE);
        if (archive != null) {
            cli.with(
                    "OMNIRELAY_SERVER_JAVA_OPTS",
                    Cli.NODE_OPTIONS + " -XX:+AutoCreateSharedArchive -XX:SharedArchiveFile=" + archive);
        }
    }

    /** Returns the administrator of another quorum, whose commands go into the same transcript. */
    Operator onMachine(Path home) throws IOException {
        return new Operator(Files.createDirectories(home), transcript);
    }

    /** The quorum's directory. No node runs from it. */
    Path directory() {
        return directory;
    }

    List<Endpoint> members() {
        return ClientContext.load(directory).endpoints();
    }

    /** The address of a member, for {@code --server}. */
    String server() {
        Endpoint first = members().getFirst();
        return first.host() + ":" + first.httpsPort();
    }

    /** @param command its words are separated by blanks */
    Cli.Result run(String command) {
        long began = System.nanoTime();
        Cli.Result result = cli.run(command.split(" "));
        note("omnirelay " + command + ": exit code " + result.exitCode() + " after "
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) + " ms. "
                + result.err().strip());
        return result;
    }

    String ok(String command) {
        Cli.Result result = run(command);
        assertThat(result.exitCode())
                .as("%s: %s%s", command, result.out(), result.err())
                .isZero();
        return result.out();
    }

    /** For commands that need a node which is still starting. */
    void eventually(String command) {
        Waits.untilAsserted(() -> ok(command));
    }

    /** Runs a command that issues a token, and returns the file that holds it. */
    Path secret(String command) throws IOException {
        Path file = directory.resolveSibling("secret");
        SecretFiles.write(file, ok(command + " --secret-only"));
        return file;
    }

    void note(String line) {
        transcript.add(line);
    }

    String transcript() {
        return String.join("\n", transcript);
    }
}
