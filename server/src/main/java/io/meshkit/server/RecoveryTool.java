package io.meshkit.server;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.kernel.Times;
import io.meshkit.domain.records.RecordKinds;
import io.meshkit.raft.LostData;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.identity.DataDirectory;
import io.meshkit.raft.ratis.OfflineReplica;
import io.meshkit.server.clock.NodeClock;
import io.meshkit.server.config.ServerConfig;
import io.meshkit.server.observe.Logging;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.BackupPart;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RecoverFinish;
import io.meshkit.v1.RecoverRequest;
import io.meshkit.v1.RecoveryReport;
import io.meshkit.v1.RecoveryTask;
import io.meshkit.v1.StateRow;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * The process that {@code omnirelay quorum recover} starts to build the data directories of a recovered quorum.
 *
 * <p>Its argument is a scratch directory that holds the file {@code task}, a {@link RecoveryTask}. It writes a
 * {@link RecoveryReport} to the file {@code report} there.
 */
public final class RecoveryTool {
    private static final String PRINCIPAL = "meshkit:recovery";

    private final RecoveryTask task;
    private final NodeClock clock;
    private final OfflineReplica replica;

    private RecoveryTool(RecoveryTask task, NodeClock clock, OfflineReplica replica) {
        this.task = task;
        this.clock = clock;
        this.replica = replica;
    }

    public static void main(String[] arguments) throws IOException {
        Path scratch = Path.of(arguments[0]);
        Logging.start(new ServerConfig.Log("warn", scratch.resolve("log-of-recovery"), 1 << 20, 1));
        RecoveryTask task = RecoveryTask.parseFrom(Files.readAllBytes(scratch.resolve("task")));
        Files.write(
                scratch.resolve("report"),
                run(task, scratch, NodeClock.system()).toByteArray());
        Logging.stop();
    }

    static RecoveryReport run(RecoveryTask task, Path scratch, NodeClock clock) {
        try (OfflineReplica replica = open(task, scratch)) {
            return new RecoveryTool(task, clock, replica).recover();
        } catch (RegistryException e) {
            return RecoveryReport.newBuilder().setError(e.detail()).build();
        } catch (StartupException e) {
            return failed(e.reason(), e.hint().equals(LostData.REMEDY) ? "recover from another source" : e.hint());
        } catch (IOException | StorageException e) {
            return failed(
                    "the recovery has failed: " + e,
                    "check the source and the free disk space, or recover from another source");
        }
    }

    private static RecoveryReport failed(String message, String hint) {
        return RecoveryReport.newBuilder()
                .setError(RegistryException.detail(ErrorCode.PRECONDITION_FAILED, message, hint))
                .build();
    }

    private static OfflineReplica open(RecoveryTask task, Path scratch) throws StartupException, IOException {
        UUID clusterId = UUID.fromString(task.getClusterId());
        if (!task.hasSurvivor()) {
            return OfflineReplica.empty(clusterId, RegistryState.replicated(), RocksDbStore::open, scratch);
        }
        Path survivor = Path.of(task.getSurvivor());
        if (!task.getDryRun() && DataDirectory.isInUse(survivor)) {
            throw new StartupException("a node is running on " + survivor, "stop it first");
        }
        return OfflineReplica.copyOf(survivor, clusterId, RegistryState.replicated(), RocksDbStore::open, scratch);
    }

    private RecoveryReport recover() throws StartupException, IOException {
        StoreView view = replica.view();
        RecoverFinish.Builder finish = task.getFinish().toBuilder();
        if (task.hasSurvivor()) {
            requireUsable(view);
            finish.setCounters(
                    StateRows.issued(view).toBuilder().setTime(Times.timestamp(StateMeta.lastAppliedTimeMs(view))));
        } else {
            raiseFeatureLevel();
            load(Path.of(task.getBackupParts()));
        }
        RecoveryReport.Builder report = RecoveryReport.newBuilder()
                .setLastRevision(StateMeta.revision(view))
                .setAuditEntries(StateMeta.keptRevisions(view).count());
        AuditEntry last = Journal.get(view, report.getLastRevision());
        if (last != null) {
            report.setLastChange(last.getTime());
        }
        raiseFeatureLevel();
        apply(RecoverRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder().setReason(task.getReason()))
                .setFinish(finish)
                .build());
        Map<NodeId, Path> directories = new LinkedHashMap<>();
        for (int i = 0; i < finish.getMembersCount(); i++) {
            directories.put(new NodeId(finish.getMembers(i)), Path.of(task.getDirectories(i)));
        }
        replica.createMembers(directories, clock.millis());
        return report.setFirstRevision(StateMeta.revision(view))
                .setRecords(StateMeta.counts(view).stream()
                        .filter(count -> RecordKinds.names().contains(count.getKind()))
                        .mapToLong(StateRow.RecordCount::getRecords)
                        .sum())
                .setLeaseWaitMs(Math.max(0, LeasePauses.lastEndMs(view) - StateMeta.lastAppliedTimeMs(view)))
                .build();
    }

    private void requireUsable(StoreView view) throws StartupException {
        if (StateMeta.revision(view) == 0) {
            throw new StartupException(task.getSurvivor() + " holds no data", "recover from another source");
        }
        if (StateMeta.incomplete(view).isPresent()) {
            throw new StartupException(
                    "the quorum was lost during a restore, so the records in " + task.getSurvivor() + " are incomplete",
                    "recover from a backup");
        }
    }

    /** All new members run this version. */
    private void raiseFeatureLevel() {
        apply(RaiseFeatureLevelRequest.newBuilder()
                .setLevel(FeatureLevel.NEWEST)
                .setVersion(RegistryServer.version())
                .build());
    }

    private void load(Path parts) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(parts))) {
            for (BackupPart part = BackupPart.parseDelimitedFrom(in);
                    part != null;
                    part = BackupPart.parseDelimitedFrom(in)) {
                apply(RecoverRequest.newBuilder().setLoad(part).build());
            }
        }
    }

    private void apply(Message request) {
        Command command = Commands.withRequestId(Commands.ofSystem(request, PRINCIPAL), RequestIds.next("recovery"));
        CommandOutcome outcome = replica.apply(command, clock.millis());
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
    }
}
