package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.LogPosition;
import io.meshkit.raft.AppliedRow;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.memory.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationRowTest {
    @TempDir
    Path directory;

    private final OrderedStore store = MemoryStore.create(List.of(AppliedRow.TABLE));
    private final ConfigurationRow row = new ConfigurationRow();

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void storeAheadOfTheFile_bringsItsMembers() throws IOException {
        apply(7, 3);
        write(configuration(2, 1));
        restore(9);
        assertThat(read()).isEqualTo(configuration(7, 3));
    }

    @Test
    void missingOrUnreadableFile_isWrittenAnew() throws IOException {
        apply(7, 3);
        restore(9);
        assertThat(read()).isEqualTo(configuration(7, 3));
        Files.write(file(), new byte[] {-1, -1, -1});
        restore(9);
        assertThat(read()).isEqualTo(configuration(7, 3));
    }

    @Test
    void newerFileThatTheStoreCovers_stays() throws IOException {
        apply(7, 3);
        write(configuration(8, 5));
        restore(9);
        assertThat(read()).isEqualTo(configuration(8, 5));
    }

    @Test
    void fileBeyondTheStoresPosition_isLeftToTheLog() throws IOException {
        apply(7, 3);
        write(configuration(11, 5));
        restore(9);
        assertThat(read()).isEqualTo(configuration(7, 3));
    }

    @Test
    void storeWithoutTheRow_changesNothing() throws IOException {
        write(configuration(2, 1));
        restore(9);
        assertThat(read()).isEqualTo(configuration(2, 1));
    }

    @Test
    void storeWithoutTheRow_losesAnUnreadableFile() throws IOException {
        Files.write(file(), new byte[] {-1, -1, -1});
        restore(9);
        assertThat(file()).doesNotExist();
    }

    @Test
    void ratisCopyOfTheInitialMembers_givesWayToTheSettings() throws IOException {
        Path copy =
                Files.write(directory.resolve("raft-meta.bootstrap"), members(2).toByteArray());
        restore(-1);
        assertThat(copy).doesNotExist();
    }

    @Test
    void fileWithOtherMembersAtTheSameIndex_isReplaced() throws IOException {
        apply(7, 3);
        write(configuration(7, 2));
        restore(9);
        assertThat(read()).isEqualTo(configuration(7, 3));
    }

    @Test
    void storeThatHasAppliedNothing_leavesTheMembersToTheLog() throws IOException {
        write(configuration(0, 2));
        restore(-1);
        assertThat(file()).doesNotExist();
    }

    @Test
    void announcedButNotApplied_isNoMember() throws IOException {
        apply(7, 3);
        row.onConfiguration(20, members(5));
        WriteBatch other = new WriteBatch();
        row.put(other, new LogPosition(1, 8));
        assertThat(other.isEmpty()).isTrue();
        restore(9);
        assertThat(read()).isEqualTo(configuration(7, 3));
    }

    private void apply(long index, int members) {
        row.onConfiguration(index, members(members));
        WriteBatch batch = new WriteBatch();
        row.put(batch, new LogPosition(1, index));
        store.write(batch);
    }

    private void restore(long applied) throws IOException {
        ConfigurationRow.restore(store, new LogPosition(1, applied), directory);
    }

    private void write(LogEntryProto configuration) throws IOException {
        Files.write(file(), configuration.toByteArray());
    }

    private LogEntryProto read() throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(file()));
    }

    private Path file() {
        return directory.resolve("raft-meta.conf");
    }

    private static LogEntryProto configuration(long index, int members) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setConfigurationEntry(members(members))
                .build();
    }

    private static RaftConfigurationProto members(int count) {
        RaftConfigurationProto.Builder members = RaftConfigurationProto.newBuilder();
        for (int i = 1; i <= count; i++) {
            members.addPeers(RaftPeerProto.newBuilder().setAddress("127.0.0.1:" + i));
        }
        return members.build();
    }
}
