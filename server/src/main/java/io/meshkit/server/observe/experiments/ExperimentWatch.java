package io.meshkit.server.observe.experiments;

import static io.meshkit.domain.experiments.ExperimentKind.EXPERIMENT;
import static io.meshkit.v1.ExperimentState.EXPERIMENT_STATE_RUNNING;

import io.meshkit.api.RequestIds;
import io.meshkit.domain.Applied;
import io.meshkit.domain.Commands;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.runtime.calls.ActiveFault;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.EndExperimentRequest;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentFault;
import io.meshkit.v1.ExperimentPlan;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.RegistryRecord;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out this node's part in a chaos experiment, on a background thread that watches the replicated experiment
 * record. A targeted node injects the fault. The targets and the leader keep checking that the quorum stays healthy
 * (its steady state), and abort the experiment otherwise. The leader records its completion.
 *
 * <p>A target lifts its fault before it reports an abort, because the quorum may need this node for a majority.
 */
public final class ExperimentWatch implements ApplyListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExperimentWatch.class);
    private static final long INTERVAL_MS = 300;
    private static final long TOLERANCE_MS_DEFAULT = 5_000;
    private static final long RECOVERY_TIMEOUT_MS = 60_000;
    private static final long PROPOSE_TIMEOUT_MS = 3_000;

    private final Replica replica;
    private final ActiveFault activeFault;
    private final InstantSource clock;
    private final Semaphore changes = new Semaphore(0);

    /** Entries up to this index are replayed, and may have been acted on before the node restarted. */
    private final long replayedIndex;

    /** The number of the experiment that started while this process was running, or 0. Only its fault is injected. */
    private volatile long liveExperimentNumber;

    private volatile boolean closed;
    private @Nullable Thread thread;

    /** A fault that needs an action of its own, such as a restart, rather than delaying or dropping calls. */
    public interface Action {
        /** Injects the fault, and returns true if it took effect. */
        boolean begin();

        default void end() {}
    }

    public ExperimentWatch(Replica replica, ActiveFault activeFault, InstantSource clock) {
        this.replica = replica;
        this.activeFault = activeFault;
        this.clock = clock;
        this.replayedIndex = replica.status().logEndIndex();
    }

    public ExperimentWatch start(
            SteadyState steadyState, LeaderProposals proposals, Map<ExperimentFault, Action> actions) {
        thread = Thread.ofVirtual().name("experiment").start(() -> {
            try {
                while (!closed) {
                    Experiment latest = latestExperiment();
                    if (latest.getState() == EXPERIMENT_STATE_RUNNING) {
                        new ExperimentRun(
                                        latest,
                                        steadyState,
                                        proposals,
                                        actions.getOrDefault(latest.getPlan().getFault(), () -> false))
                                .runToEnd();
                    } else {
                        changes.acquire();
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        return this;
    }

    @Override
    public void onApplied(long index, Applied applied) {
        for (AuditEntry entry : applied.entries()) {
            entry.getChangesList().forEach(change -> onRecordChanged(index, change.getAfter()));
        }
    }

    private void onRecordChanged(long index, RegistryRecord record) {
        if (record.hasExperiment()) {
            // Only one experiment runs at a time, so any change ends the previous fault.
            activeFault.lift();
            liveExperimentNumber =
                    index > replayedIndex ? record.getExperiment().getNumber() : 0;
            changes.release();
        }
    }

    @Override
    public void onStateReplaced(long index) {
        changes.release();
    }

    private Experiment latestExperiment() {
        try (StoreSnapshot view = replica.snapshot()) {
            return Objects.requireNonNullElse(
                    EXPERIMENT.get(view, EXPERIMENT.latest()), Experiment.getDefaultInstance());
        }
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        activeFault.lift();
        if (thread != null) {
            thread.interrupt();
            thread.join();
        }
    }

    private final class ExperimentRun {
        private final Experiment experiment;
        private final ExperimentPlan plan;
        private final SteadyState steadyState;
        private final LeaderProposals proposals;
        private final Action action;
        private final Deadline faultDeadline;
        private final Deadline recoveryDeadline;
        private boolean faultInjected;
        private @Nullable Deadline toleranceDeadline;
        private @Nullable String abortReason;

        ExperimentRun(Experiment experiment, SteadyState steadyState, LeaderProposals proposals, Action action) {
            this.experiment = experiment;
            this.plan = experiment.getPlan();
            this.steadyState = steadyState;
            this.proposals = proposals;
            this.action = action;
            // Even with a wrong wall clock, the fault lasts no longer than planned.
            long remainingMs =
                    Math.clamp(Times.unixMs(experiment.getEndsAt()) - clock.millis(), 0, Times.ms(plan.getDuration()));
            this.faultDeadline = Deadline.inMs(remainingMs);
            this.recoveryDeadline = Deadline.inMs(remainingMs + RECOVERY_TIMEOUT_MS);
        }

        void runToEnd() throws InterruptedException {
            try {
                while (!closed && latestExperiment().equals(experiment)) {
                    try {
                        step();
                    } catch (RuntimeException e) {
                        LOG.warn(
                                "Failed to run the next step of chaos experiment {}; will retry: {}. The"
                                        + " fault lasts no longer than planned. To check the experiment, run:"
                                        + " omnirelay mesh experiments status",
                                experiment.getNumber(),
                                e.getMessage());
                    }
                    var unused = changes.tryAcquire(INTERVAL_MS, TimeUnit.MILLISECONDS);
                }
            } finally {
                liftFault();
            }
        }

        private void step() {
            boolean isTarget = plan.getNodesList().contains(replica.self().value())
                    && liveExperimentNumber == experiment.getNumber();
            if (abortReason == null && !faultDeadline.passed() && (isTarget || replica.isLeader())) {
                checkSteadyState(isTarget);
            }
            if (abortReason != null || !activeFault.isActive()) {
                liftFault();
            }
            if (abortReason != null) {
                recordEnd(EndExperimentRequest.newBuilder(), abortReason);
            } else if (faultDeadline.passed() && replica.isLeader()) {
                complete();
            }
        }

        private void checkSteadyState(boolean isTarget) {
            boolean shouldInject = isTarget && !faultInjected;
            // The targets must be a minority of the voters, and all other voters must be healthy.
            String problem = steadyState
                    .blastRadiusProblem(plan)
                    .or(() -> Optional.ofNullable(
                            steadyState.check(plan.getNodesList()).problem()))
                    .orElse(null);
            if (isTarget && !activeFault.isEnabled()) {
                abortReason = "chaos.enabled is off on " + replica.self();
            } else if (problem == null) {
                toleranceDeadline = null;
                if (shouldInject) {
                    begin();
                }
            } else {
                // Abort only if the problem persists for the plan's tolerance period.
                toleranceDeadline = toleranceDeadline != null
                        ? toleranceDeadline
                        : Deadline.inMs(plan.hasTolerance() ? Times.ms(plan.getTolerance()) : TOLERANCE_MS_DEFAULT);
                abortReason = toleranceDeadline.passed() ? "the steady-state check failed: " + problem : null;
            }
        }

        private void begin() {
            // A node that is still catching up may not have applied the experiment's end yet, so it injects nothing.
            if (!steadyState.localStatus().get(faultDeadline).getReady()
                    || faultDeadline.passed()
                    || !latestExperiment().equals(experiment)) {
                return;
            }
            faultInjected = true;
            LOG.warn(
                    "Chaos experiment {}, started by {}, is injecting a fault into this node for {} s: {}."
                            + " To end it early, run: omnirelay mesh experiments stop",
                    experiment.getNumber(),
                    experiment.getStartedBy(),
                    Math.ceilDiv(faultDeadline.remainingMs(), 1_000),
                    plan.getFault().name().replace("EXPERIMENT_FAULT_", "").toLowerCase(Locale.ROOT));
            activeFault.begin(experiment, faultDeadline.remainingMs());
            if (action.begin()) {
                activeFault.countEffect();
            }
        }

        private void liftFault() {
            activeFault.lift();
            action.end();
        }

        private void complete() {
            SteadyState.Finding finding = steadyState.checkAll();
            if (finding.problem() == null) {
                recordEnd(
                        EndExperimentRequest.newBuilder()
                                .setCompleted(true)
                                .setEffects(finding.statuses().stream()
                                        .filter(status -> plan.getNodesList().contains(status.getNode()))
                                        .mapToLong(this::countEffects)
                                        .sum()),
                        "the steady state has held, and all members are ready");
            } else if (recoveryDeadline.passed()) {
                abortReason = "the quorum has not recovered: " + finding.problem();
            }
        }

        /**
         * Returns how often the fault took effect on the target. A restart loses that count, so it counts as one effect
         * if the target's uptime is shorter than the age of the experiment.
         */
        private long countEffects(GetQuorumStatusResponse target) {
            if (plan.getFault() == ExperimentFault.EXPERIMENT_FAULT_RESTART) {
                return Times.ms(target.getUptime()) < clock.millis() - Times.unixMs(experiment.getStartedAt()) ? 1 : 0;
            }
            return target.getChaos().getExperiment() == experiment.getNumber()
                    ? target.getChaos().getEffects()
                    : 0;
        }

        private void recordEnd(EndExperimentRequest.Builder request, String outcome) {
            request.setNumber(experiment.getNumber())
                    .getOptionsBuilder()
                    .setReason(outcome)
                    .setRequestId(RequestIds.next("experiment"));
            proposals.submit(
                    Commands.wrapAsSystem(request.build(), "meshkit:experiment"), Deadline.inMs(PROPOSE_TIMEOUT_MS));
        }
    }
}
