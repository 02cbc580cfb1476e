package io.omnirelay.cli.quorum;

import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.RecordCapacity;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.doctor.Quantity;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Renders one screen of {@code omnirelay top}: a summary of the quorum, a table of its nodes, and any problems.
 *
 * @param previousSample the previous sample, for the rate of changes; null for the first screen
 */
record TopView(TopSample sample, @Nullable TopSample previousSample) {
    static TopView ofFirstSample(TopSample sample) {
        return new TopView(sample, null);
    }

    /**
     * One row of the node table.
     *
     * @param commitIndex the highest Raft commit index of any node, from which this node's lag is computed
     */
    private record Node(NodeStatus nodeStatus, @Nullable GetCapacityResponse capacity, long commitIndex) {
        String status(Function<GetQuorumStatusResponse, String> formatter) {
            return nodeStatus.status() == null ? "" : formatter.apply(nodeStatus.status());
        }

        String capacity(Function<GetCapacityResponse, String> formatter) {
            return capacity == null ? "" : formatter.apply(capacity);
        }

        String state() {
            return nodeStatus.status() == null ? "no answer" : nodeStatus.ready() ? "ready" : "not ready";
        }

        String lag() {
            return status(status -> Long.toString(Math.max(0, commitIndex - status.getAppliedIndex())));
        }
    }

    private static final TextTable<Node> NODES = TextTable.<Node>builder()
            .name("NODE", node -> node.nodeStatus().node())
            .state("STATE", Node::state)
            .important("ROLE", node -> node.nodeStatus().role())
            .number("LAG", Node::lag)
            .number(
                    "CALLS",
                    node -> node.capacity(
                            report -> Long.toString(report.getAdmission().getCalls())))
            .number("WATCHES", node -> node.capacity(report -> Long.toString(report.getWatches())))
            .text("DATA", node -> node.capacity(report -> Quantity.formatBytes(report.getDataBytes())))
            .text("FREE", node -> node.status(status -> Quantity.formatBytes(status.getDiskFreeBytes())))
            .text("UPTIME", node -> node.status(status -> Names.format(status.getUptime())))
            .text("VERSION", node -> node.status(GetQuorumStatusResponse::getVersion))
            .build();

    List<String> renderLines(Streams streams, int columns) {
        List<String> lines = new ArrayList<>();
        QuorumView view = sample.view();
        lines.add((view.ready() ? "serving" : "NOT SERVING") + ", "
                + view.describeLeader()
                + ", revision " + sample.revision()
                + (previousSample == null
                        ? ""
                        : String.format(Locale.ROOT, ", %.1f changes/s", sample.changesPerSecond(previousSample))));
        lines.add(formatRecordCounts());
        lines.add(formatLeaseSummary());
        lines.add("");
        lines.addAll(renderNodeTable(streams, columns));
        List<Finding> warnings =
                view.findings().stream().filter(Finding::isWarning).toList();
        view.nodes().stream()
                .filter(nodeStatus -> nodeStatus.error() != null)
                .forEach(nodeStatus -> lines.add(nodeStatus.node() + ": "
                        + Visible.escapeLine(String.valueOf(
                                nodeStatus.error() == null
                                        ? ""
                                        : nodeStatus.error().getMessage()))));
        warnings.forEach(finding -> lines.add(Visible.escapeLine(finding.subject() + ": " + finding.observation()
                + (finding.command().isEmpty() ? "" : "; " + finding.command()))));
        lines.add(warnings.isEmpty() && view.allReady() ? "nothing is wrong" : "more: omnirelay doctor");
        return lines;
    }

    private String formatRecordCounts() {
        GetCapacityResponse report = sample.capacity().get(sample.view().leader());
        if (report == null) {
            return "records: not known";
        }
        StringBuilder text = new StringBuilder("records:");
        String separator = " ";
        for (RecordCapacity kind : report.getRecordsList()) {
            if (List.of("peer", "cluster", "shard", "worker", "config").contains(kind.getKind())) {
                text.append(separator).append(kind.getRecords()).append(' ').append(plural(kind.getKind()));
                separator = ", ";
            }
        }
        return text.toString();
    }

    private static String plural(String kind) {
        return kind.equals("config") ? "config documents" : kind + "s";
    }

    private String formatLeaseSummary() {
        GetLeaseSummaryResponse report = sample.leases();
        if (report == null) {
            return "leases: not known";
        }
        // A suspect lease has missed its TTL and is in its grace period.
        return "leases: " + report.getAlive() + " alive, " + report.getSuspect() + " suspect"
                + (report.getGuardEngaged()
                        ? ", " + report.getHeld() + " HELD BY THE MASS-EXPIRY GUARD: omnirelay mesh leases status"
                        : "");
    }

    private List<String> renderNodeTable(Streams streams, int columns) {
        long commitIndex = sample.view().nodes().stream()
                .mapToLong(nodeStatus ->
                        nodeStatus.status() == null ? 0 : nodeStatus.status().getCommittedIndex())
                .max()
                .orElse(0);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (PrintStream out = new PrintStream(bytes, false, StandardCharsets.UTF_8)) {
            TextTable<Node>.Printer printer = NODES.printer(streams.withOut(out), columns);
            sample.view()
                    .nodes()
                    .forEach(nodeStatus ->
                            printer.add(new Node(nodeStatus, sample.capacity().get(nodeStatus.node()), commitIndex)));
            // Prints the heading and the rows that were added.
            printer.begin();
        }
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
