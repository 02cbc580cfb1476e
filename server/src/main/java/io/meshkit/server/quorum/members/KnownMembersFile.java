package io.meshkit.server.quorum.members;

import io.meshkit.api.RegistryException;
import io.meshkit.raft.Member;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.DurableFiles;
import io.meshkit.v1.QuorumMember;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the latest known Raft members in a file next to this node's Raft key, outside the data directory. A member
 * that loses its data directory can then still find the quorum, even if every member in its configuration file has been
 * replaced. Not thread-safe.
 */
final class KnownMembersFile {
    private static final Logger LOG = LoggerFactory.getLogger(KnownMembersFile.class);
    private static final String HEADER =
            "# Written by the node: member, then its HTTPS, gRPC, Raft and node address.\n";
    private static final int FIELDS_PER_LINE = 5;

    private final Path file;
    private final List<Member> configuredMembers;
    /** The last list that this class tried to save, so that a failure is logged once per membership change. */
    private @Nullable List<Member> lastSavedMembers;

    KnownMembersFile(ServerConfig config) {
        this.file = config.raftTls().key().toAbsolutePath().resolveSibling("known-members-" + config.node());
        this.configuredMembers =
                config.members().stream().map(QuorumMembers::toMember).toList();
    }

    /** Returns an empty list if the file is missing or damaged. */
    List<Member> read() {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(KnownMembersFile::parse)
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException | RegistryException | IllegalArgumentException e) {
            LOG.warn(
                    "Ignoring the saved member list {}, which cannot be read: {}. This node looks for the"
                            + " quorum through the members in its configuration instead, so keep those up to date",
                    file,
                    FileErrors.describe(e));
            return List.of();
        }
    }

    /** Writes the file. It is not created as long as the node's configuration is enough to find the other members. */
    void save(List<Member> members) {
        if (members.isEmpty() || members.equals(lastSavedMembers)) {
            return;
        }
        lastSavedMembers = members;
        boolean hasShrunkToOne = members.size() == 1 && configuredMembers.size() > 1;
        if (configuredMembers.containsAll(members) && !hasShrunkToOne && !Files.exists(file)) {
            return;
        }
        try {
            DurableFiles.replace(
                    file,
                    members.stream().map(KnownMembersFile::formatLine).collect(Collectors.joining("", HEADER, "")));
        } catch (IOException e) {
            LOG.warn(
                    "Failed to save the current members to {} ({}). Keep the members in this node's configuration up to"
                            + " date, or it may not find the quorum after losing its data",
                    file,
                    e.toString());
        }
    }

    private static String formatLine(Member member) {
        QuorumMember proto = QuorumMembers.toProto(member);
        return String.join(
                        " ",
                        proto.getNode(),
                        proto.getHttpsAddress(),
                        proto.getGrpcAddress(),
                        proto.getRaftAddress(),
                        proto.getNodeAddress())
                + "\n";
    }

    private static Member parse(String line) {
        String[] fields = line.strip().split("\\s+", -1);
        if (fields.length != FIELDS_PER_LINE) {
            throw new IllegalArgumentException("a line has " + fields.length + " fields instead of " + FIELDS_PER_LINE);
        }
        return QuorumMembers.toMember(QuorumMember.newBuilder()
                .setNode(fields[0])
                .setHttpsAddress(fields[1])
                .setGrpcAddress(fields[2])
                .setRaftAddress(fields[3])
                .setNodeAddress(fields[4])
                .build());
    }
}
