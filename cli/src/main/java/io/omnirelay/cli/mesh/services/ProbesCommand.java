package io.omnirelay.cli.mesh.services;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.v1.ListProbeHistoryRequest;
import io.meshkit.v1.ListProbesRequest;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeResults;
import io.meshkit.v1.ProbeServiceGrpc;
import io.meshkit.v1.RunProbeRequest;
import io.omnirelay.cli.common.EveryNode;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.tables.ProbeTexts;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh probes}: lists and runs probes, the health self-checks of the registry's nodes. Each node has
 * its own results, so the command calls all of them unless {@code --node} names one.
 */
@Command(
        name = "probes",
        description = "Shows and runs the self-checks of all nodes, or of --node.",
        addMethodSubcommands = false)
@IgnoredOptions("--consistency")
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class ProbesCommand {
    @ParentCommand
    MeshCommand mesh;

    private List<ProbeResult> printedResults = List.of();

    @Command(description = "Shows the last result of each probe.")
    int list(
            @Option(names = "--tag", paramLabel = "KEY=VALUE", description = "Only probes with this tag. Repeatable.")
                    @Nullable
                    Map<String, String> tags) {
        return callAndPrint(
                ProbeServiceGrpc.getListProbesMethod(),
                ListProbesRequest.getDefaultInstance(),
                tags == null ? Map.of() : tags);
    }

    @Command(description = "Runs a probe now; exits with 6 if it fails.")
    int run(@Parameters(paramLabel = "NAME", description = "The probe's name.") String name) {
        int exitCode = callAndPrint(
                ProbeServiceGrpc.getRunProbeMethod(),
                RunProbeRequest.newBuilder().setName(name).build(),
                Map.of());
        return exitCode == 0 ? ProbeTexts.exitCode(printedResults) : exitCode;
    }

    @Command(description = "Shows the last 100 results of a probe.")
    int history(@Parameters(paramLabel = "NAME", description = "The probe's name.") String name) {
        return callAndPrint(
                ProbeServiceGrpc.getListProbeHistoryMethod(),
                ListProbeHistoryRequest.newBuilder().setName(name).build(),
                Map.of());
    }

    private <Q extends Message> int callAndPrint(
            MethodDescriptor<Q, ProbeResults> method, Q request, Map<String, String> tags) {
        return new EveryNode(mesh.global(), mesh.streams()).callEach(method, request, responses -> {
            printedResults = responses.stream()
                    .flatMap(response -> response.getResultsList().stream())
                    .filter(result -> result.getTagsMap().entrySet().containsAll(tags.entrySet()))
                    .toList();
            ProbeTexts.print(printedResults, mesh.global(), mesh.streams());
        });
    }
}
