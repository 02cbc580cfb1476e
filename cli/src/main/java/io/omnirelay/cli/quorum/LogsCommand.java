package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.LocalRegions;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.process.LogReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum logs}: prints or follows the log files of the nodes that {@code quorum up} started on this
 * machine. If there are several, each line begins with its node's name.
 */
@Command(name = "logs", description = "Prints the logs of the nodes on this machine, whether or not they are running.")
@IgnoredOptions({"--timeout", "--consistency", "--transport", "--verbose", "--json", "--output"})
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
final class LogsCommand implements Callable<Integer> {
    private static final long POLL_MS = 200;

    @ParentCommand
    QuorumCommand quorum;

    @Parameters(paramLabel = "NODE", arity = "0..*", description = "Only these nodes. Default: all.")
    List<String> nodes = List.of();

    @Option(
            names = {"-n", "--tail"},
            paramLabel = "N",
            description = "How many of the last lines of each node to print. Default: ${DEFAULT-VALUE}.")
    int tail = 100;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new lines until interrupted.")
    boolean follow;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (tail < 0) {
            throw OptionValues.invalid("--tail", Integer.toString(tail), "a number of lines, or 0 for only new ones");
        }
        Streams streams = quorum.streams();
        Map<String, LogReader> readers = new LinkedHashMap<>();
        for (Map.Entry<String, Path> log : filterRequested(findLogFiles()).entrySet()) {
            readers.put(log.getKey(), LogReader.ofLastLines(log.getValue(), tail));
        }
        if (!follow) {
            print(readers, streams);
            return 0;
        }
        CountDownLatch stopped = new CountDownLatch(1);
        try (Interrupt interrupt = new Interrupt(stopped::countDown, streams, ExitCode.OK)) {
            do {
                print(readers, streams);
            } while (!streams.out().checkError() && !stopped.await(POLL_MS, TimeUnit.MILLISECONDS));
        }
        return 0;
    }

    private static void print(Map<String, LogReader> readers, Streams streams) throws IOException {
        for (Map.Entry<String, LogReader> reader : readers.entrySet()) {
            String prefix = readers.size() == 1 ? "" : reader.getKey() + " | ";
            reader.getValue().readNew(line -> streams.out().println(prefix + Visible.escapeLines(line)));
        }
    }

    /** Returns the log file of each node, by its name, which is {@code REGION/NODE} in a multi-region setup. */
    private Map<String, Path> findLogFiles() throws IOException {
        ContextResolver resolver = quorum.resolveLocalContext();
        Optional<LocalRegions> regions = resolver.regions();
        Map<String, Path> logs = new LinkedHashMap<>();
        if (regions.isEmpty()) {
            addNodeLogs(logs, Layout.of(resolver.directory()), "");
        } else {
            for (var region : quorum.regionLayouts(regions.get()).entrySet()) {
                addNodeLogs(logs, region.getValue(), region.getKey() + "/");
            }
        }
        if (logs.values().stream().noneMatch(Files::exists)) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "no logs found: no node in " + resolver.directory() + " was started by quorum up",
                    "Specify the quorum's directory with --data. For a node that runs as a service or in a container,"
                            + " use journalctl or kubectl logs.");
        }
        // Prints which quorum is used if the user did not name it explicitly.
        resolver.noteImplicitSelection(quorum.streams());
        return logs;
    }

    private static void addNodeLogs(Map<String, Path> logs, Layout layout, String prefix) throws IOException {
        // NodeMarks lists the nodes that have a configuration in the quorum's directory.
        new NodeMarks(layout).nodes().forEach(node -> logs.put(prefix + node, layout.consoleLog(node)));
    }

    private Map<String, Path> filterRequested(Map<String, Path> logs) {
        String option = quorum.global().node();
        List<String> requestedNodes = nodes.isEmpty() && option != null ? List.of(option) : nodes;
        for (String node : requestedNodes) {
            if (logs.keySet().stream().noneMatch(name -> matchesName(name, node))) {
                throw RegistryException.of(
                        ErrorCode.NOT_FOUND,
                        "no node " + node + " on this machine",
                        QuorumErrors.specifyOneOf(logs.keySet()));
            }
        }
        logs.keySet()
                .removeIf(name -> !requestedNodes.isEmpty()
                        && requestedNodes.stream().noneMatch(node -> matchesName(name, node)));
        return logs;
    }

    private static boolean matchesName(String name, String node) {
        return name.equals(node) || name.endsWith("/" + node);
    }
}
