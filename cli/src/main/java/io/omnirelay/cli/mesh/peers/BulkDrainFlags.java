package io.omnirelay.cli.mesh.peers;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.ops.drain.FleetDrain;
import io.omnirelay.cli.output.Streams;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code mesh peers drain} that drain all peers matching a selector, optionally in batches for a rolling
 * restart. Draining takes a peer (a service instance) out of discovery and moves its shards to other peers.
 */
final class BulkDrainFlags {
    @Option(
            names = {"-l", "--selector"},
            paramLabel = "SELECTOR",
            description =
                    "Drain all matching peers instead of one: a label selector as in list, which also accepts zone=,"
                            + " region=, role= and cluster=.")
    @Nullable
    String selector;

    @Option(
            names = "--max-unavailable",
            paramLabel = "N",
            description = "With --selector: the number of peers per batch. Each batch returns to service before the"
                    + " next is drained.")
    int maxUnavailable;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description =
                    "With --selector: run this command with sh for each drained peer, with its id in $$OMNIRELAY_PEER."
                            + " The peer then returns to service.")
    @Nullable
    String exec;

    @Option(
            names = "--then-wait",
            description = "With --selector: prompt before returning drained peers to service. This is the default with"
                    + " --max-unavailable.")
    boolean thenWait;

    /** The registry revision at which the interrupted run began, which identifies that run; 0 for a new run. */
    @Option(
            names = "--run",
            paramLabel = "REVISION",
            description = "Resume an interrupted run, using the number that it printed.")
    long resumedRunId;

    /** Returns true if drained peers are returned to service afterwards, as in a rolling restart. */
    private boolean resumesPeers() {
        return exec != null || thenWait || maxUnavailable != 0;
    }

    /** Returns the settings of the drain. The batch size defaults to one peer. */
    FleetDrain.Plan plan() {
        return new FleetDrain.Plan(resumesPeers(), Math.max(1, maxUnavailable), exec, resumedRunId);
    }

    /**
     * Validates the options.
     *
     * @param id the peer id argument, if any
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST if the options conflict
     */
    void validate(@Nullable String id, MutationFlags flags, Streams streams) {
        requireIdOrSelector(id, selector, flags);
        if (selector == null) {
            if (resumesPeers() || resumedRunId != 0) {
                throw OptionValues.missing(
                        "--selector", "--selector when you use --max-unavailable, --exec, --then-wait or --run");
            }
            return;
        }

        if (maxUnavailable < 0) {
            throw OptionValues.invalid("--max-unavailable", Integer.toString(maxUnavailable), "1 or more");
        }

        if (exec != null && thenWait) {
            throw OptionValues.conflict("--exec", "--then-wait");
        }
        if (resumesPeers() && exec == null && !streams.inTerminal() && !flags.dryRun) {
            throw RegistryException.invalid(
                    "a rolling drain prompts before it returns peers to service, but there is no terminal",
                    "Run it in a terminal, or use --exec COMMAND to resume each peer when that command succeeds.");
        }
    }

    static void requireIdOrSelector(@Nullable String id, @Nullable String selector, MutationFlags flags) {
        if (id == null && selector == null) {
            throw OptionValues.missing("ID", "a peer id, or --selector for several peers");
        }
        if (id != null && selector != null) {
            throw OptionValues.conflict("a peer id", "--selector");
        }
        if (selector != null) {
            BulkChange.refuseSingleChangeOptions("--selector", flags);
        }
    }
}
