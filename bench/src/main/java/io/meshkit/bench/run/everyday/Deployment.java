package io.meshkit.bench.run.everyday;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.run.quorum.RunningQuorum;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.Cleanup;
import io.meshkit.process.ConditionPoller;
import io.meshkit.process.ExternalPrograms;
import io.meshkit.process.Omnirelay;
import io.meshkit.process.ScratchQuorum;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The scratch quorum of one scale, with the files and the other processes that the steps use. Not thread-safe. */
final class Deployment implements AutoCloseable {
    static final Duration STEP_TIMEOUT = Duration.ofSeconds(400);
    private static final Pattern ERROR_LINE = Pattern.compile("(?i)^\\W*(error|fail)");

    /** The launcher gives the commands the JVM flags that they have in production. */
    private final Omnirelay launcher = Omnirelay.launcherIn(Path.of(System.getProperty("omnirelay.home", ".")));

    private final MeshData data;
    private final int basePort;
    private final Path logs;
    private final ScratchQuorum quorum;
    private final ScratchQuorum recovered;
    private final List<Cleanup> helpers = new ArrayList<>();

    Deployment(MeshData data, int basePort, Path logs) throws IOException {
        this.data = data;
        this.basePort = basePort;
        this.logs = logs.toAbsolutePath();
        this.quorum = ScratchQuorum.temporary(this.logs, Omnirelay.ofThisInstallation());
        this.recovered = ScratchQuorum.temporary(this.logs.resolve("recovered"), Omnirelay.ofThisInstallation());
    }

    void start() throws IOException, InterruptedException {
        String yaml = data.toYaml();
        Files.writeString(file("mesh.yaml"), yaml);
        Files.writeString(file("changed.yaml"), yaml.replaceFirst("\"zone\": \"a\"", "\"zone\": \"d\""));
        quorum.up("--base-port=" + basePort);
    }

    MeshData data() {
        return data;
    }

    /** The nodes use the offsets below 30. */
    int port(int offset) {
        return basePort + offset;
    }

    /** Returns a file in the temporary directory in which the commands run. */
    Path file(String name) {
        return quorum.dataDirectory().resolveSibling(name).normalize();
    }

    /** Returns the first node, with the administrator's token. */
    TargetNode node() throws IOException {
        RunningQuorum running = RunningQuorum.find(quorum.clientConfigFile());
        return new TargetNode(
                running.context().endpoints().getFirst(),
                Files.readString(file("quorum/tls/ca.pem")),
                Files.readString(file("quorum/admin.token")).strip(),
                running.localNodes(List.of()));
    }

    Result omnirelay(int expectedExitCode, String... arguments) throws IOException {
        return run(expectedExitCode, launcher.prefix(), arguments);
    }

    /** Times a program, and saves its output among the logs. */
    Result run(int expectedExitCode, List<String> program, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(concat(program, arguments))
                .directory(file(".").toFile());
        builder.environment().putAll(environment());
        long startNanos = System.nanoTime();
        ExternalPrograms.Outcome outcome = ExternalPrograms.tryRun(builder, ExternalPrograms.NO_INPUT, STEP_TIMEOUT);
        double seconds = Result.secondsSince(startNanos);
        String name = String.join(" ", arguments).replaceAll("\\W+", "-");
        Files.writeString(logs.resolve(name.substring(0, Math.min(name.length(), 80)) + ".txt"), outcome.output());
        if (outcome.exitCode() != expectedExitCode) {
            throw new IOException("exit code " + outcome.exitCode() + ": "
                    + outcome.output()
                            .lines()
                            .filter(ERROR_LINE.asPredicate())
                            .findFirst()
                            .orElse(outcome.output().strip()));
        }
        return new Result(seconds, outcome.output().lines().count() + " lines");
    }

    /** Starts a program that runs until the quorum is stopped, and waits until it is ready. */
    void startHelper(String name, List<String> command, ConditionPoller.Condition<IOException> ready)
            throws IOException, InterruptedException {
        BackgroundProcess process = BackgroundProcess.start(
                new BackgroundProcess.Spec(command, file("."), logs.resolve(name + ".log"), environment()));
        helpers.add(new Cleanup(name, () -> {
            var unused = process.stop(Duration.ofSeconds(20));
        }));
        if (!ConditionPoller.await(STEP_TIMEOUT.toMillis(), 50, () -> !process.isAlive() || ready.holds())
                || !process.isAlive()) {
            throw new IOException(name + " did not become ready: " + process.lastLines(1));
        }
    }

    /** Starts one agent, and waits until its catalog has the large service. */
    Result startAgent(int portOffset) throws IOException, InterruptedException {
        List<String> command = concat(
                launcher.prefix(),
                "mesh",
                "agent",
                "--drain=0s",
                "--consul-api=127.0.0.1:" + port(portOffset),
                "--consul-advertise=127.0.0.1",
                "--consul-node=bench");
        try (Http agent = Http.local(port(portOffset))) {
            return Result.timed(() -> {
                startHelper("agent", command, () -> agent.answersWith("/v1/catalog/services", "\"web\""));
                return "";
            });
        }
    }

    private Map<String, String> environment() {
        Map<String, String> variables =
                new HashMap<>(launcher.withStateDirectory(file(".")).environment());
        variables.put("OMNIRELAY_CONTEXT", quorum.clientConfigFile().toString());
        variables.put("ETCDCTL_API", "3");
        return variables;
    }

    private static List<String> concat(List<String> program, String... arguments) {
        return Stream.concat(program.stream(), Stream.of(arguments)).toList();
    }

    /** Restarts a follower, because the restart of a leader includes a transfer of its leadership. */
    Result restartFollower(String addedSettings) throws IOException, InterruptedException {
        String follower = lastFollower();
        Files.writeString(file("quorum/" + follower + "/server.yaml"), addedSettings, StandardOpenOption.APPEND);
        return omnirelay(0, "quorum", "restart", "--node", follower);
    }

    private String lastFollower() throws IOException, InterruptedException {
        try (Http http = Http.to(node())) {
            JsonObject list = JsonTrees.parseLenient(http.send("GET", "/meshkit/quorum/members", ""))
                    .getAsJsonObject();
            return list.getAsJsonArray("members").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .filter(member -> !member.get("leader").getAsBoolean())
                    .map(member -> member.get("node").getAsString())
                    .toList()
                    .getLast();
        }
    }

    Result peakMemoryMib() throws IOException {
        RunningQuorum running = RunningQuorum.find(quorum.clientConfigFile());
        LocalNodes nodes = running.localNodes(running.nodeNames());
        long bytes = nodes.nodes().stream()
                .mapToLong(node -> nodes.proc().sizeBytes(node.pid(), "VmHWM"))
                .max()
                .orElse(0);
        return new Result(bytes / 1_048_576.0, "");
    }

    Result sizeKib(String name) throws IOException {
        return new Result(Files.size(file(name)) / 1_024.0, "");
    }

    /** Stops the nodes and the helpers. */
    Result stop() throws IOException, InterruptedException {
        return Result.timed(() -> {
            helpers.forEach(Cleanup::close);
            quorum.down();
            return "";
        });
    }

    /** Recovers into a copy of the quorum's directory without the nodes, like one that was kept off-site. */
    Result recover(String backup) throws IOException {
        Path source = quorum.dataDirectory();
        try (Stream<Path> files = Files.walk(source)) {
            for (Path path : files.map(source::relativize).toList()) {
                if (!path.toString().startsWith("node-")) {
                    Files.copy(
                            source.resolve(path),
                            recovered.dataDirectory().resolve(path),
                            StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        return omnirelay(
                0,
                "quorum",
                "recover",
                "--from",
                backup,
                "--reason",
                "benchmark",
                "--no-start",
                "--yes",
                "--data=" + recovered.dataDirectory());
    }

    Result startRecovered() throws IOException, InterruptedException {
        return Result.timed(() -> {
            recovered.up("--wait=" + STEP_TIMEOUT.toSeconds());
            return "";
        });
    }

    @Override
    public void close() {
        try (quorum;
                recovered) {
            helpers.forEach(Cleanup::close);
        }
    }
}
