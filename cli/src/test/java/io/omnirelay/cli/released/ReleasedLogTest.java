package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.Applied;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.Queries;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.server.api.policy.PolicyRule;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.LogEntry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The log of a release, applied by today's state machine, makes the very state that it made then. A replica that has
 * crashed or is made anew depends on it, and so does every quorum in which versions are mixed.
 */
class ReleasedLogTest {
    private static final int CHECKSUM_BYTES = 4;

    private final RegistryStateMachine machine = new RegistryStateMachine(new PolicyRule());

    static List<Release> releases() {
        return Release.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void logOfThen_makesTheStateOfThen(Release release, @TempDir Path scratch) throws Exception {
        release.unpack(Release.QUORUM, scratch);
        try (OrderedStore store = MemoryStore.create(RegistryStateMachine.TABLES)) {
            for (Path file : logFiles(scratch)) {
                apply(file, store);
            }
            assertHasRecordedHashes(release, store);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void storeOfThen_hasTheHashesOfThen(Release release, @TempDir Path scratch) throws Exception {
        release.unpack(Release.QUORUM, scratch);
        try (OrderedStore store = ReleasedQuorum.openStore(scratch, "node-1")) {
            assertHasRecordedHashes(release, store);
        }
    }

    private static void assertHasRecordedHashes(Release release, OrderedStore store) throws IOException {
        QueryResult.Answered answer =
                (QueryResult.Answered) Queries.execute(store, GetStateHashRequest.getDefaultInstance());
        GetStateHashResponse hash = (GetStateHashResponse) answer.response();
        assertThat(hash.getChainHash())
                .as("hash of the journal: a change of then is not applied as it was then")
                .isEqualTo(release.ofNode("chainHash").getStringValue());
        assertThat(hash.getContentHash())
                .as("hash of the records: one of then is not stored as it was then")
                .isEqualTo(release.ofNode("contentHash").getStringValue());
    }

    /** Oldest first: closed files are log_FIRST-LAST, the newest is log_inprogress_FIRST. */
    private static List<Path> logFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().matches("log_(\\d+-\\d+|inprogress_\\d+)"))
                    .sorted((one, other) -> Long.compare(first(one), first(other)))
                    .toList();
        }
    }

    private static long first(Path file) {
        return Long.parseLong(file.getFileName().toString().replaceFirst("log_(?:inprogress_)?(\\d+).*", "$1"));
    }

    /** After a header, entries: each with its length before it and a checksum behind it. Zeros may follow. */
    private void apply(Path file, OrderedStore store) throws IOException {
        ByteArrayInputStream in = new ByteArrayInputStream(Files.readAllBytes(file));
        in.skipNBytes(SegmentedRaftLogFormat.getHeaderLength());
        while (true) {
            LogEntryProto logged = LogEntryProto.parseDelimitedFrom(in);
            if (logged == null || logged.equals(LogEntryProto.getDefaultInstance())) {
                return;
            }
            in.skipNBytes(CHECKSUM_BYTES);
            if (logged.hasStateMachineLogEntry()) {
                LogEntry entry = LogEntry.parseFrom(
                        logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
                Applied applied = machine.apply(store, entry, new LogPosition(logged.getTerm(), logged.getIndex()));
                store.write(applied.batch());
            }
        }
    }
}
