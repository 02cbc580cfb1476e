package io.omnirelay.cli.startup;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.omnirelay.cli.installation.AotCache;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.files.Ports;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import io.omnirelay.cli.quorum.process.NodeFlags;
import io.omnirelay.cli.quorum.process.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Creates the JVM ahead-of-time (AOT) caches for {@code quorum train}. It starts a temporary quorum, records one node's
 * JVM while it serves typical calls, records a run of the CLI, and builds a cache from each recording.
 *
 * <p>The quorum has three nodes, so that the classes for calls between nodes are recorded too.
 *
 * @param environment the environment variables of this process
 */
public record Training(Installation installation, Layout layout, Map<String, String> environment) {
    /** The timeout of each step. It is long, because a recording JVM starts slowly and the machine may be busy. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    /** The number of calls after which the recording JVM compiles a method. It must be a power of two. */
    static final int CALLS_TO_COMPILE = 64;

    /**
     * The JIT flags of the recorded node. They disable the C2 compiler, because a node that starts from the cache
     * repeats the recorded compilations at startup, and those of C2 are slow.
     */
    private static final List<String> RECORDING_JIT_FLAGS = List.of(
            "-XX:TieredStopAtLevel=3",
            "-XX:Tier3LoadFeedback=10000",
            "-XX:Tier3InvocationThreshold=" + CALLS_TO_COMPILE);

    private static final int PORT_ATTEMPTS = 20;

    /**
     * The start of the port range. It is below the ephemeral ports, so that no outgoing connection takes a chosen port
     * before its node starts.
     */
    private static final int PORTS_FROM = 30_000;

    private static final int PORTS_TO = 32_000;
    private static final int NODES = 3;

    /** The JVM flags of the other nodes, which only need to start quickly. */
    private static final List<String> UNRECORDED_NODE_FLAGS = List.of("-XX:TieredStopAtLevel=1");

    /** Disables profile recording for the CLI, whose commands end too soon to benefit from it. */
    private static final List<String> NO_PROFILE_FLAGS = List.of("-XX:-AOTRecordTraining");

    private record StartedNode(NodeProcess node, Process process) {}

    /**
     * Creates both caches.
     *
     * @throws RegistryException if a node does not become ready, the JVM creates no cache, or the jars change
     */
    public void run(AotCache serverCache, AotCache cliCache) throws IOException {
        // Identifies the current jars. A cache is accepted at the end only if they have not changed meanwhile.
        String fingerprint = serverCache
                .sources()
                .fingerprint()
                .orElseThrow(() -> trainingError(
                        "cannot read the jars in " + serverCache.sources().library()));
        List<NodeSpec> specs = NodeSpec.onLoopback(NODES, freeBasePort());
        QuorumFiles.create(layout, specs);
        List<StartedNode> startedNodes = new ArrayList<>();
        List<String> recordingFlags = Stream.of(NodeFlags.AOT_FLAGS, serverCache.recordingFlags(), RECORDING_JIT_FLAGS)
                .flatMap(List::stream)
                .toList();
        ClientContext context = ClientContext.load(layout.clientYaml());
        try (MeshKitClient client = MeshKitClient.open(context)) {
            for (NodeSpec spec : specs) {
                startedNodes.add(start(spec, startedNodes.isEmpty() ? recordingFlags : UNRECORDED_NODE_FLAGS));
            }
            awaitReady(client, startedNodes);
            String recordedNode = specs.get(0).node();
            // Sends typical calls to the recorded node, both as a follower and as the leader.
            new TrainingCalls(context, recordedNode, specs.get(1).node(), TIMEOUT)
                    .run(new TrainingFleet(context, layout.adminToken(), recordedNode, TIMEOUT));
            runToCompletion(cliRecordingCommand(cliCache), "the recorded commands");
        } finally {
            startedNodes.forEach(startedNode -> startedNode.node().find().ifPresent(ProcessHandle::destroy));
            startedNodes.forEach(startedNode -> awaitEnd(startedNode.process(), "a training node"));
        }
        createCache(installation, serverCache, NodeFlags.build(List.of()), fingerprint);
        createCache(
                installation.withClassPath(Installation.commandLineJar(cliCache)),
                cliCache,
                Installation.COMMAND_LINE_FLAGS,
                fingerprint);
    }

    private StartedNode start(NodeSpec spec, List<String> flags) throws IOException {
        Map<String, String> variables = new TreeMap<>(environment);
        // Ignores the user's JVM options for nodes.
        variables.remove(NodeProcess.OPTIONS_VARIABLE);
        NodeProcess node = new NodeProcess(layout, spec.node());
        return new StartedNode(node, node.start(installation, flags, variables));
    }

    private void awaitReady(MeshKitClient client, List<StartedNode> startedNodes) {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!MemberPoll.pollConfigured(client, POLL_TIMEOUT).allReady()) {
            boolean isTimedOut = System.nanoTime() - deadlineNanos > 0;
            for (StartedNode startedNode : startedNodes) {
                if (isTimedOut || !startedNode.process().isAlive()) {
                    throw trainingError("a training node did not become ready:\n"
                            + String.join("\n", startedNode.node().logTail()));
                }
            }
        }
    }

    private void createCache(Installation program, AotCache cache, List<String> flags, String fingerprint)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(installation.java()));
        command.addAll(Installation.COMMON_JVM_FLAGS);
        command.addAll(flags);
        command.addAll(cache.creationFlags());
        command.addAll(List.of("-cp", program.classPath()));
        runToCompletion(command, "the creation of " + cache.file());
        cache.complete(fingerprint);
    }

    private List<String> cliRecordingCommand(AotCache cache) {
        List<String> flags = new ArrayList<>(Installation.COMMAND_LINE_FLAGS);
        flags.addAll(cache.recordingFlags());
        flags.addAll(NO_PROFILE_FLAGS);
        List<String> options =
                List.of("--context", layout.clientYaml().toString(), "--timeout", TIMEOUT.toMinutes() + "m");
        return installation
                .withClassPath(Installation.commandLineJar(cache))
                .command(Installation.REHEARSAL, options, flags, "", environment);
    }

    private void runToCompletion(List<String> command, String description) throws IOException {
        Path output = layout.directory().resolve("training.log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        awaitEnd(process, description);
        if (process.exitValue() != 0) {
            throw trainingError(description + " exited with code " + process.exitValue() + ":\n"
                    + Files.readString(output, StandardCharsets.UTF_8));
        }
    }

    private static void awaitEnd(Process process, String description) {
        try {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw trainingError(description + " did not finish within " + TIMEOUT.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw trainingError(description + " was interrupted");
        }
    }

    private static int freeBasePort() {
        RegistryException lastError = null;
        for (int i = 0; i < PORT_ATTEMPTS; i++) {
            int port = ThreadLocalRandom.current().nextInt(PORTS_FROM, PORTS_TO);
            try {
                Ports.checkFree(NodeSpec.onLoopback(NODES, port));
                return port;
            } catch (RegistryException e) {
                lastError = e;
            }
        }
        throw lastError == null
                ? trainingError("failed to find free ports for the temporary training quorum")
                : lastError;
    }

    private static RegistryException trainingError(String description) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                description,
                "Everything works without the startup caches, but starts more slowly.");
    }
}
