package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.LocalRegions;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import io.omnirelay.cli.quorum.process.NodeProcess;
import io.omnirelay.cli.quorum.process.StopOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum down}: stops the registry nodes that run on this machine, and kills those that do not exit
 * within the grace period. It exits with 1 if a node could not be stopped.
 */
@Command(
        name = "down",
        description =
                "Stops the nodes of a quorum on this machine, or only the one named by --node. Their data are kept.",
        footer = {"", "With several regions, it stops all of them; --data DIR/REGION stops one."})
@IgnoredOptions({"--timeout", "--consistency", "--transport", "--verbose", "--json", "--output"})
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
final class DownCommand implements Callable<Integer> {

    @ParentCommand
    QuorumCommand quorum;

    @Option(
            names = "--grace",
            paramLabel = "SECONDS",
            description = "How long a node may take to stop before it is killed. Default: ${DEFAULT-VALUE}.")
    int graceSeconds = 20;

    @Override
    public Integer call() throws IOException {
        ContextResolver resolver = quorum.resolveLocalContext();
        Optional<LocalRegions> regions = resolver.regions();
        if (regions.isPresent()) {
            int exitCode = 0;
            for (var region : quorum.regionLayouts(regions.get()).entrySet()) {
                exitCode = Math.max(exitCode, stop(region.getValue(), region.getKey() + "/"));
            }
            return exitCode;
        }
        Layout layout = Layout.of(resolver.directory());

        if (!QuorumFiles.exist(layout)) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "no quorum in " + layout.directory(),
                    "Specify the quorum's directory with --data.");
        }
        resolver.noteImplicitSelection(quorum.streams());
        return stop(layout, "");
    }

    /**
     * Stops the nodes of one quorum.
     *
     * @param prefix the text to print before each node's name
     */
    private int stop(Layout layout, String prefix) throws IOException {
        // NodeMarks lists the node directories, and knows which nodes were removed from the quorum.
        NodeMarks marks = new NodeMarks(layout);
        String onlyNode = quorum.global().node();
        if (onlyNode != null && !marks.nodes().contains(onlyNode)) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "no node " + onlyNode + " in " + layout.directory(),
                    QuorumErrors.specifyOneOf(marks.nodes()));
        }
        List<NodeProcess> nodes = marks.nodes().stream()
                .map(node -> new NodeProcess(layout, node))
                .filter(node -> onlyNode == null || node.node().equals(onlyNode))
                .filter(node -> !marks.isRemoved(node.node()) || node.find().isPresent())
                .toList();
        Duration grace = Duration.ofSeconds(graceSeconds);
        List<StopOutcome> outcomes = nodes.parallelStream()
                .map(node -> node.find()
                        .map(process -> node.stop(process, grace))
                        .orElseGet(
                                () -> node.isDataLocked() ? StopOutcome.PROCESS_NOT_VISIBLE : StopOutcome.NOT_RUNNING))
                .toList();
        for (int i = 0; i < nodes.size(); i++) {
            quorum.streams()
                    .out()
                    .println(outcomes.get(i).describe(prefix + nodes.get(i).node(), grace));
        }
        return outcomes.stream().anyMatch(StopOutcome::isStillRunning) ? ErrorCode.INTERNAL.exitCode() : 0;
    }
}
