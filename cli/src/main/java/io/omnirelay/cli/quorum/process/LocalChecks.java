package io.omnirelay.cli.quorum.process;

import io.meshkit.client.Endpoint;
import io.omnirelay.cli.doctor.CertificateFiles;
import io.omnirelay.cli.doctor.Check;
import io.omnirelay.cli.doctor.DiskProbe;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.doctor.MachineChecks;
import io.omnirelay.cli.doctor.MachineProbe;
import io.omnirelay.cli.doctor.ServerCheckFindings;
import io.omnirelay.cli.doctor.Settings;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.files.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checks of {@code omnirelay doctor} for the nodes on this machine, running or not: their settings, certificates,
 * ports, disks and memory. It reads their settings by running the server with {@code --print-config} and
 * {@code --check}.
 */
public final class LocalChecks {
    private static final String NO_OPTIONS_VARIABLE = "";
    private static final long MIN_FREE_BYTES_DEFAULT = 512L << 20;
    private static final long ELECTION_TIMEOUT_DEFAULT_MS = 1_000;

    private static final List<Check> HOST_ONLY_CHECKS = List.of(
            Check.FILE_SYSTEM,
            Check.DISK_FILES,
            Check.DISK_SPEED,
            Check.MEMORY,
            Check.SWAP,
            Check.OPEN_FILES,
            Check.TLS,
            Check.SETTINGS);

    private final Layout layout;
    private final Map<String, String> environment;
    private final List<Finding> findings = new ArrayList<>();
    private List<String> localNodeIds = List.of();

    /**
     * A node on this machine.
     *
     * @param settings its effective settings; empty if its configuration is invalid
     */
    private record NodeConfig(String node, @Nullable ProcessHandle process, Map<String, String> settings) {
        long number(String key, long defaultValue) {
            return Settings.numberOrDefault(settings, key, defaultValue);
        }
    }

    public LocalChecks(Layout layout, Map<String, String> environment) {
        this.layout = layout;
        this.environment = environment;
    }

    /**
     * Runs all checks.
     *
     * @param hosts the endpoints of the members, as far as they are known
     */
    public List<Finding> check(List<Endpoint> hosts) throws IOException {
        // Marker files in the quorum's directory record which nodes were removed from the quorum.
        NodeMarks marks = new NodeMarks(layout);
        localNodeIds = marks.nodes().stream()
                .filter(node -> !marks.isRemoved(node))
                .filter(node -> hosts.stream()
                        .filter(endpoint -> endpoint.node().equals(node))
                        .allMatch(endpoint -> Ports.isLocalHost(endpoint.host())))
                .toList();
        hosts.stream()
                .map(Endpoint::node)
                .filter(node -> !localNodeIds.contains(node))
                .forEach(node -> HOST_ONLY_CHECKS.forEach(check ->
                        findings.add(check.unknown(node, "can be checked only on its host, with doctor --data DIR"))));
        if (localNodeIds.isEmpty() && !hosts.isEmpty()) {
            // No member runs on this machine.
            return findings;
        }
        if (!Installation.ofProcess().hasServer()) {
            // Only the server can read a node's settings, and the checks of the machine are about running one.
            localNodeIds.forEach(node -> HOST_ONLY_CHECKS.forEach(check ->
                    findings.add(check.unknown(node, "can be checked only with the package meshkit-registry"))));
            return findings;
        }
        List<NodeConfig> nodes =
                localNodeIds.parallelStream().map(this::readNodeConfig).toList();
        long peakMemoryBytes = 0;
        for (NodeConfig node : nodes) {
            peakMemoryBytes += MachineChecks.peakMemoryBytes(maxHeapBytes(node), node.settings());
            check(node);
        }
        findings.addAll(MachineProbe.probeMachine(peakMemoryBytes));
        checkDisks(nodes);
        return findings;
    }

    /** Returns the ids of the nodes that were checked. */
    public List<String> nodes() {
        return localNodeIds;
    }

    private void check(NodeConfig node) {
        if (node.settings().isEmpty()) {
            return;
        }
        findings.addAll(Settings.check(node.node(), node.settings()));
        if (node.process() != null) {
            findings.addAll(
                    MachineProbe.probeProcess(node.node(), node.process().pid(), node.settings()));
            return;
        }
        checkCertificate(node, "clients", "tls.client.certificate");
        checkCertificate(node, "members", "tls.raft.certificate");
        NodeSpec spec = new NodeSpec(node.node(), node.settings().getOrDefault("listen.host", "127.0.0.1"), (int)
                node.number("listen.https-port", 9440));
        List<Integer> usedPorts = Ports.portsInUse(spec);
        findings.add(
                usedPorts.isEmpty()
                        ? Check.PORTS.ok(node.node(), "its ports are free")
                        : Check.PORTS
                                .warning(
                                        node.node(),
                                        "another program is using port "
                                                + usedPorts.stream()
                                                        .map(String::valueOf)
                                                        .collect(Collectors.joining(", port ")),
                                        "Stop that program. To identify it, run")
                                .withCommand("ss -tulpn"));
    }

    /** Checks a certificate file of a stopped node. A running node reports its certificates itself. */
    private void checkCertificate(NodeConfig node, String endpoint, String setting) {
        Path file = layout.node(node.node()).resolve(node.settings().getOrDefault(setting, ""));
        findings.addAll(CertificateFiles.checkLeafCertificate(
                node.node(),
                "its certificate for " + endpoint,
                file,
                Files.exists(layout.tls("raft-ca.key"))
                        ? "Start the node, which then gets a new certificate."
                        : "Start the node before the certificate expires, so that it can renew it, or"
                                + " replace the file."));
    }

    /** Probes each disk once, however many nodes have their data on it. */
    private void checkDisks(List<NodeConfig> nodes) throws IOException {
        if (nodes.isEmpty()) {
            findings.addAll(new DiskProbe(
                            layout.directory().toString(),
                            layout.directory(),
                            MIN_FREE_BYTES_DEFAULT,
                            ELECTION_TIMEOUT_DEFAULT_MS)
                    .probe());
            return;
        }
        Map<FileStore, List<NodeConfig>> disks = new LinkedHashMap<>();
        for (NodeConfig node : nodes) {
            Path data = dataDirectory(node);
            disks.computeIfAbsent(
                            Files.getFileStore(Files.isDirectory(data) ? data : layout.node(node.node())),
                            disk -> new ArrayList<>())
                    .add(node);
        }
        for (List<NodeConfig> nodesOnDisk : disks.values()) {
            findings.addAll(new DiskProbe(
                            nodesOnDisk.stream().map(NodeConfig::node).collect(Collectors.joining(", ")),
                            dataDirectory(nodesOnDisk.get(0)),
                            nodesOnDisk.stream()
                                    .mapToLong(node -> node.number("storage.free-bytes-min", MIN_FREE_BYTES_DEFAULT))
                                    .sum(),
                            nodesOnDisk.stream()
                                    .mapToLong(node ->
                                            node.number("raft.election-timeout-min-ms", ELECTION_TIMEOUT_DEFAULT_MS))
                                    .min()
                                    .getAsLong())
                    .probe());
        }
    }

    private Path dataDirectory(NodeConfig node) {
        return layout.node(node.node()).resolve(node.settings().getOrDefault("node.data-dir", "data"));
    }

    private static long maxHeapBytes(NodeConfig node) {
        List<String> flags = new ArrayList<>(NodeFlags.COMMON_FLAGS);
        if (node.process() != null) {
            flags.addAll(NodeProcess.arguments(node.process()));
        }
        return MachineProbe.maxHeapBytes(flags);
    }

    /** Reads the settings that a running node was started with, or that a stopped one would be started with. */
    private NodeConfig readNodeConfig(String node) {
        Optional<ProcessHandle> process = new NodeProcess(layout, node).find();
        List<String> arguments =
                new ArrayList<>(List.of("--config", layout.config(node).toString()));
        Map<String, String> variables = new HashMap<>(environment);
        process.ifPresent(runningProcess -> {
            List<String> processArguments = NodeProcess.arguments(runningProcess);
            for (int i = processArguments.indexOf(Installation.SERVER) + 1; i < processArguments.size() - 1; i++) {
                if (processArguments.get(i).equals("--set")) {
                    arguments.addAll(processArguments.subList(i, i + 2));
                }
            }
            variables.keySet().removeIf(name -> name.startsWith("OMNIRELAY_"));
            variables.putAll(MachineProbe.environment(runningProcess.pid()));
        });
        Map<String, String> settings = settings(node, arguments, variables);
        if (!settings.isEmpty()) {
            checkTls(node, arguments, variables);
        }
        return new NodeConfig(node, process.orElse(null), settings);
    }

    private void checkTls(String node, List<String> arguments, Map<String, String> variables) {
        try {
            Process process = startServerCommand(arguments, "--check", variables);
            String output = readOutput(process);
            ServerCheckFindings.parse(node, output, process.onExit().join().exitValue())
                    .forEach(this::report);
        } catch (IOException e) {
            report(Check.TLS.unknown(node, "its configuration could not be checked: " + e.getMessage()));
        }
    }

    private static Process startServerCommand(List<String> arguments, String action, Map<String, String> variables)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Installation.ofProcess()
                        .command(
                                Installation.SERVER,
                                Stream.concat(arguments.stream(), Stream.of(action))
                                        .toList(),
                                List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m"),
                                NO_OPTIONS_VARIABLE,
                                variables))
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(variables);
        Process process = builder.start();
        process.getOutputStream().close();
        return process;
    }

    private static String readOutput(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private Map<String, String> settings(String node, List<String> arguments, Map<String, String> variables) {
        try {
            Process process = startServerCommand(arguments, "--print-config", variables);
            String output = readOutput(process);
            if (process.waitFor() == 0) {
                return Settings.parse(output);
            }
            report(Check.SETTINGS.warning(
                    node,
                    output.strip(),
                    "Correct " + layout.config(node) + ", or the environment variable that the message mentions."));
        } catch (IOException e) {
            report(Check.SETTINGS.unknown(node, "its configuration could not be read: " + e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Map.of();
    }

    /** Adds a finding under a lock, because nodes are read in parallel. */
    private void report(Finding finding) {
        synchronized (findings) {
            findings.add(finding);
        }
    }
}
