package io.omnirelay.cli.mesh.shards;

import io.meshkit.v1.SimulateShardsResponse;
import io.meshkit.v1.SimulatedAssignment;
import io.meshkit.v1.SimulationNode;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.tables.RebalanceTexts;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the {@code --sim-node} option of {@code mesh shards simulate}, and prints the shard assignments and loads that
 * the simulation proposes.
 */
final class SimulationView {
    private static final Pattern NODE_PATTERN = Pattern.compile("([^=@/]+)(?:=([0-9.]+))?(?:@([^/]*)(?:/(.*))?)?");

    private static final TextTable<SimulatedAssignment> ASSIGNMENTS = TextTable.<SimulatedAssignment>builder()
            .name("NAMESPACE", SimulatedAssignment::getNamespace)
            .name("SHARD", SimulatedAssignment::getShardId)
            .text("OWNER", SimulatedAssignment::getCurrentOwnerNodeId)
            .important("PROPOSED", SimulatedAssignment::getProposedOwnerNodeId)
            .state("CHANGE", assignment -> assignment.getChangesOwner() ? "moves" : "stays")
            .text("LOCALITY", SimulatedAssignment::getLocalityHint)
            .build();

    private SimulationView() {}

    /** Parses {@code ID[=WEIGHT][@REGION[/ZONE]]}, which describes a hypothetical shard owner. */
    static SimulationNode parseNode(String text) {
        Matcher matcher = NODE_PATTERN.matcher(text);
        if (!matcher.matches()) {
            throw OptionValues.invalid("--sim-node", text, "ID[=WEIGHT][@REGION[/ZONE]], for example worker-1=2@eu/a");
        }
        SimulationNode.Builder node = SimulationNode.newBuilder().setNodeId(matcher.group(1));
        if (matcher.group(2) != null) {
            try {
                node.setWeight(Double.parseDouble(matcher.group(2)));
            } catch (NumberFormatException e) {
                throw OptionValues.invalid("--sim-node", text, "a number as the weight, for example worker-1=1.5");
            }
        }
        return node.setRegion(Texts.orEmpty(matcher.group(3)))
                .setZone(Texts.orEmpty(matcher.group(4)))
                .build();
    }

    static void print(SimulateShardsResponse response, Streams streams) {
        ASSIGNMENTS.print(response.getAssignmentsList(), streams);
        streams.out().println();
        RebalanceTexts.LOADS.print(response.getLoadsList(), streams);
        streams.out().println();
        // The summary ends with the fewest moves that any placement with the same loads would need.
        double movedPercent = response.getShards() == 0 ? 0 : 100.0 * response.getMovedShards() / response.getShards();
        streams.out()
                .println(String.format(
                        Locale.ROOT,
                        "%s: %d of %d shards would move (%.1f %%); these loads need at least %d",
                        response.getStrategyId(),
                        response.getMovedShards(),
                        response.getShards(),
                        movedPercent,
                        response.getMovedShardsMin()));
    }
}
