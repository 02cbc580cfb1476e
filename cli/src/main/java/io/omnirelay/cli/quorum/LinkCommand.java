package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.LinkFiles;
import io.omnirelay.cli.quorum.files.OffSiteReminder;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum link}: prepares the files of a quorum (a cluster of registry servers) for replication with
 * the quorums of other regions. It issues the certificate that the nodes present to other regions, and adds those
 * regions' CAs to the trusted ones. It changes only local files, and calls no server.
 */
@Command(
        name = "link",
        description = "Prepares a quorum's files for replication with other regions.",
        footer = {
            "",
            "Creates the certificate with which its nodes call other regions, trusts their servers and their client"
                    + " CA, and adds the settings. Run it for each quorum. Running it again renews a certificate that"
                    + " is past half its lifetime."
        })
@IgnoredOptions({"--timeout", "--consistency", "--node", "--transport", "--verbose", "--json", "--output"})
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
final class LinkCommand implements Callable<Integer> {
    @ParentCommand
    QuorumCommand quorum;

    @Option(
            names = "--trust",
            paramLabel = "FILE|DIR",
            description =
                    "tls/ca.pem of another region's quorum (not a secret), or that quorum's directory. Repeatable.")
    List<Path> trust = List.of();

    @Override
    public Integer call() throws IOException {
        ContextResolver resolver = quorum.resolveLocalContext();
        Layout layout = Layout.of(resolver.directory());
        if (!QuorumFiles.exist(layout) || !Files.exists(layout.tls("ca.key"))) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    layout.directory() + " does not contain a quorum with its CA key, tls/ca.key",
                    "Set --data to the directory that quorum init or quorum up created.");
        }
        resolver.noteImplicitSelection(quorum.streams());
        List<Path> changedFiles = new LinkFiles(layout)
                .link(trust.stream().map(LinkFiles.Authorities::of).toList());
        PrintStream out = quorum.streams().out();
        if (changedFiles.isEmpty()) {
            out.println("The files in " + layout.directory() + " need no change.");
            return 0;
        }
        out.println("Written in " + layout.directory() + ":");
        changedFiles.forEach(file -> out.println("  " + layout.directory().relativize(file)));
        out.println("Copy them to the nodes' hosts, and restart the running nodes.");
        if (changedFiles.contains(layout.tls("ca.pem"))) {
            out.println("Clients need the new tls/ca.pem to follow a failover.");
            out.println("Existing join tokens refer to the old tls/ca.pem: reissue those that are still needed.");
        }
        out.println(OffSiteReminder.changed(layout));
        return 0;
    }
}
