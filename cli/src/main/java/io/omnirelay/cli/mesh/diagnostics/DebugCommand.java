package io.omnirelay.cli.mesh.diagnostics;

import io.meshkit.v1.DowngradeEvent;
import io.meshkit.v1.ListDowngradeEventsRequest;
import io.meshkit.v1.ListDowngradeEventsResponse;
import io.meshkit.v1.TransportServiceGrpc;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.transport.json.ProtoJson;
import io.omnirelay.transport.json.ProtoJson.Defaults;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh debug}: lists or polls a node's downgrade events. A downgrade is a call that used a transport
 * or encoding other than the preferred one, such as JSON over HTTP/2.
 */
@Command(name = "debug", description = "Shows diagnostics for troubleshooting.", addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
public final class DebugCommand {
    private static final long POLL_MS = 1_000;

    private static final TextTable<DowngradeEvent> EVENTS = TextTable.<DowngradeEvent>builder()
            .number("ID", DowngradeEvent::getId)
            .text(
                    "TIME",
                    event -> Instant.ofEpochSecond(event.getTime().getSeconds()).toString())
            .text("REASON", event -> event.getReason() + (event.getRefused() ? ", refused" : ""))
            .text("ENDPOINT", DowngradeEvent::getEndpoint)
            .text("TRANSPORT", DowngradeEvent::getTransport)
            .text("ENCODING", DowngradeEvent::getEncoding)
            .text("REMOTE", DowngradeEvent::getRemote)
            .number("CALLS", DowngradeEvent::getCalls)
            .build();

    @ParentCommand
    MeshCommand mesh;

    @Command(
            name = "downgrade-events",
            description = {
                "Lists recent calls to a node (--node, or any) that used a transport other than the preferred one.",
                "One event represents all calls of the same kind within 10 s."
            })
    int downgradeEvents(
            @Option(names = "--after", paramLabel = "ID", description = "Only events after this one.") long afterId,
            @Option(names = "--limit", paramLabel = "N", description = "Maximum number of events. Default: 100.")
                    int limit,
            @Option(
                            names = "--watch",
                            description =
                                    "Keep printing events until interrupted; with --json, one object per line. Specify"
                                            + " --node, because each node has its own events.")
                    boolean watch) {
        try (Session session = mesh.session()) {
            ListDowngradeEventsResponse page = fetchPage(session, afterId, limit);
            if (!watch) {
                printPage(page);
                return 0;
            }
            while (true) {
                printEvents(page.getEventsList());
                // Stops when standard output is closed, for example at the end of a pipe.
                if (mesh.streams().out().checkError()) {
                    return 0;
                }
                if (page.getEventsCount() == 0) {
                    Thread.sleep(POLL_MS);
                }
                page = fetchPage(session, page.getLastId(), limit);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }

    private static ListDowngradeEventsResponse fetchPage(Session session, long afterId, int limit) {
        return session.call(
                TransportServiceGrpc.getListDowngradeEventsMethod(),
                ListDowngradeEventsRequest.newBuilder()
                        .setAfter(afterId)
                        .setLimit(limit)
                        .build());
    }

    private void printPage(ListDowngradeEventsResponse page) {
        switch (mesh.global().format()) {
            case JSON -> mesh.streams().out().println(Json.indented(page));
            case YAML -> mesh.streams().out().print(Json.yamlWithDefaults(page));
            case TABLE -> printEvents(page.getEventsList());
        }
    }

    private void printEvents(List<DowngradeEvent> events) {
        if (mesh.global().format() != Format.TABLE) {
            events.forEach(event -> mesh.streams().out().println(ProtoJson.printToString(event, Defaults.OMIT)));
        } else if (!events.isEmpty()) {
            TextTable<DowngradeEvent>.Printer printer = EVENTS.printer(mesh.streams());
            events.forEach(printer::add);
            printer.finish();
        }
    }
}
