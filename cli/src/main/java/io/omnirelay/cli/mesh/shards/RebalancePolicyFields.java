package io.omnirelay.cli.mesh.shards;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.ClusterChoice;
import io.meshkit.v1.MaintenanceWindow;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RebalancePolicy;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Names;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code mesh shards rebalance policy put}. The policy controls how the registry distributes a
 * namespace's shards (units of work) among "nodes", which here are the user's service instances. Omitted options get
 * the registry's defaults.
 */
final class RebalancePolicyFields {
    private static final Pattern WINDOW = Pattern.compile("(?:([a-z,]+)@)?(\\d\\d:\\d\\d)\\+(\\w+)");

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description =
                    "Read the fields from a YAML or JSON file; - for standard input. Other options override the file.")
    @Nullable
    String file;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description =
                    "automatic (default), approval (plans wait for approval) or manual (shards move only on request).")
    @Nullable
    String mode;

    @Option(
            names = "--owners",
            paramLabel = "SOURCE",
            description = "What shards are assigned to: workers (default; processes that claim them) or peers.")
    @Nullable
    String ownerSource;

    @Option(
            names = "--peer-selector",
            paramLabel = "SELECTOR",
            description = "With --owners peers: select the peers by their labels.")
    @Nullable
    String peerSelector;

    @Option(
            names = "--peer-role",
            paramLabel = "ROLE",
            description = "With --owners peers: select only peers of this role. Repeatable.")
    @Nullable
    List<String> peerRoles;

    @Option(
            names = "--clusters",
            paramLabel = "CHOICE",
            description =
                    "best (the clusters that service discovery prefers) or all (passive ones too). Default: best for a"
                            + " new policy, and otherwise unchanged.")
    @Nullable
    String clusters;

    @Option(names = "--strategy", paramLabel = "ID", description = "The placement strategy to prefer. Default: none.")
    @Nullable
    String strategy;

    @Option(
            names = "--exclude",
            paramLabel = "NODE",
            split = ",",
            description = "A node that gets no shards. Repeatable.")
    @Nullable
    List<String> excludedNodes;

    @Option(
            names = "--prefer",
            paramLabel = "NODE",
            split = ",",
            description = "A node that is preferred for shards. Repeatable.")
    @Nullable
    List<String> preferredNodes;

    @Option(
            names = "--weight",
            paramLabel = "SCORER=0-100",
            split = ",",
            description = "Weight of a placement factor: load (default 10), locality (5), preference (3), health (3),"
                    + " placement (1).")
    @Nullable
    Map<String, Double> weights;

    @Option(
            names = "--tolerance",
            paramLabel = "PERCENT",
            description =
                    "How far a node may be above its fair share before shards are moved away, in percent. Default: 10.")
    @Nullable
    Integer tolerance;

    @Option(
            names = "--settle-time",
            paramLabel = "TIME",
            description = "How long an imbalance must last before the registry creates a plan. Default: 10s.")
    @Nullable
    String settleTime;

    @Option(
            names = "--cooldown",
            paramLabel = "TIME",
            description = "Minimum time between two automatic plans. Default: 30s.")
    @Nullable
    String cooldown;

    @Option(
            names = "--plan-percent-max",
            paramLabel = "PERCENT",
            description = "Maximum percentage of the shards that one plan may move. Default: 10.")
    @Nullable
    Integer planPercentMax;

    @Option(
            names = "--in-flight-max",
            paramLabel = "N",
            description = "Maximum number of concurrent moves. Default: 64.")
    @Nullable
    Integer inFlightMax;

    @Option(
            names = "--in-flight-per-node-max",
            paramLabel = "N",
            description = "Maximum number of concurrent moves to or from one node. Default: 16.")
    @Nullable
    Integer inFlightPerNodeMax;

    @Option(
            names = "--moves-per-hour-max",
            paramLabel = "N",
            description = "Maximum number of balancing moves per hour. Default: no limit.")
    @Nullable
    Integer movesPerHourMax;

    @Option(
            names = "--move-timeout",
            paramLabel = "TIME",
            description =
                    "How long a move may be stalled. A holder that is releasing its shard gets ten times as long. Default: 1m.")
    @Nullable
    String moveTimeout;

    @Option(
            names = "--window",
            paramLabel = "[DAYS@]HH:MM+TIME",
            description = "Time window in which balancing may start, in UTC, for example sat,sun@02:00+4h. Repeatable."
                    + " Default: always.")
    @Nullable
    List<String> windows;

    @Option(names = "--description", paramLabel = "TEXT")
    @Nullable
    String description;

    void applyTo(RebalancePolicy.Builder policy) {
        applyPlacement(policy);
        applyLimits(policy);
        applyTiming(policy);
        if (description != null) {
            policy.setDescription(description);
        }
    }

    private void applyPlacement(RebalancePolicy.Builder policy) {
        if (mode != null) {
            policy.setModeValue(Names.parse(RebalanceMode.getDescriptor(), mode).getNumber());
        }
        if (ownerSource != null) {
            policy.setOwnersValue(
                    Names.parse(OwnerSource.getDescriptor(), ownerSource).getNumber());
        }
        if (peerSelector != null) {
            policy.setPeerSelector(peerSelector);
        }
        if (peerRoles != null) {
            policy.clearPeerRoles().addAllPeerRoles(peerRoles);
        }
        if (clusters != null) {
            policy.setClustersValue(
                    Names.parse(ClusterChoice.getDescriptor(), clusters).getNumber());
        }
        if (strategy != null) {
            policy.setStrategyId(strategy);
        }
        Texts.replace(policy, "excluded_nodes", excludedNodes);
        Texts.replace(policy, "preferred_nodes", preferredNodes);
        if (weights != null) {
            policy.putAllScorerWeights(weights);
        }
    }

    private void applyLimits(RebalancePolicy.Builder policy) {
        if (tolerance != null) {
            policy.setTolerancePercent(tolerance);
        }
        if (planPercentMax != null) {
            policy.setPlanPercentMax(planPercentMax);
        }
        if (inFlightMax != null) {
            policy.setInFlightMax(inFlightMax);
        }
        if (inFlightPerNodeMax != null) {
            policy.setInFlightPerNodeMax(inFlightPerNodeMax);
        }
        if (movesPerHourMax != null) {
            policy.setMovesPerHourMax(movesPerHourMax);
        }
    }

    private void applyTiming(RebalancePolicy.Builder policy) {
        if (settleTime != null) {
            policy.setSettleTime(Texts.duration("--settle-time", settleTime));
        }
        if (cooldown != null) {
            policy.setCooldown(Texts.duration("--cooldown", cooldown));
        }
        if (moveTimeout != null) {
            policy.setMoveTimeout(Texts.duration("--move-timeout", moveTimeout));
        }
        if (windows != null) {
            policy.clearWindows();
            windows.forEach(text -> policy.addWindows(parseWindow(text)));
        }
    }

    private static MaintenanceWindow parseWindow(String text) {
        Matcher matcher = WINDOW.matcher(text);
        if (!matcher.matches()) {
            throw OptionValues.invalid("--window", text, "[DAYS@]HH:MM+TIME, for example 02:00+4h or sat,sun@02:00+4h");
        }
        String days = matcher.group(1);
        return MaintenanceWindow.newBuilder()
                .addAllDays(days == null ? List.of() : Arrays.asList(days.split(",")))
                .setStart(matcher.group(2))
                .setLength(Durations.fromMillis(
                        OptionValues.duration("--window", matcher.group(3)).toMillis()))
                .build();
    }
}
