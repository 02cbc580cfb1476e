package io.omnirelay.cli.ops.members;

import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.ops.OperatorScript;
import io.omnirelay.cli.output.Streams;
import java.time.Duration;
import java.util.Map;

/**
 * Restarts a member during a rolling restart by running the operator's shell command, for example over SSH. The command
 * gets the member in {@code OMNIRELAY_NODE} and {@code OMNIRELAY_HOST}.
 */
public final class ScriptedRestart implements RollingRestart.Restarter {
    private final OperatorScript script;

    public ScriptedRestart(String command, Streams streams) {
        this.script = new OperatorScript(command, streams);
    }

    @Override
    public boolean canRestart(String node) {
        return true;
    }

    @Override
    public void restart(QuorumMember member, Duration limit) {
        String node = member.getNode();
        Map<String, String> variables =
                Map.of("OMNIRELAY_NODE", node, "OMNIRELAY_HOST", Addresses.host(member.getRaftAddress()));
        try {
            String failure = script.run(Map.of(node, variables)).get(node);
            if (failure != null) {
                throw RollingRestart.notReady(
                        "the --exec command failed for " + node + ": " + failure,
                        "The remaining members were not restarted. Check whether " + node
                                + " is running: omnirelay quorum status");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void stop() {
        script.stop();
    }
}
