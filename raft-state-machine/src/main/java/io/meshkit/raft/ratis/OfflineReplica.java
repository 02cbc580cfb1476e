package io.meshkit.raft.ratis;

import io.meshkit.domain.Applied;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.raft.AppliedParts;
import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftTls;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.StateFunction;
import io.meshkit.raft.StoreOpener;
import io.meshkit.raft.identity.DataDirectory;
import io.meshkit.raft.identity.RecoveredDirectory;
import io.meshkit.raft.log.FailedEntries;
import io.meshkit.raft.log.HighWaterMark;
import io.meshkit.raft.log.LogFiles;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Builds the state of a quorum during disaster recovery, without running Raft. It starts from an empty store or from a
 * copy of a surviving member's data, applies commands directly, and finally writes the data directories of the
 * recovered members. Not thread-safe.
 */
public final class OfflineReplica implements AutoCloseable {
    private final UUID clusterId;
    private final StateFunction state;
    private final OrderedStore store;
    private final List<String> warnings = new ArrayList<>();
    private LogPosition position;

    private OfflineReplica(UUID clusterId, StateFunction state, StoreOpener opener, Path directory) {
        this.clusterId = clusterId;
        this.state = state;
        this.store = opener.open(directory, AppliedRow.addTableTo(state.tables()));
        try {
            this.position = AppliedRow.read(store);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /**
     * Creates a replica with an empty state.
     *
     * @param scratchDirectory an empty directory for the store
     */
    public static OfflineReplica empty(UUID clusterId, StateFunction state, StoreOpener opener, Path scratchDirectory) {
        return new OfflineReplica(clusterId, state, opener, scratchDirectory.resolve("store"));
    }

    /**
     * Copies a surviving member's store and applies its whole log to the copy. That includes entries not marked as
     * committed, since the member may not have learned of the commit. A damaged log is applied up to the damage, with a
     * {@linkplain #warnings warning}, because that usually loses less than a backup.
     *
     * @param survivor the member's data directory, which is only read
     * @param scratchDirectory an empty directory for the copy
     * @throws StartupException if the directory belongs to another quorum, or its store is damaged and its log
     *     cannot rebuild it
     */
    public static OfflineReplica copyOf(
            Path survivor, UUID clusterId, StateFunction state, StoreOpener opener, Path scratchDirectory)
            throws StartupException, IOException {
        Optional<String> incompleteData = DataDirectory.checkSurvivor(survivor, clusterId);
        ReplicaConfig survivorConfig = placeholderConfig(new NodeId("survivor"), clusterId, survivor);
        // Read before the log is copied, because the member may be running during a dry run.
        long committedIndex = HighWaterMark.readIndex(survivor);
        // Reject a directory that mixes files from before and after an earlier recovery.
        RecoveredDirectory.requireUnmixed(survivor);
        Path store = scratchDirectory.resolve("store");
        OfflineReplica replica;
        try {
            replica = copyOfStore(survivorConfig, state, opener, store);
        } catch (StartupException damage) {
            if (LogFiles.readIntactEntries(LogFiles.directory(survivorConfig), AppliedRow.NONE, entry -> {}) < 0) {
                throw damage;
            }
            DurableFiles.deleteTree(store);
            replica = new OfflineReplica(clusterId, state, opener, store);
            replica.warnings.add(damage.reason() + ". The data was rebuilt from the Raft log instead.");
        }
        try {
            Path log = copy(LogFiles.directory(survivorConfig), scratchDirectory.resolve("log"));
            incompleteData.ifPresent(replica.warnings::add);
            if (!replica.replay(log, store, committedIndex, FailedEntries.listSkipFiles(survivor))) {
                replica.warnings.add("The Raft log in " + survivor + " is damaged or missing after entry "
                        + replica.position.index()
                        + (committedIndex > replica.position.index() ? ", and had reached entry " + committedIndex : "")
                        + ". The writes in the later entries are lost.");
            }
            return replica;
        } catch (StartupException | IOException | RuntimeException e) {
            replica.close();
            throw e;
        }
    }

    /**
     * Opens and verifies a copy of the survivor's store.
     *
     * @throws StartupException if it is damaged
     */
    private static OfflineReplica copyOfStore(
            ReplicaConfig survivor, StateFunction state, StoreOpener opener, Path store)
            throws StartupException, IOException {
        StoreDirectories stores = new StoreDirectories(survivor.storeDirectory());
        Path storeSource = survivor.storeDirectory();
        OfflineReplica replica = null;
        try {
            Optional<Path> onlyStore = stores.onlyStore();
            storeSource = onlyStore.isPresent() ? onlyStore.get() : stores.requireLive();
            replica = new OfflineReplica(survivor.clusterId(), state, opener, copy(storeSource, store));
            replica.store.verify(bytes -> {});
            return replica;
        } catch (RuntimeException e) {
            if (replica != null) {
                replica.close();
            }
            Optional<CorruptionException> damage = CorruptionException.findIn(e);
            if (damage.isEmpty()) {
                throw e;
            }
            // Name the survivor's files in the message, not their temporary copies.
            String message =
                    String.valueOf(damage.get().getMessage()).replace(store.toString(), storeSource.toString());
            throw new StartupException(message, StartupException.LOST_DATA_HINT, e);
        }
    }

    /** Applies the log, and returns false if it is damaged. */
    private boolean replay(Path log, Path storeDirectory, long committedIndex, Set<String> skipFileNames)
            throws StartupException, IOException {
        Optional<String> versionError = state.checkStoreVersion(store);
        if (versionError.isPresent()) {
            throw new StartupException(
                    versionError.get(), "Run the recovery with the version that wrote the data, or a newer one.");
        }
        boolean isIntact = true;
        try {
            LogFiles.repair(log, storeDirectory, position, committedIndex);
        } catch (StartupException damage) {
            isIntact = false;
        }
        LogFiles.readIntactEntries(log, position, logEntry -> replay(logEntry, skipFileNames));
        return isIntact;
    }

    /** Returns sentences for the operator that say why the survivor's data may lack acknowledged writes. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    private static Path copy(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        for (Path file : DurableFiles.list(from)) {
            if (Files.isRegularFile(file)) {
                // Through a stream, so that the copy of a read-only file is writable.
                try (InputStream in = Files.newInputStream(file)) {
                    Files.copy(in, to.resolve(file.getFileName().toString()));
                }
            }
        }
        return to;
    }

    /** Applies one entry, unless an operator has marked it to be skipped with a {@code skip-entry-INDEX} file. */
    private void replay(LogEntryProto logEntry, Set<String> skipFileNames) throws IOException {
        position = new LogPosition(logEntry.getTerm(), logEntry.getIndex());
        if (logEntry.hasStateMachineLogEntry()) {
            LogEntry entry = FailedEntries.parse(
                    skipFileNames,
                    store,
                    position.index(),
                    logEntry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            AppliedParts.apply(state, store, entry, position, part -> store.write(part.batch()));
        }
    }

    public StoreView view() {
        return store;
    }

    public void write(WriteBatch batch) {
        store.write(batch);
    }

    /**
     * Applies the command as the next log entry.
     *
     * @param nowMs the entry's timestamp, in Unix ms
     */
    public CommandOutcome apply(Command command, long nowMs) {
        position = new LogPosition(position.term(), position.index() + 1);
        LogEntry entry = LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .setLeaderTimeMs(nowMs)
                .addCommands(command)
                .build();
        Applied applied = state.apply(store, entry, position);
        store.write(applied.batch());
        return applied.outcomes().getFirst();
    }

    /**
     * Creates the members' data directories. Each holds this state as a snapshot, and an empty log.
     *
     * <p>The snapshot's term and index are taken from the clock, so they exceed those of any member of the lost quorum.
     * If such a member reappears, it cannot win an election, and its state is replaced.
     *
     * @param directories by member; they must not exist
     */
    public void createMembers(Map<NodeId, Path> directories, long nowMs) throws StartupException, IOException {
        position = new LogPosition(
                Math.max(position.term() + 1, TimeUnit.MILLISECONDS.toSeconds(nowMs)),
                Math.max(position.index() + 1, TimeUnit.MILLISECONDS.toMicros(nowMs)));
        WriteBatch batch = new WriteBatch();
        AppliedRow.put(batch, position);
        ConfigurationRow.remove(batch);
        store.write(batch);
        store.flush();
        store.verify(bytes -> {});
        for (Map.Entry<NodeId, Path> member : directories.entrySet()) {
            ReplicaConfig config =
                    placeholderConfig(member.getKey(), clusterId, Files.createDirectories(member.getValue()));
            DataDirectory.formatRecovered(config, position.term());
            // Copy the store to the directory in which the member will look for it at startup.
            store.checkpoint(new StoreDirectories(config.storeDirectory()).recover());
            // Write the manifest and start history that mark the directory as the result of a recovery.
            RecoveredDirectory.seal(config, position.index(), directories.keySet());
            DurableFiles.syncTree(config.directory());
        }
    }

    /** Returns a placeholder configuration, of which only the ids and the data paths are used. */
    private static ReplicaConfig placeholderConfig(NodeId node, UUID clusterId, Path directory) {
        return ReplicaConfig.withDefaults(
                node,
                clusterId,
                List.of(Member.voter(node, "localhost", 1)),
                directory,
                new RaftTls(directory, directory, directory, Optional.empty()));
    }

    @Override
    public void close() {
        store.close();
    }
}
