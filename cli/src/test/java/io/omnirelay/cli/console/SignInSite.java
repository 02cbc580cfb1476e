package io.omnirelay.cli.console;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A node that trusts a provider, and the people who run commands against it. Closing it ends all processes. */
final class SignInSite implements AutoCloseable {
    private static final Path HOME = Path.of(System.getProperty("omnirelay.home"));

    private final Path directory;
    private final int nodePort = TestPorts.base(1);
    private final List<Running> processes = new ArrayList<>();

    SignInSite(Path directory) {
        this.directory = directory;
    }

    /** A native client may not redirect to https://127.0.0.1, so the console has a name. */
    String console() {
        return "https://node.localhost:" + nodePort + "/console";
    }

    /** Starts the node with the issuer "corp", whose client is "meshkit", and with these further variables. */
    void startNode(String issuer, Map<String, String> variables) throws Exception {
        ProcessBuilder up = command(
                "admin", "quorum", "up", "--nodes", "1", "--base-port", Integer.toString(nodePort), "--wait", "180");
        up.environment().putAll(variables);
        up.environment()
                .putAll(Map.of(
                        "OMNIRELAY_SERVER_JAVA_OPTS",
                        Cli.NODE_OPTIONS,
                        "OMNIRELAY_AUTHENTICATION_ISSUERS_0_NAME",
                        "corp",
                        "OMNIRELAY_AUTHENTICATION_ISSUERS_0_ISSUER",
                        issuer,
                        "OMNIRELAY_AUTHENTICATION_ISSUERS_0_CLIENT_ID",
                        "meshkit"));
        start(up).awaitSuccess();
    }

    /** Each person has a state directory of their own, which is empty at first. */
    Path state(String person) {
        return directory.resolve(person.replace('|', '-'));
    }

    Cli cli(String person) {
        return new Cli(state(person));
    }

    ProcessBuilder command(String person, String... arguments) {
        ProcessBuilder command = new ProcessBuilder(
                Stream.concat(Stream.of(HOME.resolve("bin/omnirelay").toString()), Stream.of(arguments))
                        .toList());
        command.environment().keySet().removeAll(List.of("BROWSER", "DISPLAY", "WAYLAND_DISPLAY", "OMNIRELAY_CONTEXT"));
        command.environment().put("OMNIRELAY_STATE_DIR", state(person).toString());
        return command;
    }

    Running start(ProcessBuilder command) throws IOException {
        processes.add(Running.start(command, directory));
        return processes.getLast();
    }

    Running startLogin(String person, String... options) throws IOException {
        String ca = state("admin").resolve("quorum/tls/ca.pem").toString();
        return start(command(
                person,
                Stream.concat(Stream.of("login", "--server", "127.0.0.1:" + nodePort, "--ca", ca), Stream.of(options))
                        .toArray(String[]::new)));
    }

    @Override
    public void close() throws InterruptedException {
        for (Running running : processes) {
            running.process().descendants().forEach(ProcessHandle::destroyForcibly);
            running.process().destroyForcibly().waitFor();
        }
        cli("admin").run("quorum", "down");
    }
}
