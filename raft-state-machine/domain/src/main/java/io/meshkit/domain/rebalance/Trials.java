package io.meshkit.domain.rebalance;

import com.google.protobuf.Timestamp;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.domain.shards.Waiting;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ShardFailure;
import io.meshkit.v1.WorkerFailure;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides how far each worker of a namespace is trusted. A worker is <em>proven</em> once it has served a shard for a
 * while. Until then it is <em>on trial</em>, and gets only one of the shards that others are serving. After a failure it
 * first <em>backs off</em>, and gets none. Not thread-safe.
 *
 * <p>A failed start counts against its worker. A process that crashes comes back as a new worker, often under another
 * id, so repeated early crashes count against all workers that registered around them.
 */
final class Trials {
    private final OwnerEligibility owners;
    private final Waiting waiting;
    private final TreeMap<String, Usage> usage = new TreeMap<>();
    private final TreeMap<String, State> states = new TreeMap<>();

    /** The recent early crashes that no later worker has outlived, oldest first. */
    private final List<ShardFailure> crashes;

    private final long trialMs;
    private final boolean hasDistrusted;
    private long lastProofMs;
    private long lastBackoffEndMs;

    /** How far a worker is trusted. It is computed once from the stored records. */
    private sealed interface State {}

    /** The worker needs no trial, because there is no proven worker that could keep the shards instead. */
    private record Exempt() implements State {}

    /** The worker has passed its trial. */
    private record Proven() implements State {}

    /** The worker has passed its trial, but others have just crashed, and its lease does not yet show that it is alive. */
    private record Unconfirmed() implements State {}

    /** A state in which the worker gets at most one of the shards that others are serving. */
    private sealed interface Unproven extends State {
        Cause cause();
    }

    private record OnTrial(Cause cause) implements Unproven {}

    /** @param untilMs when the trial begins, Unix ms */
    private record BackingOff(Cause cause, long untilMs) implements Unproven {}

    /** Why a worker must pass a trial. */
    private enum Cause {
        /** It has not served a shard for long enough. */
        NEW,
        /** It is new, and may run the same version as a worker that has just crashed. */
        NEW_AFTER_CRASH,
        /** It may be a restart of the workers that crashed. All such workers share one back-off and one trial. */
        RESTARTED,
        /** It has failed to start a shard. */
        FAILED
    }

    /** What a worker does with the namespace's active shards. */
    private static final class Usage {
        int starting;
        int failed;
        boolean isLoading;
        boolean hasClaimed;
        int served;
        long servingSinceMs = Long.MAX_VALUE;
        long leaseTtlMs;
    }

    /** @param workers those that may receive shards */
    Trials(OwnerEligibility owners, List<NodeInfo> workers, List<ShardLoad> shards, Waiting waiting) {
        this.owners = owners;
        this.waiting = waiting;
        shards.forEach(this::count);
        workers.forEach(worker -> usage(worker.id()).leaseTtlMs = worker.leaseTtlMs());
        this.crashes = earlyCrashes(shards)
                .filter(crash -> workers.stream().noneMatch(worker -> hasOutlived(worker, crash)))
                .toList();
        // One crash may be chance, and must not slow a rollout down.
        this.trialMs = crashes.size() < 2
                ? FailureBackoff.MIN_MS
                : crashes.stream().mapToLong(Trials::outlivedMs).max().orElseThrow();
        boolean hasProven = workers.stream().anyMatch(this::isProven);
        workers.forEach(worker -> states.put(worker.id(), judge(worker, hasProven)));
        this.hasDistrusted = states.keySet().stream().anyMatch(this::isDistrusted);
    }

    private void count(ShardLoad shard) {
        if (shard.hasFailedOnOwner()) {
            usage(shard.owner()).failed++;
        } else if (shard.isPending()) {
            usage(shard.owner()).starting++;
            usage(shard.owner()).isLoading |= shard.ownerIsPreparing();
        }
        usage(shard.holder()).hasClaimed = true;
        if (shard.isServed()) {
            Usage ofHolder = usage(shard.holder());
            ofHolder.served++;
            ofHolder.servingSinceMs = Math.min(ofHolder.servingSinceMs, shard.servingSinceMs());
        }
    }

    private Usage usage(String nodeId) {
        return usage.computeIfAbsent(nodeId, _ -> new Usage());
    }

    /** Returns, for each worker that has recently crashed early, the failure of the shard that it had held for longest. */
    private Stream<ShardFailure> earlyCrashes(List<ShardLoad> shards) {
        TreeMap<Long, ShardFailure> byLease = new TreeMap<>();
        for (ShardLoad shard : shards) {
            if (shard.failure().getKind() == ShardFailure.Kind.CRASH
                    && !waiting.isOver(shard.failedAtMs(), 3 * FailureBackoff.MAX_MS)) {
                byLease.merge(
                        shard.failure().getLeaseId(),
                        shard.failure(),
                        BinaryOperator.maxBy(Comparator.comparingLong(Trials::outlivedMs)));
            }
        }
        return byLease.values().stream()
                .filter(ShardFailures::isEarlyCrash)
                .sorted(Comparator.comparingLong(crash -> Times.unixMs(crash.getFailedAt())));
    }

    private static long outlivedMs(ShardFailure crash) {
        return Times.ms(crash.getSurvived()) + FailureBackoff.MIN_MS;
    }

    /** A crash is noticed one TTL late, so the restart of the process may have registered before that. */
    private boolean hasOutlived(NodeInfo worker, ShardFailure crash) {
        return worker.registeredAtMs() > Times.unixMs(crash.getFailedAt()) - worker.leaseTtlMs()
                && hasSurvived(worker.id(), outlivedMs(crash));
    }

    /** A worker that has died since gets no further shards, because it does not claim them. */
    private boolean isProven(NodeInfo worker) {
        long sinceMs = usage(worker.id()).servingSinceMs;
        return !isFailing(worker.id()) && sinceMs != Long.MAX_VALUE && waiting.isOver(sinceMs, trialMs);
    }

    private State judge(NodeInfo worker, boolean hasProven) {
        String id = worker.id();
        WorkerFailure failure = owners.eligibility(id).failure();
        if (failure != null) {
            return backOff(Cause.FAILED, failure.getLastAt(), FailureBackoff.ofWorker(failure));
        }
        if (!hasProven) {
            return new Exempt();
        }
        if (isProven(worker)) {
            lastProofMs = Math.max(lastProofMs, usage(id).served == 1 ? usage(id).servingSinceMs + trialMs : 0);
            return crashes.isEmpty() || hasSurvived(id, trialMs) ? new Proven() : new Unconfirmed();
        }
        if (crashes.isEmpty()) {
            return new OnTrial(Cause.NEW);
        }
        Timestamp lastAt = crashes.getLast().getFailedAt();
        return crashes.size() > 1 && worker.registeredAtMs() < Times.unixMs(lastAt) + worker.leaseTtlMs()
                ? backOff(
                        Cause.RESTARTED,
                        lastAt,
                        FailureBackoff.since(crashes.getFirst().getFailedAt(), lastAt))
                : new OnTrial(Cause.NEW_AFTER_CRASH);
    }

    private Unproven backOff(Cause cause, Timestamp lastAt, long waitMs) {
        long lastMs = Times.unixMs(lastAt);
        if (!waiting.isOver(lastMs, waitMs)) {
            return new BackingOff(cause, lastMs + waitMs);
        }
        lastBackoffEndMs = Math.max(lastBackoffEndMs, Math.min(lastMs + waitMs, waiting.nowMs()));
        return new OnTrial(cause);
    }

    /** Owners that are not eligible workers have no trials. */
    private State state(String nodeId) {
        return states.getOrDefault(nodeId, new Exempt());
    }

    private Stream<String> workersThat(Predicate<String> condition) {
        return states.keySet().stream().filter(condition);
    }

    /** Returns true if the worker has survived one of its shards for this long. Only its lease shows that, one TTL later. */
    boolean hasSurvived(String nodeId, long durationMs) {
        Usage ofNode = usage(nodeId);
        return ofNode.servingSinceMs != Long.MAX_VALUE
                && waiting.isOver(ofNode.servingSinceMs, durationMs + ofNode.leaseTtlMs);
    }

    /**
     * Returns true if the worker may take over a shard that another one serves. One on trial may do so only once, so the
     * shard then counts as starting there.
     */
    boolean admit(String nodeId) {
        return switch (state(nodeId)) {
            case Exempt _, Proven _, Unconfirmed _ -> true;
            case OnTrial _ -> startTrial(nodeId);
            case BackingOff _ -> false;
        };
    }

    private boolean startTrial(String nodeId) {
        boolean isTaken = isRestarted(nodeId)
                ? workersThat(this::isRestarted).anyMatch(this::hasTrialShard)
                : hasTrialShard(nodeId);
        if (!isTaken) {
            usage(nodeId).starting++;
        }
        return !isTaken;
    }

    private boolean isRestarted(String nodeId) {
        return state(nodeId) instanceof Unproven unproven && unproven.cause() == Cause.RESTARTED;
    }

    private boolean hasTrialShard(String nodeId) {
        return usage(nodeId).starting > 0 || (usage(nodeId).served > 0 && !isFailing(nodeId));
    }

    /** Returns true if a handover can wait for the worker's trial. The former holder does not stay long when it shuts down. */
    boolean endsSoon(String nodeId) {
        return trialMs == FailureBackoff.MIN_MS && !isFailing(nodeId) && !usage(nodeId).isLoading;
    }

    /** Returns how many workers on trial have claimed a shard, and have not failed. */
    long countInProgress() {
        return workersThat(this::isOnTrial)
                .filter(id -> usage(id).hasClaimed && !isFailing(id))
                .count();
    }

    /** Also returns true while the worker backs off before its trial. */
    boolean isOnTrial(String nodeId) {
        return state(nodeId) instanceof Unproven;
    }

    boolean isBackingOff(String nodeId) {
        return state(nodeId) instanceof BackingOff;
    }

    /** Returns true if the worker has failed, or may run the same version as one that has just crashed. */
    boolean isDistrusted(String nodeId) {
        return switch (state(nodeId)) {
            case Exempt _, Proven _ -> false;
            case Unconfirmed _ -> true;
            case Unproven unproven -> unproven.cause() != Cause.NEW;
        };
    }

    boolean hasDistrusted() {
        return hasDistrusted;
    }

    /** Returns true if the worker has failed to start a shard, and has not started one since. */
    boolean isFailing(String nodeId) {
        return owners.eligibility(nodeId).failure() != null;
    }

    long lastFailureMs(String nodeId) {
        return Times.unixMs(
                Objects.requireNonNull(owners.eligibility(nodeId).failure()).getLastAt());
    }

    /** Returns true if the worker serves a shard, or owns one that has not failed there. */
    boolean hasShardsThatWork(String nodeId) {
        return usage(nodeId).served + usage(nodeId).starting > 0;
    }

    /** Returns true if so few shards fail on the worker that they may do so for reasons of their own. */
    boolean isInconclusive(String nodeId) {
        return usage(nodeId).starting == 0 && usage(nodeId).failed <= ShardFailures.COINCIDENCES_MAX;
    }

    /** Returns when a worker last passed its trial, Unix ms; 0 if none has. */
    long lastProofMs() {
        return lastProofMs;
    }

    /** Returns when a back-off last ended, Unix ms; 0 if none has. */
    long lastBackoffEndMs() {
        return lastBackoffEndMs;
    }

    /** Explains why the workers that registered around the crashes wait, or returns an empty text if they do not. */
    String describeCrashBackoff() {
        List<String> waitingIds =
                workersThat(id -> isRestarted(id) && isBackingOff(id)).toList();
        if (waitingIds.isEmpty() || !(state(waitingIds.getFirst()) instanceof BackingOff backoff)) {
            return "";
        }
        return describe(waitingIds) + " waiting until "
                + Instant.ofEpochSecond(Math.ceilDiv(backoff.untilMs(), 1_000))
                + ", because " + crashes.size() + " workers have crashed soon after taking a shard, the last one being "
                + crashes.getLast().getNodeId();
    }

    /** Explains the trials that are in progress, or returns an empty text. */
    String describeTrials() {
        List<String> ids =
                workersThat(this::isOnTrial).filter(this::hasTrialShard).toList();
        return ids.isEmpty()
                ? ""
                : describe(ids) + " on trial, and must serve a shard for "
                        + Quantities.formatMs(Math.ceilDiv(trialMs, 1_000) * 1_000) + " to get more";
    }

    static String describe(List<String> nodeIds) {
        return switch (nodeIds.size()) {
            case 1 -> "worker " + nodeIds.getFirst() + " is";
            case 2 -> "workers " + String.join(" and ", nodeIds) + " are";
            default -> "worker " + nodeIds.getFirst() + " and " + (nodeIds.size() - 1) + " others are";
        };
    }

    /** Returns true if the shard's last holder is among the recent early crashes. */
    boolean hasJustCrashedEarly(ShardLoad shard) {
        return crashes.stream()
                .anyMatch(crash -> crash.getLeaseId() == shard.failure().getLeaseId());
    }
}
