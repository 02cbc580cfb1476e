package io.meshkit.jepsen.checker.suite;

import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.linearizability.RegisterChecker;
import io.meshkit.jepsen.checker.regions.FailoverEpochChecker;
import io.meshkit.jepsen.checker.regions.LossReportChecker;
import io.meshkit.jepsen.checker.regions.NoLossChecker;
import io.meshkit.jepsen.checker.regions.ReplicationPrefixChecker;
import io.meshkit.jepsen.checker.regions.WritesResumeChecker;
import io.meshkit.jepsen.checker.registry.AuditLogChecker;
import io.meshkit.jepsen.checker.registry.AvailabilityChecker;
import io.meshkit.jepsen.checker.registry.ClusterFailoverChecker;
import io.meshkit.jepsen.checker.registry.DiskToleranceChecker;
import io.meshkit.jepsen.checker.registry.ExactlyOnceChecker;
import io.meshkit.jepsen.checker.registry.FencingChecker;
import io.meshkit.jepsen.checker.registry.LeaseChecker;
import io.meshkit.jepsen.checker.registry.MutualExclusionChecker;
import io.meshkit.jepsen.checker.registry.RevisionOrderChecker;
import io.meshkit.jepsen.checker.registry.RevocationChecker;
import io.meshkit.jepsen.checker.registry.StateHashChecker;
import io.meshkit.jepsen.checker.registry.WatchChecker;
import io.meshkit.jepsen.checker.shards.ExclusiveOwnershipChecker;
import io.meshkit.jepsen.checker.shards.FormerOwnerChecker;
import io.meshkit.jepsen.checker.shards.OwnershipRecoveryChecker;
import io.meshkit.jepsen.checker.shards.RebalancePlanChecker;
import io.meshkit.jepsen.checker.transactions.ListAppendChecker;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;

/**
 * Maps each workload of the Jepsen-style fault tests to the checkers that verify its recorded history, and runs them.
 * General checkers, such as the one for revision order, also run whenever the history has events for them. Thread-safe.
 *
 * <p>Among the workload names, "idem" tests idempotent retries, "mirror" replication between regions, and "own" shard
 * ownership.
 */
public final class Checkers {
    private static final SequencedMap<String, List<Checker>> BY_WORKLOAD = byWorkload();

    /** Checkers of guarantees that hold for every workload. */
    private static final List<Checker> GENERAL = List.of(
            new RevisionOrderChecker(),
            new ExactlyOnceChecker(),
            new AuditLogChecker(),
            new StateHashChecker(),
            new WatchChecker(),
            new DiskToleranceChecker());

    private Checkers() {}

    /** Returns the names of the workloads, sorted. */
    public static SequencedSet<String> workloads() {
        return Collections.unmodifiableSequencedSet(BY_WORKLOAD.sequencedKeySet());
    }

    /**
     * Returns the checkers that are specific to a workload.
     *
     * @throws IllegalArgumentException if the workload is unknown
     */
    public static List<Checker> forWorkload(String workload) {
        List<Checker> checkers = BY_WORKLOAD.get(workload);
        if (checkers == null) {
            throw new IllegalArgumentException(
                    "unknown workload " + workload + "; expected one of " + String.join(", ", workloads()));
        }
        return checkers;
    }

    /**
     * Checks each workload's operations with its own checkers, and the whole history with the general ones.
     *
     * @param workloads at least one; if there is only one, operations that name no workload belong to it
     */
    public static List<Judgement> check(List<String> workloads, History history) {
        if (workloads.size() == 1) {
            return check(workloads.get(0), history.forWorkload(workloads.get(0)));
        }
        List<Judgement> judgements = new ArrayList<>();
        for (String workload : workloads) {
            History workloadHistory = history.forWorkload(workload);
            for (Checker checker : forWorkload(workload)) {
                judgements.add(checker.check(workloadHistory).forWorkload(workload));
            }
        }
        for (Checker checker : GENERAL) {
            if (checker.appliesTo(history)) {
                judgements.add(checker.check(history));
            }
        }
        return List.copyOf(judgements);
    }

    /** Checks the history of a single workload with its own checkers and the general ones that apply. */
    public static List<Judgement> check(String workload, History history) {
        List<Judgement> judgements = new ArrayList<>();
        for (Checker checker : forWorkload(workload)) {
            judgements.add(checker.check(history));
        }
        for (Checker checker : GENERAL) {
            boolean alreadyRun = judgements.stream()
                    .anyMatch(judgement -> judgement.checker().equals(checker.name()));
            if (!alreadyRun && checker.appliesTo(history)) {
                judgements.add(checker.check(history));
            }
        }
        return List.copyOf(judgements);
    }

    private static SequencedMap<String, List<Checker>> byWorkload() {
        TreeMap<String, List<Checker>> checkers = new TreeMap<>();
        checkers.put("append", List.of(new ListAppendChecker()));
        checkers.put("audit", List.of(new AuditLogChecker()));
        checkers.put("certificate", List.of(new RevocationChecker()));
        checkers.put("client", List.of(new AvailabilityChecker(), new RegisterChecker()));
        checkers.put("idem", List.of(new ExactlyOnceChecker()));
        checkers.put("lease", List.of(new LeaseChecker()));
        checkers.put("lock", List.of(FencingChecker.ofLocks(), new MutualExclusionChecker()));
        checkers.put(
                "mirror",
                List.of(
                        new ReplicationPrefixChecker(),
                        new FailoverEpochChecker(),
                        new NoLossChecker(),
                        new LossReportChecker(),
                        new WritesResumeChecker()));
        checkers.put(
                "own",
                List.of(
                        new ExclusiveOwnershipChecker(),
                        new FormerOwnerChecker(),
                        new OwnershipRecoveryChecker(),
                        new RebalancePlanChecker()));
        checkers.put("rbac", List.of(new RevocationChecker()));
        checkers.put("register", List.of(new RegisterChecker()));
        checkers.put("shard", List.of(FencingChecker.ofShards()));
        checkers.put("standby", List.of(new ClusterFailoverChecker()));
        checkers.put("watch", List.of(new WatchChecker()));
        return checkers;
    }
}
