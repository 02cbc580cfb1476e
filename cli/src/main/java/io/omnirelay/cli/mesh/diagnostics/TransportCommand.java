package io.omnirelay.cli.mesh.diagnostics;

import io.meshkit.v1.DowngradeCount;
import io.meshkit.v1.GetTransportStatsRequest;
import io.meshkit.v1.GetTransportStatsResponse;
import io.meshkit.v1.NegotiatedCalls;
import io.meshkit.v1.OpenCalls;
import io.meshkit.v1.TransportConnections;
import io.meshkit.v1.TransportException;
import io.meshkit.v1.TransportPolicyStatus;
import io.meshkit.v1.TransportServiceGrpc;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.TextTable;
import java.io.PrintStream;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh transport}: prints a node's call and connection counts by transport and encoding, and the
 * status of its transport policy, which lists the allowed and the preferred transports and encodings. A downgrade is a
 * call that did not use the preferred ones. The "live document" is the part of the policy that is stored in the
 * registry.
 */
@Command(
        name = "transport",
        description = "Shows which transports clients use to reach the nodes.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
public final class TransportCommand {
    private static final TextTable<NegotiatedCalls> CALLS = TextTable.<NegotiatedCalls>builder()
            .text("ENDPOINT", NegotiatedCalls::getEndpoint)
            .text("TRANSPORT", NegotiatedCalls::getTransport)
            .text("ENCODING", NegotiatedCalls::getEncoding)
            .number("CALLS", NegotiatedCalls::getCalls)
            .number("REFUSED", NegotiatedCalls::getRefused)
            .build();

    @ParentCommand
    MeshCommand mesh;

    @Command(
            description = "Shows the transports that a node (--node, or any) has negotiated since it started, and its"
                    + " transport policy.")
    int stats() {
        try (Session session = mesh.session()) {
            GetTransportStatsResponse stats = session.call(
                    TransportServiceGrpc.getGetTransportStatsMethod(), GetTransportStatsRequest.getDefaultInstance());
            switch (mesh.global().format()) {
                case JSON -> mesh.streams().out().println(Json.indented(stats));
                case YAML -> mesh.streams().out().print(Json.yamlWithDefaults(stats));
                case TABLE -> printTable(stats);
            }
        }
        return 0;
    }

    private void printTable(GetTransportStatsResponse stats) {
        TextTable<NegotiatedCalls>.Printer printer = CALLS.printer(mesh.streams());
        stats.getNegotiatedList().forEach(printer::add);
        printer.finish();
        PrintStream out = mesh.streams().out();
        out.println();
        out.println("node:         " + stats.getNode());
        out.println("connections:  "
                + stats.getConnectionsList().stream()
                        .map(TransportCommand::formatConnections)
                        .collect(Collectors.joining(", ")));
        out.println("open calls:   "
                + stats.getOpenCallsList().stream()
                        .map(TransportCommand::formatOpenCalls)
                        .collect(Collectors.joining(", ")));
        out.println("downgrades:   " + formatDowngrades(stats));
        printPolicy(stats.getPolicy(), out);
    }

    private static String formatConnections(TransportConnections counts) {
        return counts.getProtocol() + " " + counts.getOpen() + " open of " + counts.getOpened();
    }

    private static String formatOpenCalls(OpenCalls counts) {
        return counts.getTransport() + " " + counts.getOpen();
    }

    private static String formatDowngrades(GetTransportStatsResponse stats) {
        if (stats.getDowngradesCount() == 0) {
            return "none";
        }
        return stats.getDowngradesList().stream()
                        .map(TransportCommand::formatDowngradeCount)
                        .collect(Collectors.joining(", "))
                + String.format(Locale.ROOT, " (%.1f %% of the calls)", stats.getDowngradeRatio() * 100);
    }

    private static String formatDowngradeCount(DowngradeCount counts) {
        return counts.getReason() + " " + counts.getCalls();
    }

    private static void printPolicy(TransportPolicyStatus policy, PrintStream out) {
        out.println("policy:       " + policy.getEndpoints() + " endpoints, " + policy.getViolations() + " violations, "
                + policy.getWarnings() + " warnings, live document: " + policy.getLiveDocument());
        for (TransportException exception : policy.getExceptionsList()) {
            out.println("exception:    " + exception.getTarget() + ", approved by " + exception.getApprovedBy() + ", "
                    + (exception.getDaysToExpiry() < 0 ? "expired" : exception.getDaysToExpiry() + " days left"));
        }
    }
}
