package io.meshkit.bench.run.quorum;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The server processes under test that run on this machine, with access to their CPU time, memory and disk use for
 * benchmark reports. They are found through the {@code <node>/pid} and {@code <node>/server.yaml} files that
 * {@code omnirelay quorum up} writes.
 *
 * @param directory contains a subdirectory for each node
 */
public record LocalNodes(Path directory, List<Node> nodes, ProcFiles proc) {

    public record Node(String name, long pid) {}

    /** Finds the running nodes. It checks each command line, because the process id may have been reused. */
    static LocalNodes find(Path directory, List<String> names, ProcFiles proc) {
        List<Node> runningNodes = new ArrayList<>();
        for (String name : names) {
            Path nodeDirectory = directory.resolve(name);
            try {
                long pid = Long.parseLong(
                        Files.readString(nodeDirectory.resolve("pid")).strip());
                String config = nodeDirectory.resolve("server.yaml").toString();
                // The command line is decoded as ISO-8859-1, so the path is converted in the same way for the
                // comparison.
                String configArgument =
                        new String(config.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
                if (proc.commandLine(pid).contains(configArgument)) {
                    runningNodes.add(new Node(name, pid));
                }
            } catch (IOException | NumberFormatException e) {
                // The node does not run on this machine, so its resource use is reported as unknown.
            }
        }
        return new LocalNodes(directory, List.copyOf(runningNodes), proc);
    }

    /** Returns each node's resident memory, in the order of the nodes. */
    public List<Long> rssBytes() {
        return nodes.stream().map(node -> proc.sizeBytes(node.pid, "VmRSS")).toList();
    }

    public List<String> names() {
        return nodes.stream().map(Node::name).toList();
    }

    public long totalRssBytes() {
        return rssBytes().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the size of each node's data directory, or an empty list if one of them is missing. */
    public List<Long> dataBytes() throws IOException {
        List<Long> bytes = new ArrayList<>();
        for (Node node : nodes) {
            Path data = directory.resolve(node.name()).resolve("data");
            if (!Files.isDirectory(data)) {
                return List.of();
            }
            bytes.add(FileSizes.totalBytes(data));
        }
        return List.copyOf(bytes);
    }

    /** Returns the kernel's I/O and context switch counters, summed over the nodes. */
    public KernelCounts kernelCounts() {
        return nodes.stream()
                .map(node -> proc.counts(node.pid))
                .reduce(KernelCounts::plus)
                .map(counts -> counts.plus(new KernelCounts(0, 0, 0, proc.sentPackets())))
                .orElse(KernelCounts.NONE);
    }

    /** Returns each node's CPU time since it started, in the order of the nodes. */
    public List<Long> cpuNanos() {
        return nodes.stream().map(node -> proc.cpuNanos(node.pid)).toList();
    }
}
