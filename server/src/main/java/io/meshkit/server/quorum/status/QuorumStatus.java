package io.meshkit.server.quorum.status;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Timestamps;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.config.PurgeSteps;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.raft.DiskStatus;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.raft.ReplicaStatus;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.disk.DiskProblems;
import io.meshkit.server.quorum.disk.DiskReports;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.clock.ClockWarnings;
import io.meshkit.server.security.access.AdminAccessExpiry;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CertificateInUse;
import io.meshkit.v1.ChaosStatus;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.RestoreRow;
import io.meshkit.v1.StateRow;
import io.omnirelay.transport.internal.Base64Defect;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Builds the {@code GetQuorumStatus} response, this node's view of the Raft cluster: its role and log positions, the
 * members, its readiness, and warnings about disks, clocks and access. It also provides the liveness checks.
 * Thread-safe.
 */
public final class QuorumStatus {
    private final Replica replica;
    private final Readiness readiness;
    private final String clusterId;
    private final Supplier<List<QuorumMember>> members;
    private final String version;
    private final DiskGate disk;
    private final DiskProblems diskProblems;
    private final Supplier<Optional<String>> memberProblem;
    private final AdminAccessExpiry adminAccessExpiry;
    private final Liveness liveness = new Liveness();
    private final LeaderHistory leaderHistory = new LeaderHistory();
    private final Supplier<List<CertificateInUse>> certificates;
    private final Supplier<Optional<ChaosStatus>> chaos;
    private final CheckedClock clock;
    private final long startedNanos = System.nanoTime();

    /**
     * @param members supplies the current members
     * @param memberProblem supplies a description of this member's problem, if any
     * @param adminAccessExpiry warns before the last admin credential expires
     * @param certificates supplies the certificates of this node's ports
     */
    public QuorumStatus(
            Replica replica,
            Readiness readiness,
            String clusterId,
            Supplier<List<QuorumMember>> members,
            String version,
            DiskGate disk,
            DiskProblems diskProblems,
            Supplier<Optional<String>> memberProblem,
            AdminAccessExpiry adminAccessExpiry,
            Supplier<List<CertificateInUse>> certificates,
            Supplier<Optional<ChaosStatus>> chaos,
            CheckedClock clock) {
        this.replica = replica;
        this.readiness = readiness;
        this.clusterId = clusterId;
        this.members = members;
        this.version = version;
        this.disk = disk;
        this.diskProblems = diskProblems;
        this.memberProblem = memberProblem;
        this.adminAccessExpiry = adminAccessExpiry;
        this.certificates = certificates;
        this.chaos = chaos;
        this.clock = clock;
        leaderHistory.watch(replica, clock);
    }

    /** Returns false if this node is a stuck leader, which only a restart can fix. */
    public boolean isAlive() {
        return liveness.isAlive(replica.status(), System.nanoTime());
    }

    /**
     * The check behind the watchdog of a service manager such as systemd. It fails if this node is a leader that
     * applies no entries (see {@link #isAlive}), or if its disk is stalled.
     *
     * @throws IllegalStateException if the check fails
     */
    public void requireProgress() {
        DiskStatus disks = replica.diskStatus();
        if (disks.isStalled()) {
            throw new IllegalStateException(DiskReports.describe(replica.self(), disks.ownReport()));
        }
        if (!isAlive()) {
            throw new IllegalStateException("this node is the leader, but has stopped applying log entries");
        }
    }

    /**
     * Builds the status. Its readiness check uses a read barrier, which without a majority takes up to a second, or
     * half of the caller's remaining time.
     */
    public GetQuorumStatusResponse get(Deadline deadline) {
        boolean ready = readiness.isReady(deadline);
        long uptimeNanos = System.nanoTime() - startedNanos;
        GetQuorumStatusResponse.Builder response = GetQuorumStatusResponse.newBuilder();
        chaos.get().ifPresent(response::setChaos);
        try {
            addState(response);
        } catch (CorruptionException e) {
            // The store is unreadable, so the fields that come from it are left out. The response's disk problems say
            // why.
            ready = false;
            response.setRole(replica.isLeader() ? "leader" : "follower").setTerm(replica.currentTerm());
        }
        return response.setClusterId(clusterId)
                .setNode(replica.self().value())
                .setLeader(replica.leader().map(NodeId::value).orElse(""))
                .addAllMembers(members.get())
                .setReady(ready)
                .setVersion(version)
                .setJavaVersion(Runtime.version().toString())
                .setBase64Intrinsic(Base64Defect.thisJvmUsesIntrinsic())
                .setUptime(Duration.newBuilder()
                        .setSeconds(uptimeNanos / 1_000_000_000)
                        .setNanos((int) (uptimeNanos % 1_000_000_000)))
                .setTime(Timestamps.fromMillis(clock.systemMillis()))
                .setDiskFreeBytes(disk.freeBytes())
                .setDiskLow(disk.isLow())
                .addAllDiskProblems(diskProblems.current())
                .addAllMembersWithoutData(
                        replica.membersWithoutData().stream().map(NodeId::value).toList())
                .setTrouble(memberProblem.get().orElse(""))
                .setFeatureLevelMax(FeatureLevel.NEWEST)
                .addAllCertificates(certificates.get())
                .addAllLeaders(leaderHistory.entries())
                .build();
    }

    /** Adds the fields that come from the store. */
    private void addState(GetQuorumStatusResponse.Builder response) {
        ReplicaStatus status = replica.status();
        try (StoreSnapshot snapshot = replica.snapshot()) {
            response.setPurging(
                            PurgeSteps.isRunning(snapshot) || PurgeSteps.finished(snapshot) > replica.purgesCompleted())
                    .setRole(status.role())
                    .setTerm(status.term())
                    .setLogEndIndex(status.logEndIndex())
                    .setCommittedIndex(status.committedIndex())
                    .setAppliedIndex(status.appliedIndex())
                    .setSnapshotIndex(status.snapshotIndex())
                    .setRevision(StateMeta.revision(snapshot))
                    .setLowWatermarkRevision(StateMeta.lowWatermark(snapshot))
                    .setStateHash(HexFormat.of().formatHex(StateMeta.chainHash(snapshot)))
                    .addAllClockWarnings(clockWarnings(snapshot))
                    .setRestoreInProgress(StateMeta.checkNotRestoring(snapshot).isPresent())
                    .setFeatureLevel(StateMeta.featureLevel(snapshot))
                    .addAllWarnings(restoreWarning(snapshot).or(() -> adminAccessExpiry.warning(snapshot)).stream()
                            .toList());
        }
    }

    /** Warns if the system clock is off, or if the log's latest timestamp is ahead of this node's time. */
    private List<String> clockWarnings(StoreView view) {
        return Stream.concat(
                        ClockWarnings.systemClockWarning(replica.self().value(), clock.offsetMs()).stream(),
                        ClockWarnings.logTimeWarning(StateMeta.lastAppliedTimeMs(view) - clock.millis()).stream())
                .toList();
    }

    private static Optional<String> restoreWarning(StoreView view) {
        StateRow state = StateMeta.row(view);
        if (!state.hasRestore()) {
            return Optional.empty();
        }
        RestoreRow restore = state.getRestore();
        String command = restore.getCommand().isEmpty()
                ? "omnirelay mesh backup restore FILE|DIR --replace"
                : restore.getCommand();
        return Optional.of(
                "a restore is in progress (" + restore.getRecords() + " records so far), and the registry refuses"
                        + " all other calls. If it was interrupted, finish it: " + command);
    }
}
