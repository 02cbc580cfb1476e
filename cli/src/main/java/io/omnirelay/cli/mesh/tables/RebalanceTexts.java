package io.omnirelay.cli.mesh.tables;

import io.meshkit.v1.PendingRelease;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.SimulatedLoad;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Table layouts for {@code mesh shards rebalance} and {@code mesh workers}: plans and their shard moves, policies,
 * workers, and the load per node. Here a "node" is a service instance that owns shards.
 */
public final class RebalanceTexts {

    public static final TextTable<RebalanceStatus> STATUSES = TextTable.<RebalanceStatus>builder()
            .name("NAMESPACE", RebalanceStatus::getNamespace)
            .state("STATE", status -> camelCase(Names.format(status.getState())))
            .number("SHARDS", RebalanceStatus::getShards)
            .number("UNOWNED", RebalanceStatus::getUnownedShards)
            .number("MOVING", RebalanceStatus::getMovingShards)
            .number("UNEVEN", status -> formatNumber(status.getImbalancePercent()) + " %")
            .text("PLAN", RebalanceStatus::getPlanId)
            .prose(
                    "DETAIL",
                    status -> status.getDetail()
                            + (status.hasOldestRelease() ? "; " + describe(status.getOldestRelease()) : ""))
            .build();

    public static final TextTable<RebalanceMove> MOVES = TextTable.<RebalanceMove>builder()
            .name("SHARD", RebalanceMove::getShardId)
            .important("FROM", RebalanceMove::getFromNodeId)
            .important("TO", RebalanceMove::getToNodeId)
            .state("STATE", move -> formatState(move.getState()))
            .prose("REASON", RebalanceTexts::detailOrReason)
            .text("SCORES", RebalanceTexts::formatScores)
            .build();

    public static final TextTable<SimulatedLoad> LOADS = TextTable.<SimulatedLoad>builder()
            .text("NODE", SimulatedLoad::getNodeId)
            .number("SHARDS", SimulatedLoad::getCurrentShards)
            .number("PROPOSED", SimulatedLoad::getProposedShards)
            .number("FAIR", load -> String.format(Locale.ROOT, "%.1f", load.getFairShards()))
            .number("CAPACITY", load -> String.format(Locale.ROOT, "%.1f", load.getCurrentCapacity()))
            .number("PROPOSED CAPACITY", load -> String.format(Locale.ROOT, "%.1f", load.getProposedCapacity()))
            .build();

    private RebalanceTexts() {}

    public static String describe(PendingRelease release) {
        return "worker " + release.getNodeId() + " has been releasing shard " + release.getShardId() + " since "
                + Names.format(release.getSince());
    }

    /** Prints a plan's moves, and each node's load before and after them. */
    public static void print(RebalancePlan plan, Streams streams) {
        if (plan.getMovesCount() == 0) {
            return;
        }
        MOVES.print(plan.getMovesList(), streams);
        streams.out().println();
        RebalanceTexts.LOADS.print(plan.getLoadsList(), streams);
    }

    /** Returns the state's name in lower case. {@link Names} is not used because it treats value 0 as unspecified. */
    static String formatState(RebalanceMove.State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    public static long countMoves(RebalancePlan plan, RebalanceMove.State state) {
        return plan.getMovesList().stream()
                .filter(move -> move.getState() == state)
                .count();
    }

    /** Returns the number of moves that have finished, with any outcome. */
    public static long countFinished(RebalancePlan plan) {
        return plan.getMovesCount()
                - countMoves(plan, RebalanceMove.State.PENDING)
                - countMoves(plan, RebalanceMove.State.MOVING);
    }

    private static String detailOrReason(RebalanceMove move) {
        return move.getDetail().isEmpty() ? move.getReason() : move.getDetail();
    }

    private static String formatScores(RebalanceMove move) {
        StringJoiner scores = new StringJoiner(" ");
        new TreeMap<>(move.getScoresMap()).forEach((scorer, score) -> scores.add(scorer + "=" + formatNumber(score)));
        return scores.toString();
    }

    /** Formats a number with at most two decimals and no trailing zeros. */
    public static String formatNumber(double value) {
        return BigDecimal.valueOf(value)
                .setScale(2, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }

    /** Converts snake case to camel case, such as {@code plan_pending} to {@code planPending}. */
    private static String camelCase(String name) {
        StringBuilder camel = new StringBuilder();
        for (String word : name.split("_")) {
            camel.append(
                    camel.isEmpty() || word.isEmpty()
                            ? word
                            : Character.toUpperCase(word.charAt(0)) + word.substring(1));
        }
        return camel.toString();
    }
}
