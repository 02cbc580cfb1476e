package io.meshkit.server.quorum.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.Member;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.QuorumMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownMembersFileTest {
    private static final Member JOINED = QuorumMembers.toMember(QuorumMember.newBuilder()
            .setNode("node-4")
            .setHttpsAddress("[::1]:8443")
            .setGrpcAddress("[::1]:8444")
            .setRaftAddress("[::1]:8445")
            .setNodeAddress("[::1]:8446")
            .build());

    private ServerConfig config;
    private Path file;

    @BeforeEach
    void configure(@TempDir Path directory) throws Exception {
        config = ServerConfig.load(
                QuorumFiles.create(directory, 1, Map.of()).members().getFirst().config(), Map.of(), List.of());
        file = config.raftTls().key().resolveSibling("known-members-node-1");
    }

    @Test
    void memberThatJoined_isFoundAfterAStartWithoutData() {
        new KnownMembersFile(config).save(List.of(QuorumMembers.toMember(config.self()), JOINED));

        MemberDirectory directory = new MemberDirectory(config);

        assertThat(directory.otherNodes()).containsExactly(JOINED.id());
        assertThat(directory.nodeAddress(JOINED.id())).hasValue("[::1]:8446");
    }

    @Test
    void configuredMembers_needNoFile() {
        new KnownMembersFile(config).save(List.of(QuorumMembers.toMember(config.self())));

        assertThat(file).doesNotExist();
    }

    @Test
    void damagedFile_isIgnored() throws Exception {
        Files.writeString(file, "node-4 nonsense");

        assertThat(new MemberDirectory(config).otherNodes()).isEmpty();
    }
}
