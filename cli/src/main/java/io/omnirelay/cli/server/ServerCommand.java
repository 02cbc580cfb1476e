package io.omnirelay.cli.server;

import io.meshkit.v1.ListSettingsReloadsRequest;
import io.meshkit.v1.ListSettingsReloadsResponse;
import io.meshkit.v1.ReloadSettingsRequest;
import io.meshkit.v1.SettingChange;
import io.meshkit.v1.SettingsReload;
import io.meshkit.v1.SettingsServiceGrpc;
import io.omnirelay.cli.common.EveryNode;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.transport.internal.formats.Mapping;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code omnirelay server reload} and {@code reloads}, which make running nodes reload their settings and list past
 * reloads. All other arguments of {@code omnirelay server} are passed to the server program instead.
 */
@Command(
        name = "server",
        description = "Runs one node of the registry in the foreground: server run --config FILE.",
        addMethodSubcommands = false)
@IgnoredOptions("--consistency")
public final class ServerCommand {
    /** The subcommands that this class handles. */
    public static final Set<String> COMMANDS = Set.of("reload", "reloads");

    /** One configuration reload of one node. */
    private record Row(String node, SettingsReload reload) {}

    private static final TextTable<Row> RELOADS = TextTable.<Row>builder()
            .text("NODE", Row::node)
            .text(
                    "TIME",
                    row -> Instant.ofEpochSecond(row.reload().getTime().getSeconds())
                            .toString())
            .state("OUTCOME", row -> row.reload().getOutcome())
            .prose("SETTINGS", row -> formatSettings(row.reload()))
            .text("BY", row -> row.reload().getRequestedBy())
            .build();

    @Mixin
    GlobalOptions global = new GlobalOptions();

    private final Streams streams;

    public ServerCommand(Streams streams) {
        this.streams = streams;
    }

    @Command(
            description = {
                "Lists the configuration reloads of the nodes (or --node), newest first, and the settings that need a"
                        + " restart."
            })
    int reloads() {
        return new EveryNode(global, streams)
                .callEach(
                        SettingsServiceGrpc.getListSettingsReloadsMethod(),
                        ListSettingsReloadsRequest.getDefaultInstance(),
                        this::show);
    }

    @Command(
            description = {
                "Reloads the configuration files of the nodes (or --node) now."
                        + " A node whose file is invalid keeps its settings, and reports why."
            })
    int reload() {
        return new EveryNode(global, streams)
                .callEach(
                        SettingsServiceGrpc.getReloadSettingsMethod(),
                        ReloadSettingsRequest.getDefaultInstance(),
                        responses -> show(responses.stream()
                                .map(response -> ListSettingsReloadsResponse.newBuilder()
                                        .setNode(response.getNode())
                                        .addReloads(response.getReload())
                                        .addAllWaiting(response.getReload().getWaitingList())
                                        .build())
                                .toList()));
    }

    private void show(List<ListSettingsReloadsResponse> nodes) {
        if (global.format() != Format.TABLE) {
            streams.out().print(Json.format(global.format(), Mapping.of("nodes", nodes)));
            return;
        }
        RELOADS.print(
                nodes.stream()
                        .flatMap(node -> node.getReloadsList().stream().map(reload -> new Row(node.getNode(), reload)))
                        .toList(),
                streams.withRows(global.rows()));
        nodes.stream()
                // The "waiting" settings have changed in the files, but take effect only after a restart.
                .filter(node -> node.getWaitingCount() > 0)
                .forEach(node -> streams.out()
                        .println(Visible.escapeLine(
                                node.getNode() + " needs a restart to apply " + formatChanges(node.getWaitingList()))));
    }

    private static String formatSettings(SettingsReload reload) {
        return Stream.concat(
                        reload.getProblemsList().stream(),
                        reload.getChangesList().stream().map(ServerCommand::formatChange))
                .collect(Collectors.joining("; "));
    }

    private static String formatChanges(List<SettingChange> changes) {
        return changes.stream().map(ServerCommand::formatChange).collect(Collectors.joining("; "));
    }

    private static String formatChange(SettingChange change) {
        Function<String, String> displayValue = value -> value.isEmpty() ? "nothing" : value;
        return change.getSetting() + " " + displayValue.apply(change.getFrom()) + " -> "
                + displayValue.apply(change.getTo());
    }
}
