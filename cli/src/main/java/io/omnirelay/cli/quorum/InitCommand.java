package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.Hosts;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.files.OffSiteReminder;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum init}: creates the configuration, certificates and administrator credential of a new quorum
 * (a cluster of registry servers) with one node per host. The operator then distributes the files and starts the nodes.
 */
@Command(
        name = "init",
        description = "Creates the files of a new quorum, one node per host, and starts nothing.",
        footer = {
            "",
            "Every node listens on PORT (HTTPS), +1 (gRPC), +2 (Raft), +3 (node to node) of its host.",
            "A node starts with: omnirelay server run --config DIR/node-N/server.yaml"
        })
@IgnoredOptions({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose", "--json", "--output"})
@SuppressWarnings("NullAway.Init") // The parent and the hosts are set by picocli.
final class InitCommand implements Callable<Integer> {
    private static final int BASE_PORT_MAX = 65_535 - NodeSpec.PORTS_PER_NODE + 1;

    @ParentCommand
    QuorumCommand quorum;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            required = true,
            split = ",",
            description = "Name or IP address of a node's host; 1, 3, 5 or 7 of them.")
    List<String> hosts;

    @Option(
            names = "--shared-host",
            paramLabel = "HOST",
            split = ",",
            description =
                    "A name that resolves to any node, such as a load balancer's: every certificate is valid for it.")
    List<String> sharedHosts = List.of();

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "HTTPS port of every node. Default: ${DEFAULT-VALUE}.")
    int basePort = 9440;

    @Override
    public Integer call() throws IOException {
        check(hosts, sharedHosts, basePort);
        Layout layout = quorum.newLayout();
        if (QuorumFiles.exist(layout)) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    layout.directory() + " already contains a quorum",
                    "Specify an empty or new directory with --data.");
        }
        QuorumFiles.checkUsable(layout);
        QuorumFiles.create(layout, NodeSpec.onHosts(Hosts.canonical(hosts), basePort), Hosts.canonical(sharedHosts));
        quorum.streams().out().println("Created a new quorum of " + hosts.size() + " in " + layout.directory());
        quorum.streams().out().println("The administrator's token is in " + layout.adminToken());
        // Remind the operator to keep an off-site copy of the keys.
        quorum.streams().out().println(OffSiteReminder.created(layout));
        return 0;
    }

    static void check(List<String> hosts, List<String> sharedHosts, int basePort) {
        if (hosts.size() > 7 || hosts.size() % 2 == 0) {
            throw RegistryException.invalid(
                    "--host: " + hosts.size() + " hosts are not a valid quorum size", "Specify 1, 3, 5 or 7 hosts.");
        }
        if (new HashSet<>(Hosts.canonical(hosts)).size() < hosts.size()) {
            throw RegistryException.invalid(
                    "--host: '" + String.join(",", hosts) + "' lists a host twice",
                    "Specify a different host for each node.");
        }
        // Throws if a host name is invalid.
        sharedHosts.forEach(Hosts::canonical);
        if (basePort < 1 || basePort > BASE_PORT_MAX) {
            throw QuorumErrors.basePortOutOfRange(basePort, BASE_PORT_MAX);
        }
    }
}
