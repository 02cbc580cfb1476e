package io.omnirelay.cli.quorum;

import io.meshkit.client.Endpoint;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.omnirelay.cli.doctor.DoctorReport;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.ops.members.Addresses;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Prints the output of {@code quorum status}: each node's state as a table with warnings and hints, or as JSON or YAML.
 */
final class StatusView {
    private static final int HASH_PREFIX_LENGTH = 12;

    private static final TextTable<NodeStatus> TABLE = TextTable.<NodeStatus>builder()
            .text("NODE", NodeStatus::node)
            .state("STATE", StatusView::state)
            .state("ROLE", nodeStatus -> text(nodeStatus, GetQuorumStatusResponse::getRole))
            .text("LEADER", nodeStatus -> text(nodeStatus, GetQuorumStatusResponse::getLeader))
            .text("TERM", nodeStatus -> text(nodeStatus, status -> Long.toString(status.getTerm())))
            .text("COMMITTED", nodeStatus -> text(nodeStatus, status -> Long.toString(status.getCommittedIndex())))
            .text("APPLIED", nodeStatus -> text(nodeStatus, status -> Long.toString(status.getAppliedIndex())))
            .text("REVISION", nodeStatus -> text(nodeStatus, status -> Long.toString(status.getRevision())))
            .text("HASH", nodeStatus -> text(nodeStatus, status -> abbreviate(status.getStateHash())))
            .text("UPTIME", nodeStatus -> text(nodeStatus, status -> Names.format(status.getUptime())))
            .build();

    private StatusView() {}

    /**
     * Prints the status of one quorum (registry cluster).
     *
     * @param view the statuses that were collected from the nodes
     * @param ready whether the whole quorum is ready, even if the view has only one node
     */
    static void print(QuorumView view, boolean ready, Format format, Streams streams) {
        if (format == Format.TABLE) {
            printTable(view, streams);
        } else {
            streams.out().print(Json.format(format, json(view, ready)));
        }
    }

    /** Prints the quorums of several regions, which are keyed by name. */
    static void print(Map<String, QuorumView> regions, Format format, Streams streams) {
        if (format == Format.TABLE) {
            regions.forEach((name, view) -> {
                streams.out().println("Region " + name);
                printTable(view, streams);
                streams.out().println();
            });
            streams.out().println("Roles and lag: omnirelay mesh replication status");
            return;
        }
        Mapping regionsJson = new Mapping();
        regions.forEach((name, view) -> regionsJson.put(name, json(view, view.isServing())));
        boolean ready = regions.values().stream().allMatch(QuorumView::isServing);
        streams.out().print(Json.format(format, Mapping.of("ready", ready).with("regions", regionsJson)));
    }

    private static void printTable(QuorumView view, Streams streams) {
        TextTable<NodeStatus>.Printer printer = TABLE.printer(streams);
        view.nodes().forEach(printer::add);
        printer.finish();
        Set<String> hints = new LinkedHashSet<>();
        for (NodeStatus nodeStatus : view.nodes()) {
            if (nodeStatus.error() != null) {
                streams.out()
                        .println(nodeStatus.node() + ": "
                                + Visible.escapeParagraph(nodeStatus.error().getMessage()));
                hints.add(nodeStatus.error().getHint());
            } else if (nodeStatus.isOnlySeenByLeader()) {
                hints.add(
                        "A member that is only 'up' responds to the leader, but its own address cannot be reached from here.");
            }
        }
        view.findings().stream()
                .filter(Finding::isWarning)
                .forEach(finding -> streams.out().println(Visible.escapeParagraph(finding.toLine())));
        // Says whether a rolling upgrade can be finalized.
        FeatureLevelNote.build(view).ifPresent(streams.out()::println);
        view.nodes().stream()
                .flatMap(nodeStatus ->
                        nodeStatus.status() == null ? Stream.empty() : nodeStatus.status().getWarningsList().stream())
                .distinct()
                .forEach(warning -> streams.out().println("warning: " + Visible.escapeLine(warning)));
        hints.stream().filter(hint -> !hint.isEmpty()).forEach(streams.out()::println);
    }

    /** Prints how the endpoints in client.yaml differ from the current members. */
    static void printEndpointDifferences(
            QuorumView view, List<Endpoint> configuredEndpoints, Path clientYaml, PrintStream out) {
        configuredEndpoints.stream()
                .filter(endpoint -> view.removed().contains(endpoint.node()))
                .forEach(endpoint -> out.println(
                        clientYaml + " still lists " + endpoint.node() + ", which was removed from the quorum"));
        view.nodes().stream()
                .filter(nodeStatus -> !nodeStatus.isConfigured())
                .flatMap(nodeStatus -> view.member(nodeStatus.node()).stream())
                .map(Addresses::endpointOf)
                .forEach(endpoint -> out.println(clientYaml + " does not list " + endpoint.node() + " yet: {node: "
                        + endpoint.node() + ", host: " + endpoint.host() + ", httpsPort: " + endpoint.httpsPort()
                        + ", grpcPort: " + endpoint.grpcPort() + "}"));
    }

    private static Mapping json(QuorumView view, boolean ready) {
        List<Finding> problems =
                view.findings().stream().filter(Finding::isWarning).toList();
        return Mapping.of("ready", ready)
                .with("leader", view.leader())
                .with("problems", DoctorReport.toJson(problems))
                .with("nodes", view.nodes().stream().map(StatusView::json).toList());
    }

    private static Object json(NodeStatus nodeStatus) {
        if (nodeStatus.status() != null) {
            return JsonWriter.merged(Mapping.of("up", true), nodeStatus.status());
        }
        return Mapping.of("up", nodeStatus.isOnlySeenByLeader())
                .with("node", nodeStatus.node())
                .with("error", nodeStatus.error() == null ? JsonWriter.raw("null") : nodeStatus.error());
    }

    private static String state(NodeStatus nodeStatus) {
        if (nodeStatus.isOnlySeenByLeader()) {
            return "up";
        }
        if (nodeStatus.status() == null) {
            // "Silent" means that the process is running but did not respond.
            return nodeStatus.running() ? "silent" : "down";
        }
        return nodeStatus.ready() ? "ready" : "not ready";
    }

    private static String text(NodeStatus nodeStatus, Function<GetQuorumStatusResponse, String> value) {
        return nodeStatus.status() == null ? "" : value.apply(nodeStatus.status());
    }

    private static String abbreviate(String hash) {
        return hash.length() > HASH_PREFIX_LENGTH ? hash.substring(0, HASH_PREFIX_LENGTH) : hash;
    }
}
