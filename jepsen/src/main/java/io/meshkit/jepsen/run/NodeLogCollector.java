package io.meshkit.jepsen.run;

import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Copies the nodes' logs into a fault test's output directory, so that they are kept when the nodes' own directories
 * are deleted.
 */
final class NodeLogCollector {
    /** The subdirectory of the output directory that holds the nodes' files. */
    static final String CLUSTER_DIRECTORY = "quorum";

    /** The subdirectory of the output directory that holds all logs. */
    static final String LOG_DIRECTORY = "logs";

    private NodeLogCollector() {}

    /** Copies the logs of every node to {@code logs/<node>/}. */
    static void copyLogs(Cluster cluster, Path outputDirectory) throws IOException {
        copyLogs(cluster, outputDirectory, "");
    }

    /** Copies the logs of one region's nodes to {@code logs/<region>/<node>/}. */
    static void copyLogs(Cluster cluster, Path outputDirectory, String region) throws IOException {
        for (Node node : cluster.allNodes()) {
            Path from = node.directory().resolve("log");
            Path to = Files.createDirectories(
                    outputDirectory.resolve(LOG_DIRECTORY).resolve(region).resolve(node.id()));
            if (!Files.isDirectory(from)) {
                continue;
            }
            List<Path> logs;
            try (Stream<Path> files = Files.list(from)) {
                logs = files.filter(Files::isRegularFile).sorted().toList();
            }
            for (Path log : logs) {
                Files.copy(log, to.resolve(log.getFileName().toString()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
