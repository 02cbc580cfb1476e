package io.meshkit.domain.rebalance;

import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.ShardWorkState;
import io.meshkit.v1.WorkerFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** Adds to a namespace's status which of its active shards no worker serves, and why. */
final class UnservedShards {
    private static final int NAMES_MAX = 10;

    /** Why a shard is not served. The causes that an operator should read first come last. */
    private enum Cause {
        /** The status already explains that its owner must give it up, or that nothing assigns one. */
        OWNER_UNFIT,
        STARTING,
        RELEASING,
        OWNER_RESTARTING,
        SUSPECT,
        NO_OWNER,
        NOT_CLAIMED,
        START_FAILED,
        RELEASE_FAILED,
        QUARANTINED
    }

    private final NamespaceSnapshot snapshot;
    private final RebalanceStatus.Builder status;
    private final boolean isMoving;

    private UnservedShards(NamespaceSnapshot snapshot, RebalanceStatus.Builder status, boolean isMoving) {
        this.snapshot = snapshot;
        this.status = status;
        this.isMoving = isMoving;
    }

    /** @param isMoving true if shards are being handed over, which leaves each of them unserved for a moment */
    static void report(NamespaceSnapshot snapshot, RebalanceStatus.Builder status, boolean isMoving, boolean isUneven) {
        if (snapshot.owners().ownersAreWorkers()) {
            new UnservedShards(snapshot, status, isMoving).report(isUneven);
        }
    }

    private void report(boolean isUneven) {
        reportWaitingWorkers(isUneven);
        reportFailingWorkers();
        TreeMap<Cause, List<ShardLoad>> byCause = new TreeMap<>();
        for (ShardLoad shard : snapshot.shards()) {
            if (shard.isActive()
                    && (!shard.isServed() || shard.holderState() == ShardWorkState.SHARD_WORK_STATE_RELEASING)) {
                byCause.computeIfAbsent(cause(shard), _ -> new ArrayList<>()).add(shard);
                status.setUnservedShards(status.getUnservedShards() + 1);
            }
        }
        byCause.forEach(this::report);
    }

    private Cause cause(ShardLoad shard) {
        if (shard.isServed()) {
            return Cause.RELEASING;
        }
        if (shard.holderState() == ShardWorkState.SHARD_WORK_STATE_FAILED && shard.hasBeenStarted()) {
            return Cause.RELEASE_FAILED;
        }
        if (shard.owner().isEmpty()) {
            if (Times.ms(shard.failure().getQuarantine()) > 0) {
                return Cause.QUARANTINED;
            }
            if (snapshot.policy().isManual()) {
                return Cause.OWNER_UNFIT;
            }
            return ShardFailures.suspicion(shard.failure()) > 0 ? Cause.SUSPECT : Cause.NO_OWNER;
        }
        if (ShardFailures.isFailedStart(shard.failure())) {
            return Cause.START_FAILED;
        }
        if (!shard.holder().isEmpty()) {
            return Cause.STARTING;
        }
        if (snapshot.needsOwner(shard)) {
            return Cause.OWNER_UNFIT;
        }
        return snapshot.owners().eligibility(shard.owner()).awaitedUntilMs() != 0
                ? Cause.OWNER_RESTARTING
                : Cause.NOT_CLAIMED;
    }

    private void report(Cause cause, List<ShardLoad> shards) {
        ShardLoad first = shards.getFirst();
        String count = shards.size() == 1 ? "1 shard is" : shards.size() + " shards are";
        switch (cause) {
            case OWNER_UNFIT -> {}
            case STARTING -> waitFor(RebalanceState.REBALANCE_STATE_EXECUTING, count + " starting");
            case RELEASING -> waitFor(RebalanceState.REBALANCE_STATE_DRAINING, count + " being released");
            case RELEASE_FAILED ->
                fail(count + " failing to be released; " + first.id() + " on worker " + first.holder() + ": "
                        + first.failure().getReason());
            case OWNER_RESTARTING ->
                waitFor(
                        RebalanceState.REBALANCE_STATE_INVESTIGATING,
                        count + " waiting for worker " + first.owner() + " to restart");
            case SUSPECT ->
                waitFor(
                        RebalanceState.REBALANCE_STATE_INVESTIGATING,
                        count + " waiting for a trial, to find the one that crashes its workers");
            case NO_OWNER -> {
                if (status.getState() != RebalanceState.REBALANCE_STATE_FAILED) {
                    fail(count + " without an owner; if this lasts, check the workers' capacity and the spread groups");
                }
            }
            case NOT_CLAIMED -> {
                String detail = count + " unserved; if this lasts, check the log of worker " + first.owner();
                if (isMoving) {
                    prepend(detail);
                } else {
                    fail(detail);
                }
            }
            case START_FAILED ->
                fail(count + " failing to start; " + first.id() + " on worker "
                        + first.failure().getNodeId() + ": " + first.failure().getReason());
            case QUARANTINED -> {
                shards.stream().limit(NAMES_MAX).map(ShardLoad::id).forEach(status::addQuarantinedShardIds);
                fail(count + " quarantined: " + first.failure().getCount() + " workers in a row crashed after taking "
                        + first.id() + ", the last one being " + first.failure().getNodeId()
                        + "; when the cause is fixed, run: omnirelay mesh shards release " + snapshot.namespace() + " "
                        + first.id());
            }
        }
    }

    private void reportWaitingWorkers(boolean isUneven) {
        String crashes = snapshot.trials().describeCrashBackoff();
        if (!crashes.isEmpty()) {
            waitFor(RebalanceState.REBALANCE_STATE_INVESTIGATING, crashes);
        }
        // A trial is no news while nothing waits for it.
        String trials = snapshot.trials().describeTrials();
        if (!trials.isEmpty() && (isUneven || status.getState() == RebalanceState.REBALANCE_STATE_DRAINING)) {
            waitFor(RebalanceState.REBALANCE_STATE_INVESTIGATING, trials);
        }
    }

    private void reportFailingWorkers() {
        List<String> failing = snapshot.ranking().failingNodes();
        failing.stream().limit(NAMES_MAX).forEach(status::addFailingNodeIds);
        if (failing.isEmpty()) {
            return;
        }
        String first = failing.getFirst();
        String subject = Trials.describe(failing) + " failing";
        // The cause is shown once: with the shards that are failing, or else here.
        WorkerFailure failure =
                Objects.requireNonNull(snapshot.owners().eligibility(first).failure());
        prepend(
                snapshot.shards().stream()
                                .anyMatch(shard -> !shard.isServed() && ShardFailures.isFailedStart(shard.failure()))
                        ? subject
                        : subject + "; " + failure.getShardId() + " on worker " + first + ": " + failure.getReason());
    }

    /** Reports a wait that needs no operator, without hiding a state that says more. */
    private void waitFor(RebalanceState state, String detail) {
        if (status.getState() == RebalanceState.REBALANCE_STATE_STEADY
                || status.getState() == RebalanceState.REBALANCE_STATE_COMPLETED) {
            status.setState(state);
        }
        prepend(detail);
    }

    private void fail(String detail) {
        status.setState(RebalanceState.REBALANCE_STATE_FAILED);
        prepend(detail);
    }

    private void prepend(String detail) {
        status.setDetail(status.getDetail().isEmpty() ? detail : detail + "; " + status.getDetail());
    }
}
