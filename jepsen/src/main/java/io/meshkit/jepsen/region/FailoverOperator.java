package io.meshkit.jepsen.region;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RejoinRegionRequest;
import io.meshkit.v1.Replication;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Acts as the human operator in the multi-region fault test, in which a follower region replicates a primary region. It
 * performs planned and forced failovers through the public RPCs, records them in the test history, and tracks which
 * region is the primary. Not thread-safe.
 */
public final class FailoverOperator {
    private final RegionRecorder recorder;
    private TestRegion primary;
    private TestRegion follower;

    public FailoverOperator(RegionPair regions, HistoryWriter history) throws IOException, InterruptedException {
        this.recorder = new RegionRecorder(history);
        this.primary = regions.all().getFirst();
        this.follower = regions.all().getLast();
        awaitFollowerCaughtUp();
        recorder.recordPromotion(primary, primary.state().getReplication());
    }

    TestRegion primary() {
        return primary;
    }

    TestRegion follower() {
        return follower;
    }

    private PromoteRegionRequest.Builder newPromoteRequest() {
        // A workload may issue tokens in one region.
        return PromoteRegionRequest.newBuilder()
                .setAllowLockout(true)
                .setRegion(follower.name())
                .setOptions(MutationOptions.newBuilder()
                        .setRequestId(RequestIds.next())
                        .setReason("jepsen")
                        .setChangeTicket("JEPSEN-1"));
    }

    /** Waits until a planned failover would pass its checks. */
    void awaitFailoverReady() throws IOException, InterruptedException {
        PromoteRegionRequest.Builder dryRun = newPromoteRequest();
        dryRun.getOptionsBuilder().setDryRun(true);
        RegionPoller.pollUntil(
                "the checks of a promotion",
                () -> primary.admin().replication().promote(dryRun.build()).getChecksList(),
                checks -> checks.stream().allMatch(PreflightCheck::getPassed));
    }

    /** Retries the request until its outcome is known. Returns empty if a preflight check rejected it. */
    private Optional<Replication> send(TestRegion region, PromoteRegionRequest request, String scenario)
            throws IOException, InterruptedException {
        recorder.recordPromotionRequest(follower, scenario);
        return RegionPoller.retry("the outcome of a promotion", () -> {
            try {
                return Optional.of(region.admin().replication().promote(request).getReplication());
            } catch (RegistryException e) {
                // An error that names a primary is a redirect rather than a failed check, and is retried.
                if (e.code() == ErrorCode.PRECONDITION_FAILED && !e.detail().hasPrimary()) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    /**
     * Starts a planned failover, which may pause writes for up to {@code pauseMax}. Returns false if a preflight check
     * rejected it.
     */
    boolean beginPlannedFailover(String scenario, Duration pauseMax) throws IOException, InterruptedException {
        return send(
                        primary,
                        newPromoteRequest()
                                .setPauseMax(Durations.fromMillis(pauseMax.toMillis()))
                                .build(),
                        scenario)
                .isPresent();
    }

    /** Waits until the current failover is done or aborted. */
    Failover awaitFailoverEnd() throws IOException, InterruptedException {
        Replication replication = RegionPoller.pollUntil(
                        "the end of the failover",
                        primary::state,
                        state -> state.getReplication().getFailover().hasEndedAt())
                .getReplication();
        if (replication.getFailover().getStep() == FailoverStep.FAILOVER_STEP_DONE) {
            swapRoles(replication);
        }
        return replication.getFailover();
    }

    /** Promotes the follower by force. Returns false if a preflight check rejected that. */
    boolean forceFailover(String scenario) throws IOException, InterruptedException {
        Optional<Replication> replication =
                send(follower, newPromoteRequest().setForce(true).build(), scenario);
        replication.ifPresent(this::swapRoles);
        return replication.isPresent();
    }

    private void swapRoles(Replication replication) {
        TestRegion formerPrimary = primary;
        primary = follower;
        follower = formerPrimary;
        recorder.recordPromotion(primary, replication);
    }

    /**
     * Makes the former primary a follower after a forced failover. It first waits until that region has learned that it
     * was replaced (it is then "invalidated"). Records its unreplicated changes in the history, and returns the number
     * of lost records.
     */
    long rejoin() throws IOException, InterruptedException {
        RegionPoller.pollUntil(
                follower.name() + " to be invalidated",
                follower::state,
                // The region has learned of the forced failover.
                state -> state.getRole() == RegionRole.REGION_ROLE_INVALIDATED);
        long lostRecords = recorder.recordLostChanges(follower);
        RejoinRegionRequest request = RejoinRegionRequest.newBuilder()
                .setOptions(newPromoteRequest().getOptions())
                .setLostRecords(lostRecords)
                .build();
        RegionPoller.retry(
                follower.name() + " to rejoin",
                () -> follower.admin().replication().rejoin(request));
        return lostRecords;
    }

    /** Waits until the follower has reached the primary's current position. */
    void awaitFollowerCaughtUp() throws IOException, InterruptedException {
        long sequence = RegionPoller.retry("the primary's position", primary::state)
                .getPosition()
                .getSequence();
        RegionPoller.pollUntil(
                follower.name() + " to reach sequence " + sequence,
                follower::state,
                state -> state.getRole() == RegionRole.REGION_ROLE_FOLLOWER
                        && state.getPosition().getSequence() >= sequence);
    }

    /** Saves the follower's current data in the history, so that the checker can compare it with the primary's. */
    public void sampleFollower() throws IOException, InterruptedException {
        // The flag says whether these are the final data, after writes have stopped.
        recorder.recordDocuments(follower, false);
    }

    /** Saves the final data and audit logs of both regions in the history. */
    public void finish() throws IOException, InterruptedException {
        awaitFollowerCaughtUp();
        for (TestRegion region : List.of(primary, follower)) {
            recorder.recordDocuments(region, true);
            recorder.recordAuditLog(region);
        }
    }
}
