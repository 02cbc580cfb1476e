package io.omnirelay.cli.quorum.process;

import io.meshkit.client.Endpoint;
import io.meshkit.v1.CheckSettingsResponse;
import io.omnirelay.cli.doctor.CertificateFiles;
import io.omnirelay.cli.doctor.DiskMeasurement;
import io.omnirelay.cli.doctor.DoctorCheck;
import io.omnirelay.cli.doctor.EffectiveSettings;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.doctor.MachineChecks;
import io.omnirelay.cli.doctor.MachineProbe;
import io.omnirelay.cli.doctor.ServerCheckFindings;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.files.Ports;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The checks of {@code omnirelay doctor} for the nodes on this machine, running or not: their settings, certificates,
 * ports, disks and memory. A running node checks its own configuration. Starting the server for that takes seconds, so it
 * is left for the nodes that cannot be asked.
 */
public final class LocalChecks {
    private static final long MIN_FREE_BYTES_DEFAULT = 512L << 20;
    private static final long ELECTION_TIMEOUT_DEFAULT_MS = 1_000;

    private static final List<DoctorCheck> HOST_ONLY_CHECKS = List.of(
            DoctorCheck.FILE_SYSTEM,
            DoctorCheck.DISK_FILES,
            DoctorCheck.DISK_SPEED,
            DoctorCheck.MEMORY,
            DoctorCheck.SWAP,
            DoctorCheck.OPEN_FILES,
            DoctorCheck.TLS,
            DoctorCheck.SETTINGS);

    private final Layout layout;
    private final Map<String, String> environment;
    private final Function<String, Optional<CheckSettingsResponse>> askRunningNode;
    private final List<Finding> findings = new ArrayList<>();
    private List<String> localNodeIds = List.of();

    /**
     * A node on this machine.
     *
     * @param settings its effective settings; empty if its configuration is invalid
     * @param findings the results of the server's check of its configuration
     */
    private record NodeConfig(
            String node, @Nullable ProcessHandle process, Map<String, String> settings, List<Finding> findings) {
        long number(String key, long defaultValue) {
            return EffectiveSettings.numberOrDefault(settings, key, defaultValue);
        }
    }

    /** @param askRunningNode returns a node's check of its own configuration, or empty if it cannot be asked */
    public LocalChecks(
            Layout layout,
            Map<String, String> environment,
            Function<String, Optional<CheckSettingsResponse>> askRunningNode) {
        this.layout = layout;
        this.environment = environment;
        this.askRunningNode = askRunningNode;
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
                .forEach(node -> findings.addAll(withoutConfiguration(node, marks)));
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
        nodes.forEach(node -> findings.addAll(node.findings()));
        long peakMemoryBytes = 0;
        for (NodeConfig node : nodes) {
            peakMemoryBytes += MachineChecks.peakMemoryBytes(maxHeapBytes(node), node.settings());
            check(node);
        }
        findings.addAll(MachineProbe.probeMachine(peakMemoryBytes));
        checkDisks(nodes);
        return findings;
    }

    /** A member has no configuration here if it runs elsewhere, or if someone has removed the file. */
    private List<Finding> withoutConfiguration(String node, NodeMarks marks) {
        if (marks.hasData(node) && !marks.hasFiles(node) && !marks.isRemoved(node)) {
            return List.of(DoctorCheck.SETTINGS.warning(
                    node,
                    "its data is on this machine, but " + layout.config(node) + " is missing",
                    "Put the file back, because the node cannot start again without it."));
        }
        return HOST_ONLY_CHECKS.stream()
                .map(check -> check.unknown(node, "can be checked only on its host, with doctor --data DIR"))
                .toList();
    }

    /** Returns the ids of the nodes that were checked. */
    public List<String> nodes() {
        return localNodeIds;
    }

    private void check(NodeConfig node) {
        if (node.settings().isEmpty()) {
            return;
        }
        findings.addAll(EffectiveSettings.check(node.node(), node.settings()));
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
                        ? DoctorCheck.PORTS.ok(node.node(), "its ports are free")
                        : DoctorCheck.PORTS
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
            findings.addAll(new DiskMeasurement(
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
            findings.addAll(new DiskMeasurement(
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

    /** Reads the settings that the node would be started with now. */
    private NodeConfig readNodeConfig(String node) {
        ProcessHandle process = new NodeProcess(layout, node).find().orElse(null);
        // Without a process, a member of this name may run from other files than these.
        Optional<CheckSettingsResponse> answer = process == null ? Optional.empty() : askRunningNode.apply(node);
        Path file = layout.config(node);
        try {
            CheckSettingsResponse check = answer.isPresent()
                    ? answer.get()
                    : ServerCheckProcess.of(file, process, environment).check();
            return new NodeConfig(node, process, check.getSettingsMap(), ServerCheckFindings.of(node, file, check));
        } catch (IOException e) {
            Finding failure =
                    DoctorCheck.SETTINGS.unknown(node, "its configuration could not be read: " + e.getMessage());
            return new NodeConfig(node, process, Map.of(), List.of(failure));
        }
    }
}
