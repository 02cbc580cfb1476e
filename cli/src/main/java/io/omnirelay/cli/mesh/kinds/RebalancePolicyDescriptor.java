package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.MaintenanceWindow;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Visible;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rebalance policies, which control how a namespace's shards are distributed. */
final class RebalancePolicyDescriptor extends RecordDescriptor<RebalancePolicy> {

    private static final Pattern WINDOW = Pattern.compile("(?:([a-z,]+)@)?(\\d\\d:\\d\\d)\\+(\\w+)");

    RebalancePolicyDescriptor() {
        key("namespace", "NAMESPACE", "The namespace.");

        verb("list", RebalanceServiceGrpc::getListRebalancePoliciesMethod, "Lists policies in order of namespace.");
        verb(
                "get",
                RebalanceServiceGrpc::getGetRebalancePolicyMethod,
                "Shows the policy of a namespace. A limit of 0 means the default.");
        verb(
                "put",
                RebalanceServiceGrpc::getPutRebalancePolicyMethod,
                "Creates or replaces the policy of a namespace. It refuses to reset settings that are not specified,"
                        + " unless --replace is set.");
        confirmed(
                "delete",
                "delete",
                RebalanceServiceGrpc::getDeleteRebalancePolicyMethod,
                "Deletes the policy of a namespace: its shards then stay where they are.");

        search("namespace");

        field(
                "--mode MODE",
                "mode",
                "automatic (default), approval (plans wait for approval) or manual (shards move only on request).");
        field(
                "--owners SOURCE",
                "owners",
                "What shards are assigned to: workers (default; processes that claim them) or peers.");
        field("--peer-selector SELECTOR", "peer_selector", "With --owners peers: select the peers by their labels.");
        field("--peer-role ROLE", "peer_roles", "With --owners peers: select only peers of this role. Repeatable.")
                .repeatable();
        field(
                "--clusters CHOICE",
                "clusters",
                "best (the clusters that service discovery prefers) or all (passive ones too). Default: best for a new"
                        + " policy, and otherwise unchanged.");
        field("--strategy ID", "strategy_id", "The placement strategy to prefer. Default: none.")
                .clearable();
        field("--exclude NODE", "excluded_nodes", "A node that gets no shards. Repeatable.")
                .commaSeparated();
        field("--prefer NODE", "preferred_nodes", "A node that is preferred for shards. Repeatable.")
                .clearable()
                .commaSeparated();
        field(
                        "--weight SCORER=0-100",
                        "scorer_weights",
                        "Weight of a placement factor: load (default 10), locality (5), preference (3), health (3),"
                                + " placement (1).")
                .pairsOf(Double.class)
                .commaSeparated();
        field(
                        "--tolerance PERCENT",
                        "tolerance_percent",
                        "How far a node may be above its fair share before shards are moved away, in percent."
                                + " Default: 10.")
                .as(Integer.class);
        field(
                "--settle-time TIME",
                "settle_time",
                "How long an imbalance must last before the registry creates a plan. Default: 10s.");
        field("--cooldown TIME", "cooldown", "Minimum time between two automatic plans. Default: 30s.");
        field(
                        "--plan-percent-max PERCENT",
                        "plan_percent_max",
                        "Maximum percentage of the shards that one plan may move. Default: 10.")
                .as(Integer.class);
        field("--in-flight-max N", "in_flight_max", "Maximum number of concurrent moves. Default: 64.")
                .as(Integer.class);
        field(
                        "--in-flight-per-node-max N",
                        "in_flight_per_node_max",
                        "Maximum number of concurrent moves to or from one node. Default: 16.")
                .as(Integer.class);
        field(
                        "--moves-per-hour-max N",
                        "moves_per_hour_max",
                        "Maximum number of balancing moves per hour. Default: no limit.")
                .as(Integer.class);
        field(
                "--move-timeout TIME",
                "move_timeout",
                "How long a move may be stalled. A holder that is releasing its shard gets ten times as long."
                        + " Default: 1m.");
        field(
                        "--window [DAYS@]HH:MM+TIME",
                        "windows",
                        "Time window in which balancing may start, in UTC, for example sat,sun@02:00+4h. Repeatable."
                                + " Default: always.")
                .repeatable()
                .setBy(RebalancePolicyDescriptor::setWindows);
        field("--description TEXT", "description");

        // The enum value 0 means that the field is unset, so the default is shown.
        columns.name("NAMESPACE", RebalancePolicy::getNamespace)
                .important("MODE", policy -> policy.getModeValue() == 0 ? "automatic" : Names.format(policy.getMode()))
                .important(
                        "OWNERS", policy -> policy.getOwnersValue() == 0 ? "workers" : Names.format(policy.getOwners()))
                .text("EXCLUDED", policy -> String.join(",", policy.getExcludedNodesList()))
                .text("WINDOWS", policy -> formatWindows(policy.getWindowsList()))
                .number("REVISION", policy -> policy.getMeta().getModRevision())
                .prose("DESCRIPTION", RebalancePolicy::getDescription);
    }

    private static void setWindows(RebalancePolicy.Builder policy, List<String> texts) {
        policy.clearWindows();
        texts.forEach(text -> policy.addWindows(parseWindow(text)));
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

    /** Formats each maintenance window as {@code DAYS@START+LENGTH}, omitting the days if none are set. */
    private static String formatWindows(List<MaintenanceWindow> windows) {
        StringJoiner joiner = new StringJoiner(" ");
        windows.forEach(window -> joiner.add(
                (window.getDaysCount() == 0 ? "" : String.join(",", window.getDaysList()) + "@") + window.getStart()
                        + "+" + Names.format(window.getLength()).replace(" ", "")));
        return Visible.escapeLine(joiner.toString());
    }
}
