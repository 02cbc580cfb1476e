package io.omnirelay.cli.mesh.experiments;

import io.meshkit.api.ErrorCode;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentMutationResponse;
import io.meshkit.v1.ExperimentPlan;
import io.meshkit.v1.ExperimentServiceGrpc;
import io.meshkit.v1.ExperimentState;
import io.meshkit.v1.GetExperimentRequest;
import io.meshkit.v1.GetExperimentResponse;
import io.meshkit.v1.StartExperimentRequest;
import io.meshkit.v1.StopExperimentRequest;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Prose;
import io.omnirelay.cli.output.Visible;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh experiments}: starts, stops and shows chaos experiments, in which a minority of the registry's
 * own nodes inject a fault, such as latency or a restart, into themselves for a limited time.
 */
@Command(
        name = "experiments",
        description = "Injects faults into a minority of the quorum for a limited time.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class ExperimentsCommand {
    private static final int INTERRUPTED_EXIT_CODE = 130;

    @ParentCommand
    MeshCommand mesh;

    @Command(
            description = "Starts an experiment and waits for it to finish; exits with 6 unless it completes.",
            footer = {"", "Requires chaos.enabled on all members, and --reason. Ctrl-C stops the experiment."})
    int start(
            @Parameters(
                            paramLabel = "FAULT",
                            description =
                                    "Fault to inject: latency, loss, restart, transfer, certificate or transport.")
                    String fault,
            @Mixin ExperimentFields fields,
            @Option(names = "--no-wait", description = "Return as soon as the experiment has started.") boolean noWait,
            @Mixin MutationFlags flags)
            throws InterruptedException {
        try (Session session = mesh.sessionOfOneRegion()) {
            Experimenter experimenter = new Experimenter(session.client());
            // Replaces the targets "leader" and "follower" with node ids.
            ExperimentPlan plan = experimenter.resolveTargets(fields.toPlan(fault));
            // Makes a dry run, which returns the confirmation code that the real request must carry.
            StartExperimentRequest request = experimenter.confirmedRequest(plan, flags.options());
            mesh.textOut().println(Visible.escapeLine(Experimenter.describe(plan)));
            flags.confirm("disrupt", String.join(",", plan.getNodesList()), mesh.streams());
            ExperimentMutationResponse response =
                    session.call(ExperimentServiceGrpc.getStartExperimentMethod(), request);
            if (noWait || flags.changesNothing()) {
                mesh.printMutation(ExperimentServiceGrpc.getStartExperimentMethod(), response);
                return 0;
            }
            mesh.streams().flush();
            try (Interrupt _ = new Interrupt(
                    () -> experimenter.stop(response.getExperiment()), mesh.streams(), INTERRUPTED_EXIT_CODE)) {
                return printOutcome(experimenter.awaitEnd(response.getExperiment()));
            }
        }
    }

    private int printOutcome(Experiment experiment) {
        boolean completed = experiment.getState() == ExperimentState.EXPERIMENT_STATE_COMPLETED;
        mesh.print(
                experiment,
                () -> Prose.wrap(
                        Visible.escapeLine("experiment " + experiment.getNumber() + " "
                                + Names.format(experiment.getState()) + ": " + experiment.getOutcome()
                                + (completed ? "; effects: " + experiment.getEffects() : "")),
                        "",
                        mesh.streams().out()));
        return completed ? 0 : ErrorCode.PRECONDITION_FAILED.exitCode();
    }

    @Command(description = "Stops the running experiment.")
    int stop(@Mixin MutationFlags flags) {
        return mesh.mutate(
                ExperimentServiceGrpc.getStopExperimentMethod(), StopExperimentRequest.getDefaultInstance(), flags);
    }

    @Command(description = "Shows the latest experiment. Earlier ones: mesh audit list --kind experiment.")
    int status() {
        return mesh.show(
                ExperimentServiceGrpc.getGetExperimentMethod(),
                GetExperimentRequest.getDefaultInstance(),
                GetExperimentResponse::getExperiment);
    }
}
