package io.meshkit.raft.ratis;

import io.meshkit.raft.Member;
import io.meshkit.raft.log.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a member's address in {@code server.yaml} differs from the one in the stored Raft membership. The stored
 * address always wins, so editing the file has no effect.
 */
public final class ChangedAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(ChangedAddresses.class);

    private ChangedAddresses() {}

    /** Returns a message for each configured member whose stored address differs. The directory may be in use. */
    public static List<String> findInDirectory(Path dataDirectory, UUID clusterId, List<Member> configured)
            throws IOException {
        return ConfigurationRow.readRatisFile(LogFiles.directory(dataDirectory, clusterId))
                .map(entry -> RatisPeers.toMembership(LogProtoUtils.toRaftConfiguration(entry)))
                .map(stored -> describe(configured, stored.members()))
                .orElse(List.of());
    }

    static void logDifferences(List<Member> configured, List<Member> stored) {
        describe(configured, stored)
                .forEach(difference -> LOG.warn("Ignoring a changed address in the setting {}", difference));
    }

    /** Returns one message per differing member. Members in only one list were added or removed, and are ignored. */
    static List<String> describe(List<Member> configured, List<Member> stored) {
        List<String> differences = new ArrayList<>();
        for (Member member : configured) {
            stored.stream()
                    .filter(storedMember -> storedMember.id().equals(member.id()))
                    .flatMap(storedMember -> firstDifference(member, storedMember).stream())
                    .forEach(
                            difference -> differences.add(
                                    "members: " + member.id().value() + difference
                                            + ", and the stored address is used. Restore that address in server.yaml. To move one"
                                            + " member, replace"
                                            + " it with a new one; to move the whole quorum, run omnirelay quorum recover --from DIR --host HOST"));
        }
        return differences;
    }

    private static Optional<String> firstDifference(Member member, Member storedMember) {
        return difference("Raft", member.address(), storedMember.address())
                .or(() -> difference(
                        "HTTPS",
                        member.addresses().https(),
                        storedMember.addresses().https()))
                .or(() -> difference(
                        "gRPC",
                        member.addresses().grpc(),
                        storedMember.addresses().grpc()))
                .or(() -> difference(
                        "node",
                        member.addresses().node(),
                        storedMember.addresses().node()));
    }

    private static Optional<String> difference(String port, String configured, String stored) {
        return stored.isEmpty() || stored.equalsIgnoreCase(configured)
                ? Optional.empty()
                : Optional.of("'s " + port + " port is configured at " + configured + " but stored at " + stored);
    }
}
