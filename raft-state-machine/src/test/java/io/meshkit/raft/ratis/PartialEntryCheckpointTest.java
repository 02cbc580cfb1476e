package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.testing.Await;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A checkpoint never holds only a part of a log entry. */
class PartialEntryCheckpointTest {
    private static final LogPosition POSITION = new LogPosition(1, 1);

    private final RegistryStateMachine machine = new RegistryStateMachine();
    private final OrderedStore store = MemoryStore.create(RegistryStateMachine.TABLES);
    private final LiveStore live = new LiveStore(store);
    private final LogEntry.Builder entry = LogEntry.newBuilder().setFormat(RegistryStateMachine.LOG_FORMAT);

    @TempDir
    Path root;

    @BeforeEach
    void writeTheFirstPartOfAnEntry() {
        add(RaiseFeatureLevelRequest.newBuilder().setLevel(3).build());
        Value text = Value.newBuilder().setStringValue("x".repeat(500_000)).build();
        add(PutConfigRequest.newBuilder()
                .setName("a")
                .setDocument(Struct.newBuilder().putFields("v", text))
                .build());
        for (int i = 0; i < 30; i++) {
            add(PatchConfigRequest.newBuilder()
                    .setName("a")
                    .putSetLabels("n", "v" + i)
                    .build());
        }
        store.write(machine.apply(store, entry.build(), POSITION).batch());
    }

    private void add(Message request) {
        entry.addCommands(Commands.withRequestId(Commands.wrap(request, "root"), "r-" + entry.getCommandsCount()));
    }

    @AfterEach
    void close() {
        live.close();
    }

    @Test
    void checkpoint_waitsForTheLastPart() throws InterruptedException {
        Path directory = root.resolve("checkpoint");
        live.beginMultiBatchEntry();
        Thread sender = Thread.ofPlatform().start(() -> live.checkpoint(directory));
        Await.until(() -> sender.getState() == Thread.State.WAITING || !sender.isAlive());

        while (StateMeta.position(store).isEmpty()) {
            store.write(machine.apply(store, entry.build(), POSITION).batch());
        }
        live.endMultiBatchEntry();
        sender.join();

        try (OrderedStore copy = MemoryStore.restore(directory, RegistryStateMachine.TABLES)) {
            assertThat(StateMeta.position(copy)).contains(POSITION);
        }
    }

    @Test
    void checkpoint_ofAnEntryThatARestartInterrupted_isRefused() {
        assertThatThrownBy(() -> live.checkpoint(root.resolve("checkpoint")))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("in the middle of applying");
    }
}
