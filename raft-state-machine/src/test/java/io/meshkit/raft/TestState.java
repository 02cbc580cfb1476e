package io.meshkit.raft;

import io.meshkit.domain.Applied;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A state as small as can be: each command sets the row named by its principal to the new revision, and counts how
 * often that row was set.
 */
public final class TestState implements StateFunction {
    public static final Table ROWS = new Table("rows");
    private static final Table META = new Table("meta");
    private static final byte[] REVISION = "revision".getBytes(StandardCharsets.UTF_8);
    private static final byte[] LEVEL = "level".getBytes(StandardCharsets.UTF_8);

    /** What this version knows; a later one may have raised the state's. */
    private final int newest;

    public TestState() {
        this(FeatureLevel.NEWEST);
    }

    public TestState(int newest) {
        this.newest = newest;
    }

    public static Command set(String key) {
        return Command.newBuilder()
                .setPrincipal(key)
                .setCordonPeer(CordonPeerRequest.getDefaultInstance())
                .build();
    }

    /** A command that only members of this version understand. */
    public static Command later(String key) {
        return set("later:" + key);
    }

    public static Command raise(int level) {
        return Command.newBuilder()
                .setPrincipal("raise")
                .setRaiseFeatureLevel(RaiseFeatureLevelRequest.newBuilder().setLevel(level))
                .build();
    }

    public static Command rejected(String key) {
        return set("reject:" + key);
    }

    /** An operation that the state does not know. */
    public static Command unknown() {
        return Command.newBuilder().setPrincipal("unknown").build();
    }

    public static long count(StoreView view, String key) {
        byte[] value = view.get(ROWS, key.getBytes(StandardCharsets.UTF_8));
        return value == null ? 0 : ByteBuffer.wrap(value).getLong(8);
    }

    /** Each command with the key {@code purge} asks the members to rewrite their files. */
    @Override
    public long purges(StoreView view) {
        return count(view, "purge");
    }

    @Override
    public List<Table> tables() {
        return List.of(ROWS, META);
    }

    @Override
    public Applied apply(StoreView view, LogEntry entry, LogPosition position) {
        WriteBatch batch = new WriteBatch();
        List<CommandOutcome> outcomes = new ArrayList<>();
        List<AuditEntry> entries = new ArrayList<>();
        long revision = revision(view);
        int level = featureLevel(view);
        Map<String, Long> counts = new HashMap<>();
        for (Command command : entry.getCommandsList()) {
            if (command.getOperationCase() == Command.OperationCase.OPERATION_NOT_SET) {
                throw new IllegalStateException("unknown operation");
            }
            String key = command.getPrincipal();
            if (key.startsWith("reject:")) {
                outcomes.add(CommandOutcome.newBuilder()
                        .setRejection(ErrorDetail.newBuilder().setCode("NOT_FOUND"))
                        .setRevision(revision)
                        .build());
                continue;
            }
            if (command.hasRaiseFeatureLevel()) {
                level = command.getRaiseFeatureLevel().getLevel();
                batch.put(META, LEVEL, new byte[] {(byte) level});
            }
            revision++;
            long count = counts.containsKey(key) ? counts.get(key) + 1 : count(view, key) + 1;
            counts.put(key, count);
            byte[] value =
                    ByteBuffer.allocate(16).putLong(revision).putLong(count).array();
            batch.put(ROWS, key.getBytes(StandardCharsets.UTF_8), value);
            outcomes.add(CommandOutcome.newBuilder().setRevision(revision).build());
            entries.add(AuditEntry.newBuilder().setRevision(revision).build());
        }
        batch.put(META, REVISION, ByteBuffer.allocate(8).putLong(revision).array());
        List<Integer> entryBytes =
                entries.stream().map(AuditEntry::getSerializedSize).toList();
        return new Applied(batch, outcomes, entries, entryBytes, level, false);
    }

    @Override
    public long revision(StoreView view) {
        byte[] value = view.get(META, REVISION);
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    @Override
    public long lowWatermark(StoreView view) {
        return 0;
    }

    @Override
    public int featureLevel(StoreView view) {
        byte[] value = view.get(META, LEVEL);
        return value == null ? FeatureLevel.FIRST : value[0];
    }

    @Override
    public Optional<String> checkStoreVersion(StoreView view) {
        return featureLevel(view) > newest ? Optional.of("level " + featureLevel(view)) : Optional.empty();
    }

    @Override
    public int neededLevel(Command command) {
        return command.getPrincipal().startsWith("later:") ? FeatureLevel.NEWEST : FeatureLevel.FIRST;
    }
}
