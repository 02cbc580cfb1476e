package io.omnirelay.cli.mesh.bulk;

import io.meshkit.v1.Cluster;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RebalancePolicy;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.doctor.FailoverChecks;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.mesh.bulk.ImportFlags.Action;
import io.omnirelay.cli.mesh.services.RoleNotes;
import io.omnirelay.cli.ops.plan.ApplyOptions;
import io.omnirelay.cli.ops.plan.ApplyRules;
import io.omnirelay.cli.ops.plan.EarlierRuns;
import io.omnirelay.cli.ops.plan.ImportId;
import io.omnirelay.cli.ops.plan.ImportResult;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import io.omnirelay.cli.ops.plan.ImportSummary;
import io.omnirelay.cli.ops.plan.NamedSet;
import io.omnirelay.cli.ops.plan.Plan;
import io.omnirelay.cli.ops.plan.PlanRun;
import io.omnirelay.cli.ops.plan.Planner;
import io.omnirelay.cli.ops.plan.RecordClient;
import io.omnirelay.cli.ops.plan.WriteRules;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of {@code mesh diff}, {@code apply} or {@code import}: it computes the plan, and prints it or carries it out. */
final class ImportJob {
    /** The exit code of a command that was interrupted by Ctrl-C. */
    private static final int INTERRUPTED_EXIT_CODE = 130;

    private final Session session;
    private final Streams streams;
    private final Records records;
    private final Action action;
    private final Progress progress;
    private final ImportReport report;
    private final ImportSummary summary;
    private final Set<String> roles = new TreeSet<>();
    private final Set<String> automaticClusters = new TreeSet<>();
    private String activity = "comparing";

    ImportJob(Session session, Streams streams, Format format, Records records, Action action) {
        this.session = session;
        this.streams = streams;
        this.records = records;
        this.action = action;
        this.progress = new Progress(streams);
        this.report = new ImportReport(streams, format, progress);
        this.summary = new ImportSummary(records);
    }

    ImportSummary run(ImportFlags.Job job, MutationOptions options, ImportId id, int concurrency) {
        RecordClient client = new RecordClient(session, action == Action.DIFF);
        ApplyOptions apply = job.apply();
        NamedSet set = apply == null || !apply.hasSet()
                ? null
                : new NamedSet(client, options, apply, records, job.kinds(), this::note);
        Set<String> balanced = new HashSet<>(client.balancedNamespaces());
        records.forEach((kind, record) -> {
            if (record instanceof Peer peer && !peer.getRole().isEmpty()) {
                roles.add(peer.getRole());
            } else if (record instanceof Cluster cluster
                    && cluster.getFailoverPolicy().getMode() == FailoverMode.FAILOVER_MODE_AUTOMATIC) {
                automaticClusters.add(cluster.getId());
            } else if (record instanceof RebalancePolicy policy
                    && policy.getMode() == RebalanceMode.REBALANCE_MODE_MANUAL
                    && job.onExisting() == Planner.OnExisting.UPDATE) {
                // The plan ends the balancing, so the owners in the files count.
                balanced.remove(policy.getNamespace());
            }
            return true;
        });
        if (set != null) {
            set.namesToPrune(RecordAdapters.REBALANCE_POLICY).forEach(balanced::remove);
        }
        EarlierRuns earlierRuns = new EarlierRuns(client, id);
        Planner planner = new Planner(
                client,
                job.onExisting(),
                apply == null
                        ? new WriteRules(balanced, job.overrides())
                        : new ApplyRules(apply, balanced, job.overrides()),
                options.getChangeTicket(),
                earlierRuns);
        try (Plan plan = new Plan()) {
            plan.compute(client, planner, records, set, options, concurrency, this::add);
            if (earlierRuns.deletedCount() > 0) {
                note("records that were deleted after an earlier run of this import are skipped: "
                        + earlierRuns.deletedCount()
                        + ". To create them again, repeat the command without --import-id.");
            }
            if (set != null) {
                set.check(plan);
            }
            if (action.isPreview()) {
                plan.preview(this::add);
                if (client.hasSkippedRights()) {
                    summary.markRightsUnchecked();
                }
                report.finish(summary, id.text(), true);
            } else if (apply != null && summary.exitCode() != 0) {
                summary.addNotTried(plan.size());
                report.finish(summary, id.text(), false);
                streams.err().println("Nothing was applied, because a record would be refused.");
                return summary;
            } else {
                Consumer<ImportResult> onResult = result -> {
                    add(result);
                    if (set != null && result.outcome() == Outcome.REMOVED) {
                        set.settle(result.kind(), result.name());
                    }
                };
                if (!carryOut(
                        plan,
                        new PlanRun(client, planner, options, id, concurrency, summary, onResult),
                        set,
                        id.text())) {
                    return summary;
                }
            }
        }
        printNotes();
        return summary;
    }

    /** Returns false if the run has ended early. */
    private boolean carryOut(Plan plan, PlanRun run, @Nullable NamedSet set, String id) {
        activity = "importing";
        int total = summary.total() + plan.size();
        if (set != null) {
            set.begin();
        }
        try (Interrupt interrupt = new Interrupt(run::stop, streams, INTERRUPTED_EXIT_CODE)) {
            run.run(plan, set);
            summary.addNotTried(Math.max(0, total - summary.total()));
            if (set != null) {
                set.finish(summary, this::add);
            }
            report.finish(summary, id, false);
            if (run.endedEarly()) {
                streams.err()
                        .println("The import stopped early, with "
                                + (summary.count(Outcome.NOT_TRIED) + summary.count(Outcome.UNANSWERED))
                                + " records left. To resume, repeat the command with --import-id " + id);
            }
            return !run.endedEarly();
        }
    }

    private void add(ImportResult result) {
        summary.add(result);
        if (action != Action.APPLY) {
            report.add(result);
        }
        progress.show(activity, Math.min(summary.total(), records.size()), records.size());
    }

    private void note(String text) {
        progress.clear();
        streams.note(text);
    }

    /** Warns if a peer's role is not usable as a service name, or if an automatic failover could not work. */
    private void printNotes() {
        roles.forEach(role -> RoleNotes.print(session.client(), role, streams::note));
        if (!action.isPreview()) {
            FailoverChecks.note(session, automaticClusters, streams::note);
        }
    }
}
