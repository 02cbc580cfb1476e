package io.omnirelay.cli.quorum;

import io.meshkit.client.Endpoint;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.doctor.Report;
import io.omnirelay.cli.ops.members.Addresses;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.Seen;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Table;
import io.omnirelay.cli.output.Visible;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shows what the nodes report about the quorum: a table with notes, JSON or YAML. */
final class StatusView {
    private static final int HASH_SHOWN = 12;

    private static final Table<Seen> TABLE = Table.<Seen>builder()
            .text("NODE", Seen::node)
            .state("STATE", StatusView::state)
            .state("ROLE", seen -> text(seen, GetQuorumStatusResponse::getRole))
            .text("LEADER", seen -> text(seen, GetQuorumStatusResponse::getLeader))
            .text("TERM", seen -> text(seen, status -> Long.toString(status.getTerm())))
            .text("COMMITTED", seen -> text(seen, status -> Long.toString(status.getCommittedIndex())))
            .text("APPLIED", seen -> text(seen, status -> Long.toString(status.getAppliedIndex())))
            .text("REVISION", seen -> text(seen, status -> Long.toString(status.getRevision())))
            .text("HASH", seen -> text(seen, status -> cut(status.getStateHash())))
            .text("UPTIME", seen -> text(seen, status -> Names.of(status.getUptime())))
            .build();

    private StatusView() {}

    /** @param ready whether the whole quorum is ready, even if the view is of one node */
    static void print(QuorumView view, boolean ready, Format format, Streams streams) {
        if (format == Format.TABLE) {
            table(view, streams);
        } else {
            String json = json(view, ready);
            streams.out().print(Json.in(format, json));
        }
    }

    /** The quorums of several regions, by their names. */
    static void print(Map<String, QuorumView> regions, Format format, Streams streams) {
        if (format == Format.TABLE) {
            regions.forEach((name, view) -> {
                streams.out().println("Region " + name);
                table(view, streams);
                streams.out().println();
            });
            streams.out().println("Roles and lag: omnirelay mesh replication status");
            return;
        }
        StringJoiner each = new StringJoiner(",\n");
        regions.forEach((name, view) -> each.add(Json.quote(name) + ": " + json(view, view.ready())));
        String json = "{\n  \"ready\": " + regions.values().stream().allMatch(QuorumView::ready)
                + ",\n  \"regions\": {\n" + each.toString().indent(4) + "  }\n}";
        streams.out().print(Json.in(format, json));
    }

    private static void table(QuorumView view, Streams streams) {
        Table<Seen>.Printer printer = TABLE.printer(streams);
        view.nodes().forEach(printer::add);
        printer.finish();
        Set<String> hints = new LinkedHashSet<>();
        for (Seen seen : view.nodes()) {
            if (seen.error() != null) {
                streams.out()
                        .println(seen.node() + ": "
                                + Visible.paragraph(seen.error().getMessage()));
                hints.add(seen.error().getHint());
            }
        }
        view.findings().stream()
                .filter(Finding::isWarning)
                .forEach(finding -> streams.out().println(Visible.paragraph(finding.line())));
        LevelNote.of(view).ifPresent(streams.out()::println);
        view.nodes().stream()
                .flatMap(seen -> seen.status() == null ? Stream.empty() : seen.status().getWarningsList().stream())
                .distinct()
                .forEach(warning -> streams.out().println("warning: " + Visible.line(warning)));
        hints.stream().filter(hint -> !hint.isEmpty()).forEach(streams.out()::println);
    }

    /** Reports how client.yaml differs from the members: it belongs to the user, and no command changes it. */
    static void compare(QuorumView view, List<Endpoint> named, Path clientYaml, PrintStream out) {
        named.stream()
                .filter(endpoint -> view.removed().contains(endpoint.node()))
                .forEach(endpoint -> out.println(
                        clientYaml + " still names " + endpoint.node() + ", which was removed from the quorum"));
        view.nodes().stream()
                .filter(seen -> !seen.named())
                .flatMap(seen -> view.member(seen.node()).stream())
                .map(Addresses::endpointOf)
                .forEach(endpoint -> out.println(clientYaml + " does not name " + endpoint.node() + " yet: {node: "
                        + endpoint.node() + ", host: " + endpoint.host() + ", httpsPort: " + endpoint.httpsPort()
                        + ", grpcPort: " + endpoint.grpcPort() + "}"));
    }

    static String json(QuorumView view, boolean ready) {
        List<String> nodes = new ArrayList<>();
        for (Seen seen : view.nodes()) {
            String inner = seen.status() == null
                    ? "\"node\": " + Json.quote(seen.node()) + ",\n  \"error\": "
                            + (seen.error() == null ? "null" : Json.of(seen.error()))
                    : members(Json.of(seen.status()));
            nodes.add(("{\n  \"up\": " + (seen.status() != null) + ",\n  " + inner + "\n}")
                    .indent(4)
                    .stripTrailing());
        }
        return "{\n  \"ready\": " + ready + ",\n  \"leader\": " + Json.quote(view.leader()) + ",\n  \"problems\": "
                + Report.json(
                        view.findings().stream().filter(Finding::isWarning).toList(), 2)
                + ",\n  \"nodes\": [\n" + String.join(",\n", nodes) + "\n  ]\n}";
    }

    /** The text between the braces of a JSON object. */
    private static String members(String object) {
        String text = object.strip();
        return text.substring(1, text.length() - 1).strip();
    }

    private static String state(Seen seen) {
        if (seen.status() == null) {
            return seen.running() ? "silent" : "down";
        }
        return seen.ready() ? "ready" : "not ready";
    }

    private static String text(Seen seen, Function<GetQuorumStatusResponse, String> value) {
        return seen.status() == null ? "" : value.apply(seen.status());
    }

    private static String cut(String hash) {
        return hash.length() > HASH_SHOWN ? hash.substring(0, HASH_SHOWN) : hash;
    }
}
