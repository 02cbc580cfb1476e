package io.omnirelay.cli.context;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code omnirelay version}: prints the version of the CLI and of each node of the selected quorum (the cluster of
 * registry servers).
 */
@Command(
        name = "version",
        description = "Shows the version of this command and of each node.",
        footer = {"", "It fails only if a quorum is selected and none of its nodes answers."})
@IgnoredOptions("--consistency")
public final class VersionCommand implements Callable<Integer> {
    public static final String VERSION = BuildVersion.read();

    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);

    /**
     * One line of output.
     *
     * @param featureLevel the version number that the quorum has agreed on, which enables new features; 0 in the CLI's
     *     row
     */
    private record Row(String name, String version, int featureLevel) {
        Mapping json() {
            return Mapping.of("node", name).with("version", version).with("featureLevel", featureLevel);
        }
    }

    private static final TextTable<Row> VERSIONS = TextTable.<Row>builder()
            .name("COMPONENT", Row::name)
            .important("VERSION", Row::version)
            .text("FEATURE-LEVEL", row -> row.featureLevel() == 0 ? "" : Integer.toString(row.featureLevel()))
            .build();

    @Mixin
    GlobalOptions global = new GlobalOptions();

    @Option(names = "--client", description = "Show only the version of this command.")
    boolean clientOnly;

    private final Streams streams;
    private final List<Row> servers = new ArrayList<>();

    public VersionCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() {
        ContextResolver resolver = ContextResolver.resolve(global.context(), streams);
        try {
            // Query the nodes if the user selected a quorum, or if the default quorum's client.yaml exists.
            if (!clientOnly
                    && (resolver.source() != ContextResolver.Source.DEFAULT || Files.exists(resolver.clientYaml()))) {
                queryNodes();
            }
        } finally {
            print();
        }
        return 0;
    }

    /** Queries all nodes in parallel, so that unresponsive nodes share one timeout. */
    private void queryNodes() {
        try (Session session = Session.ofOneRegion(global, streams, TIMEOUT_DEFAULT)) {
            List<String> nodes = global.node() == null
                    ? session.client().endpoints().stream().map(Endpoint::node).toList()
                    : List.of(global.node());
            Map<String, CompletableFuture<GetQuorumStatusResponse>> responses = new LinkedHashMap<>();
            nodes.forEach(node -> responses.put(
                    node,
                    session.client()
                            .callAsync(
                                    QuorumServiceGrpc.getGetQuorumStatusMethod(),
                                    GetQuorumStatusRequest.getDefaultInstance(),
                                    session.settings().withNode(node))));
            Map<String, RegistryException> failures = new LinkedHashMap<>();
            responses.forEach((node, response) -> {
                try {
                    // A node that reports no feature level is at level 1.
                    servers.add(new Row(
                            node,
                            response.join().getVersion(),
                            Math.max(1, response.join().getFeatureLevel())));
                } catch (CompletionException e) {
                    failures.put(
                            node,
                            e.getCause() instanceof RegistryException registryError
                                    ? registryError
                                    : RegistryException.of(
                                            ErrorCode.INTERNAL,
                                            "unexpected error while querying a node's version: " + e,
                                            "To check the nodes, run: omnirelay quorum status",
                                            e));
                }
            });
            if (servers.isEmpty()) {
                RegistryException firstFailure = failures.values().iterator().next();
                if (firstFailure.code() != ErrorCode.FORBIDDEN) {
                    throw firstFailure;
                }
                streams.note("this credential may not read the quorum's status, which has the versions of the nodes");
                return;
            }
            failures.forEach((node, failure) -> streams.note(
                    node + " did not report its version: " + failure.detail().getMessage()));
        }
    }

    private void print() {
        if (global.format() == Format.TABLE) {
            VERSIONS.print(
                    Stream.concat(Stream.of(new Row("client", VERSION, 0)), servers.stream())
                            .toList(),
                    streams.withRows(global.rows()));
        } else {
            Mapping json = Mapping.of("client", Mapping.of("version", VERSION))
                    .with("servers", servers.stream().map(Row::json).toList());
            streams.out().print(Json.format(global.format(), new Inline(json)));
        }
        streams.flush();
    }
}
