package io.meshkit.server.quorum.damage;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.identity.DamagedCopies;
import io.meshkit.server.quorum.members.MemberDirectory;
import io.meshkit.server.quorum.members.MemberRejoin;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles corrupted data during a member's start-up. It marks the data directory as damaged, so that the member sets it
 * aside and rejoins by copying the data from the others, and it reports the damage to those members. If the disk needs
 * repairs too often, it keeps the member down instead.
 */
public final class DamagedMember implements MemberRejoin.Preconditions {

    /** A disk that needs more repairs than this within a day is not used again. */
    static final int REPAIRS_PER_DAY_MAX = 5;

    static final String REJOIN_NOTICE =
            "The member will set its data aside and copy the other members' data as soon as a"
                    + " majority of them is available. Check its disk";

    private static final Logger LOG = LoggerFactory.getLogger(DamagedMember.class);
    private static final long REPORT_INTERVAL_MS = 1_000;

    private final ReplicaConfig config;
    private final DamagedCopies damagedCopies;
    private final MemberDirectory members;
    private final RepairAdvice advice;
    private final MemberCalls calls;

    public DamagedMember(ReplicaConfig config, MemberDirectory members, RepairAdvice advice, MemberCalls calls) {
        this.config = config;
        this.damagedCopies = new DamagedCopies(config.directory());
        this.members = members;
        this.advice = advice;
        this.calls = calls;
    }

    /**
     * Records damage that this process has found, so that the member rejoins without the data.
     *
     * @throws StartupException if this is the only member; then nothing is recorded
     */
    public void record(CorruptionException damage) throws StartupException, IOException {
        if (members.wasOnlyMember()) {
            throw onlyMemberError(
                    String.valueOf(damage.getMessage()), "Check the disk, then " + advice.withoutOtherMembers(damage));
        }
        damagedCopies.recordDamage(String.valueOf(damage.getMessage()));
        LOG.warn(
                "The corrupted data will be set aside in {}, and this node will then copy the data from"
                        + " the other members automatically. Check its disk",
                damagedCopies.location());
    }

    @Override
    public void requireOtherMembers(String dataLossReason) throws StartupException {
        if (members.wasOnlyMember()) {
            throw onlyMemberError(dataLossReason, "To get the data back, " + advice.withoutOtherMembers());
        }
    }

    private StartupException onlyMemberError(String reason, String hint) {
        return new StartupException(
                reason + ", and " + config.self() + " is the only member: no other node has its data", hint);
    }

    /**
     * Also reports the recorded damage, if any, to the other members. If the disk has failed too often, this method
     * blocks and keeps reporting until the node is stopped.
     */
    @Override
    public Optional<String> findObstacle() throws StartupException, IOException {
        Optional<String> finding = damagedCopies.recordedDamage();
        if (finding.isEmpty()) {
            return advice.obstacleToRejoin();
        }
        DamageReport report = new DamageReport(config.self(), config.directory().toString(), finding.get(), calls);
        if (damagedCopies.countWithin(Duration.ofDays(1)) >= REPAIRS_PER_DAY_MAX) {
            damagedCopies.confirmDamage();
            reportUntilStopped(report);
        }
        Optional<String> obstacle = advice.obstacleToRepair();
        report.send(members.otherNodes(), obstacle.orElse(REJOIN_NOTICE));
        return obstacle;
    }

    private void reportUntilStopped(DamageReport report) throws StartupException {
        String nextSteps = "The member has replaced its data " + REPAIRS_PER_DAY_MAX + " times within a day, and stays"
                + " down. If a majority is serving without it, stop it, replace its disk, and start it with an empty"
                + " data directory";
        LOG.error("CORRUPTION: {}. {}", report.finding(), nextSteps);
        try {
            while (true) {
                report.send(members.otherNodes(), nextSteps);
                Thread.sleep(REPORT_INTERVAL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartupException(report.finding(), nextSteps + ".", e);
        }
    }

    /** Exports the time of the last repair as a gauge, because a repair can start and finish between two scrapes. */
    public void register(MetricRegistry metrics) throws IOException {
        List<Instant> repairTimes = damagedCopies.detectionTimes();
        long seconds = repairTimes.isEmpty() ? 0 : repairTimes.getLast().getEpochSecond();
        metrics.gauge("meshkit_disk_last_repair_timestamp_seconds", () -> () -> seconds);
    }
}
