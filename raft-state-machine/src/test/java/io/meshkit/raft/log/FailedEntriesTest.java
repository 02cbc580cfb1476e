package io.meshkit.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.TransactRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedEntriesTest {
    private static final LogEntry ENTRY = LogEntry.newBuilder()
            .addCommands(Commands.wrap(CordonPeerRequest.getDefaultInstance(), "bob"))
            .addCommands(Commands.wrap(TransactRequest.getDefaultInstance(), "team-a"))
            .addCommands(Commands.wrap(TransactRequest.getDefaultInstance(), "team-a"))
            .build();

    @TempDir
    Path directory;

    private static ByteBuffer bytes() {
        return ENTRY.toByteString().asReadOnlyByteBuffer();
    }

    /** One start of the member, which replays an earlier entry and then halts in that one. */
    private void haltIn(long index) throws IOException {
        FailedEntries entries = FailedEntries.open(directory);
        entries.begin(1, bytes());
        entries.end(1);
        entries.begin(index, bytes());
    }

    @Test
    void secondHaltInTheSameEntry_isReportedUntilItIsApplied() throws IOException {
        haltIn(7);
        assertThat(FailedEntries.open(directory).report()).isEmpty();
        haltIn(7);

        FailedEntries entries = FailedEntries.open(directory);

        assertThat(entries.report().orElseThrow())
                .contains("log entry 7", "CordonPeer by bob, Transact by team-a (2 times)", "skip-entry-7", "-Xmx");
        entries.begin(7, bytes());
        entries.end(7);
        assertThat(FailedEntries.open(directory).report()).isEmpty();
    }

    @Test
    void killsInDifferentEntries_areNotReported() throws IOException {
        haltIn(7);
        haltIn(8);

        assertThat(FailedEntries.open(directory).report()).isEmpty();
    }

    @Test
    void skippedEntry_hasNoCommands() throws IOException {
        Files.createFile(directory.resolve("skip-entry-7"));
        FailedEntries entries = FailedEntries.open(directory);

        try (OrderedStore store = MemoryStore.create(RegistryStateMachine.TABLES)) {
            assertThat(entries.parse(store, 70, bytes())).isEqualTo(ENTRY);
            LogEntry skipped = entries.parse(store, 7, bytes());
            assertThat(new RegistryStateMachine()
                            .apply(store, skipped, new LogPosition(1, 7))
                            .outcomes())
                    .isEmpty();
        }
    }
}
