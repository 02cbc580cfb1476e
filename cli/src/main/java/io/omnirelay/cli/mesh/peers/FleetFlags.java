package io.omnirelay.cli.mesh.peers;

import io.omnirelay.cli.common.OptionValues;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.ops.drain.FleetDrain;
import io.omnirelay.cli.output.Streams;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of a drain of several peers. */
final class FleetFlags {
    @Option(
            names = {"-l", "--selector"},
            paramLabel = "SELECTOR",
            description =
                    "All such peers instead of one: by labels as in list, and by zone=, region=, role=, cluster=.")
    @Nullable
    String selector;

    @Option(
            names = "--max-unavailable",
            paramLabel = "N",
            description = "With --selector: so many at once. They go back into service before the next ones.")
    int maxUnavailable;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "With --selector: for each peer once it is drained, run this by sh, with its id in"
                    + " $$OMNIRELAY_PEER. Then it goes back into service.")
    @Nullable
    String exec;

    @Option(
            names = "--then-wait",
            description = "With --selector: ask before drained peers go back into service. The default with"
                    + " --max-unavailable.")
    boolean thenWait;

    @Option(
            names = "--run",
            paramLabel = "REVISION",
            description = "Go on with a run that was interrupted: it has said this number.")
    long run;

    /** Whether drained peers go back into service. */
    private boolean returns() {
        return exec != null || thenWait || maxUnavailable != 0;
    }

    FleetDrain.Plan plan() {
        return new FleetDrain.Plan(returns(), Math.max(1, maxUnavailable), exec, run);
    }

    /** @throws io.meshkit.api.RegistryException INVALID_REQUEST if they do not go together */
    void check(@Nullable String id, MutationFlags flags, Streams streams) {
        if (selector == null) {
            if (id == null) {
                throw OptionValues.invalid("ID", "", "a peer, or several with --selector");
            }
            if (returns() || run != 0) {
                throw OptionValues.invalid(
                        "--selector", "", "it with --max-unavailable, --exec, --then-wait and --run");
            }
            return;
        }
        if (id != null) {
            throw OptionValues.invalid("--selector", selector, "either a peer or --selector");
        }
        if (maxUnavailable < 0) {
            throw OptionValues.invalid("--max-unavailable", Integer.toString(maxUnavailable), "1 or more");
        }
        if (!flags.ifMatch.isEmpty()
                || !flags.requestId.isEmpty()
                || flags.requestApproval
                || !flags.approval.isEmpty()) {
            throw OptionValues.invalid(
                    "--selector",
                    selector,
                    "one peer with --if-match, --request-id, --request-approval and --approval: they are for one change");
        }
        if (exec != null && thenWait) {
            throw OptionValues.invalid("--exec", exec, "either --exec or --then-wait");
        }
        if (returns() && exec == null && !streams.inTerminal() && !flags.dryRun) {
            throw OptionValues.invalid(
                    "--max-unavailable",
                    Integer.toString(maxUnavailable),
                    "--exec COMMAND too: nobody can be asked here when drained peers may go back into service");
        }
    }
}
