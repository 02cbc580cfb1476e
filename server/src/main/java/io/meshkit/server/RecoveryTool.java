package io.meshkit.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.RecordedAuthorities;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.bootstrap.LostRenewals;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.identity.DataDirectory;
import io.meshkit.raft.ratis.OfflineReplica;
import io.meshkit.server.node.RegistryState;
import io.meshkit.server.observe.Logging;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.lifecycle.NativeDirectory;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RecoverBegin;
import io.meshkit.v1.RecoverLoad;
import io.meshkit.v1.RecoverRequest;
import io.meshkit.v1.RecoverResponse;
import io.meshkit.v1.RecoveryReport;
import io.meshkit.v1.RecoveryTask;
import io.meshkit.v1.RenewalCheck;
import io.meshkit.v1.StateRow;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.transport.DeepMessages;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The process that {@code omnirelay quorum recover} starts after a quorum has permanently lost its majority. It loads a
 * surviving member's data directory or a backup into an offline replica, applies the recovery commands, and writes a
 * data directory for each new member.
 *
 * <p>Its argument is a scratch directory that holds the file {@code task}, a {@link RecoveryTask}. It writes a
 * {@link RecoveryReport} to the file {@code report} there, and keeps its current step in the file {@code step}.
 */
public final class RecoveryTool {
    private static final String PRINCIPAL = "meshkit:recovery";
    private static final String OTHER_SOURCE_HINT = "Recover from another member's data directory, or from a backup.";

    private final RecoveryTask task;
    private final NodeClock clock;
    private final OfflineReplica replica;
    private final Path scratch;

    private RecoveryTool(RecoveryTask task, NodeClock clock, OfflineReplica replica, Path scratch) {
        this.task = task;
        this.clock = clock;
        this.replica = replica;
        this.scratch = scratch;
    }

    public static void main(String[] arguments) throws IOException {
        NativeDirectory.choose(System.getenv());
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
            return new RecoveryTool(task, clock, replica, scratch).recover();
        } catch (RegistryException e) {
            return failureReport(e.detail());
        } catch (StartupException e) {
            return failureReport(RegistryException.detail(
                            ErrorCode.PRECONDITION_FAILED,
                            e.reason(),
                            e.hint().equals(StartupException.LOST_DATA_HINT) ? OTHER_SOURCE_HINT : e.hint())
                    .build());
        } catch (IOException | StorageException e) {
            return failureReport(RegistryException.detail(
                            ErrorCode.PRECONDITION_FAILED,
                            "the recovery failed: " + e,
                            "Check the source and the free disk space, or recover from another source.")
                    .build());
        }
    }

    private static RecoveryReport failureReport(ErrorDetail error) {
        return RecoveryReport.newBuilder().setError(error).build();
    }

    private static OfflineReplica open(RecoveryTask task, Path scratch) throws StartupException, IOException {
        UUID clusterId = UUID.fromString(task.getClusterId());
        if (!task.hasSurvivor()) {
            return OfflineReplica.empty(clusterId, RegistryState.replicated(), RocksDbStore::open, scratch);
        }
        Path survivor = Path.of(task.getSurvivor());
        if (!task.getDryRun() && DataDirectory.isInUse(survivor)) {
            throw new StartupException(
                    "the data directory " + survivor + " is in use by a running node",
                    "Stop that node, then repeat the command.");
        }
        return OfflineReplica.copyOf(survivor, clusterId, RegistryState.replicated(), RocksDbStore::open, scratch);
    }

    private RecoveryReport recover() throws StartupException, IOException {
        StoreView view = replica.view();
        // The HMAC key with which the recovered quorum recognizes certificates that were renewed after the source's
        // data was written. Read it before raising the feature level, because a store below level 4 has not used it.
        ByteString renewalKey = task.hasSurvivor()
                ? LostRenewals.hmacKey(view)
                : task.getRenewals().getKey();
        // Raise the feature level (the cluster-wide version) to the newest, because all new members run this version.
        replica.write(StateMeta.upgradeToNewestLevel(view, RegistryServer.version()));
        RecoverBegin.Builder begin = task.getBegin().toBuilder();
        if (task.hasSurvivor()) {
            requireUsable(view);
            begin.setCounters(StateRows.issuedCounters(view).toBuilder()
                    .setTime(Times.timestamp(StateMeta.lastAppliedTimeMs(view))));
        } else {
            loadBackupParts(Path.of(task.getBackupParts()));
        }
        RecoveryReport.Builder report = RecoveryReport.newBuilder()
                .setReplication(Topology.of(view).record())
                .addAllWarnings(replica.warnings())
                .setLastRevision(StateMeta.revision(view))
                .setAuditEntries(StateMeta.keptRevisions(view).count());
        AuditEntry lastEntry = Journal.get(view, report.getLastRevision());
        if (lastEntry != null) {
            report.setLastChange(lastEntry.getTime());
        }
        reportStep("recovering the leases and shards");
        // The first recovery command names the new members and passes the old quorum's counters.
        apply(RecoverRequest.newBuilder().setBegin(begin.setWallTime(Times.timestamp(clock.millis()))));
        report.setFirstRevision(StateMeta.revision(view));
        // Recover the shards in batches; each step returns the key at which the next one continues.
        ByteString key = ByteString.EMPTY;
        do {
            key = apply(RecoverRequest.newBuilder().setShardsAfter(key)).getNextKey();
        } while (!key.isEmpty());
        reportStep("recovering the credentials");
        // The counters' time is that of the source's last applied entry, or of the backup.
        recoverTrust(renewalKey, Times.unixMs(begin.getCounters().getTime()), report);
        Map<NodeId, Path> directories = new LinkedHashMap<>();
        for (int i = 0; i < begin.getMembersCount(); i++) {
            directories.put(new NodeId(begin.getMembers(i)), Path.of(task.getDirectories(i)));
        }
        reportStep("writing the members' data");
        replica.createMembers(directories, clock.millis());
        return report.setRecords(StateMeta.counts(view).stream()
                        .filter(count -> RecordKinds.names().contains(count.getKind()))
                        .mapToLong(StateRow.RecordCount::getRecords)
                        .sum())
                .setLeaseWaitMs(Math.max(0, LeasePauses.latestEndMs(view) - StateMeta.lastAppliedTimeMs(view)))
                .build();
    }

    /**
     * Restores the trusted CAs, and stores the policy for workload certificates whose renewal records were lost with
     * the old quorum.
     *
     * @param sourceTimeMs the time of the surviving data or the backup, in Unix ms
     */
    private void recoverTrust(ByteString renewalKey, long sourceTimeMs, RecoveryReport.Builder report) {
        StoreView view = replica.view();
        List<AuthorityRecord> authorities = RecoveredAuthorities.compute(view, task);
        replica.write(RecordedAuthorities.replaceWith(authorities));
        RenewalCheck.Builder check = task.getRenewals().toBuilder().clearKey();
        if (check.getAccept() != RenewalCheck.Accept.ACCEPT_UNSPECIFIED) {
            check.setKey(renewalKey);
        }
        // Cap the source's time at the current time, because the source's clock may have been ahead.
        List<WorkloadCertificate> newestCertificates =
                LostRenewals.newestCertificates(view, Math.min(sourceTimeMs, clock.millis()));
        replica.write(LostRenewals.prepareRecoveredStore(view, check.build(), newestCertificates, clock.millis()));
        report.addAllAuthorities(authorities)
                .setHasRenewalKey(!renewalKey.isEmpty())
                .setWorkloads(newestCertificates.stream()
                        .map(WorkloadCertificate::getSpiffeId)
                        .distinct()
                        .count())
                .setTokens(StateMeta.counts(view).stream()
                        .filter(count -> count.getKind().equals(TokenKind.TOKEN.name()))
                        .mapToLong(StateRow.RecordCount::getRecords)
                        .sum());
    }

    private void requireUsable(StoreView view) throws StartupException {
        if (StateMeta.revision(view) == 0) {
            throw new StartupException(task.getSurvivor() + " holds no data", OTHER_SOURCE_HINT);
        }
        if (StateMeta.checkNotRestoring(view).isPresent()) {
            throw new StartupException(
                    "the quorum was lost during a restore, so the records in " + task.getSurvivor() + " are incomplete",
                    "Recover from a backup.");
        }
    }

    private void loadBackupParts(Path parts) throws IOException {
        long totalBytes = Files.size(parts);
        long loadedBytes = 0;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(parts))) {
            for (int firstByte = in.read(); firstByte >= 0; firstByte = in.read()) {
                reportStep("loading the backup, " + 100 * loadedBytes / totalBytes + " %");
                int length = CodedInputStream.readRawVarint32(firstByte, in);
                byte[] bytes = in.readNBytes(length);
                if (bytes.length < length) {
                    throw new EOFException(parts + " is truncated");
                }
                // The history may hold records that earlier releases nested beyond protobuf's usual limit.
                RecoverLoad.Builder part = DeepMessages.merge(ByteString.copyFrom(bytes), RecoverLoad.newBuilder());
                apply(RecoverRequest.newBuilder().setLoad(part));
                loadedBytes += length;
            }
        }
    }

    /** Replaces the file atomically, because the command line reads it at any time. */
    private void reportStep(String step) throws IOException {
        Path next = Files.writeString(scratch.resolve("next-step"), step);
        Files.move(next, scratch.resolve("step"), StandardCopyOption.ATOMIC_MOVE);
    }

    private RecoverResponse apply(RecoverRequest.Builder step) throws IOException {
        step.getOptionsBuilder().setReason(task.getReason()).setRequestId(RequestIds.next("recovery"));
        CommandOutcome outcome = replica.apply(Commands.wrapAsSystem(step.build(), PRINCIPAL), clock.millis());
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
        return RecoverResponse.parseFrom(outcome.getResponse());
    }
}
