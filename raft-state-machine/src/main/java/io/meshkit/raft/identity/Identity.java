package io.meshkit.raft.identity;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StartupException;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The {@code identity} file of a data directory, which records the member that owns it and whether its data is
 * complete.
 *
 * <p>A member that has lost its log must not simply vote again: it could elect a leader that lacks acknowledged
 * entries. Ratis silently formats a missing directory, so this file is what distinguishes a first start from data loss.
 *
 * @param format which versions may open the directory: {@link #ORIGINAL_FORMAT} or {@link #FEATURE_LEVEL_FORMAT}
 */
record Identity(UUID clusterId, NodeId node, Phase phase, int format) {
    static final String FILE = "identity";

    /** The file format that every release can open. */
    static final int ORIGINAL_FORMAT = 1;

    /** The format for a state with feature levels (rolling-upgrade versions), which the first release would misread. */
    static final int FEATURE_LEVEL_FORMAT = 2;

    private static final Pattern CLUSTER_ID_PATTERN = Pattern.compile("cluster=([0-9a-f-]{36})");

    enum Phase {
        /** Ratis's directory is incomplete, and the member has not voted or acknowledged anything yet. */
        FORMATTING,
        READY,
        /** Votes or acknowledged entries are lost, so the member must not participate with this data. */
        LOST,
        /** The directory was reset and the member is rejoining the quorum; until then it has no vote. */
        RETURNING
    }

    /** An identity for a directory that every version may open. */
    Identity(UUID clusterId, NodeId node, Phase phase) {
        this(clusterId, node, phase, ORIGINAL_FORMAT);
    }

    /**
     * Reads the directory's identity file; empty if there is none.
     *
     * @throws CorruptionException if the file is damaged
     */
    static Optional<Identity> read(Path directory) throws StartupException, IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Map<String, String> fields = new HashMap<>();
        for (String line : ChecksummedFile.read(file).lines().toList()) {
            int separatorIndex = line.indexOf('=');
            if (separatorIndex > 0) {
                fields.put(line.substring(0, separatorIndex), line.substring(separatorIndex + 1));
            }
        }
        String format = fields.getOrDefault("format", "");
        if (!format.matches("\\d+")) {
            throw new CorruptionException(file, "its format version is missing or invalid");
        }
        if (!format.equals(Integer.toString(ORIGINAL_FORMAT))
                && !format.equals(Integer.toString(FEATURE_LEVEL_FORMAT))) {
            throw new StartupException(
                    file + " has format " + format + ", but this version supports only formats " + ORIGINAL_FORMAT
                            + " and " + FEATURE_LEVEL_FORMAT,
                    "Use the version that wrote the file, or a newer one.");
        }
        try {
            return Optional.of(new Identity(
                    UUID.fromString(fields.getOrDefault("cluster", "")),
                    new NodeId(fields.getOrDefault("node", "")),
                    Phase.valueOf(fields.getOrDefault("phase", "").toUpperCase(Locale.ROOT)),
                    Integer.parseInt(format)));
        } catch (IllegalArgumentException e) {
            throw new CorruptionException(file, "its cluster, node or phase field is missing or invalid", e);
        }
    }

    /** Throws unless the cluster id and the node id match the configuration. */
    void requireMatches(ReplicaConfig config) throws StartupException {
        if (!clusterId.equals(config.clusterId())) {
            throw wrongCluster(config, clusterId.toString());
        }
        if (!node.equals(config.self())) {
            throw new StartupException(
                    config.directory() + " belongs to node " + node + ", not to " + config.self(),
                    "Check the settings node.data-dir and node.id.");
        }
    }

    /**
     * Refuses a directory whose identity clearly names another cluster, even if the file is damaged. Otherwise the member
     * would replace that cluster's data.
     */
    static void requireSameCluster(ReplicaConfig config) throws StartupException, IOException {
        Path file = config.directory().resolve(FILE);
        Matcher clusterIdMatcher = CLUSTER_ID_PATTERN.matcher(
                Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
        if (clusterIdMatcher.find()) {
            String storedClusterId = clusterIdMatcher.group(1);
            String configuredClusterId = config.clusterId().toString();
            // A few differing characters indicate corruption; more than a quarter indicates another cluster's id.
            if (IntStream.range(0, configuredClusterId.length())
                            .filter(i -> configuredClusterId.charAt(i) != storedClusterId.charAt(i))
                            .count()
                    > configuredClusterId.length() / 4) {
                throw wrongCluster(config, storedClusterId);
            }
        }
    }

    /** Writes the identity, durably. */
    void write(Path directory) throws IOException {
        ChecksummedFile.write(
                directory.resolve(FILE),
                "format=" + format + "\ncluster=" + clusterId + "\nnode=" + node + "\nphase="
                        + phase.name().toLowerCase(Locale.ROOT) + "\n");
    }

    private static StartupException wrongCluster(ReplicaConfig config, String ownerId) {
        return new StartupException(
                config.directory() + " belongs to cluster " + ownerId + ", not to " + config.clusterId(),
                "Set node.data-dir to this quorum's data directory, or correct cluster.id (the quorum's id).");
    }
}
