package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.config.ConfigPurgeKind;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ListConfigHistoryResponse;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.PurgeConfigResponse;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.tables.Tables;
import io.omnirelay.cli.output.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay mesh config purge}: removes the content of earlier versions for good, and says what is left to do. */
@Command(
        name = "purge",
        description = "Removes the content of earlier versions of a document for good, for example a password.",
        footer = {
            "",
            "First store a version without the secret, or delete the document. The history keeps who wrote",
            "each version, when and why. The document's past approval requests lose their content too.",
            "It needs mesh.admin and --reason, and cannot be undone."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class PurgeCommand implements Callable<Integer> {
    private static final long POLL_MS = 200;

    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = ConfigCommand.NAME_HELP)
    String name;

    @Option(
            names = "--versions",
            paramLabel = "N",
            split = ",",
            description = "The numbers of the versions, such as 3,4.")
    List<Long> versions = new ArrayList<>();

    @Option(names = "--revisions", paramLabel = "REVISION", split = ",", description = "The revisions of the versions.")
    List<Long> revisions = new ArrayList<>();

    @Option(
            names = "--all",
            description = "Purge every version except the current one, also those that config history no longer lists.")
    boolean all;

    @Option(
            names = "--force",
            description =
                    "Purge even if the document has no history, for example after a rejected request to create it.")
    boolean force;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() throws InterruptedException {
        if (all != (versions.isEmpty() && revisions.isEmpty())) {
            throw RegistryException.invalid(
                    "a purge needs either --all, or versions to purge",
                    "Specify --versions, --revisions or --all. " + Documents.historyHint(name));
        }
        if (flags.reason.isBlank()) {
            throw OptionValues.missing("--reason", "why the content is removed");
        }
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            PurgeConfigRequest.Builder request =
                    PurgeConfigRequest.newBuilder().setName(name).setAll(all).addAllRevisions(revisions);
            versions.forEach(number -> request.addRevisions(documents.revisionOfVersion(name, number, "--revisions")));
            if (!force && history(session).getVersionsCount() == 0) {
                throw RegistryException.of(
                        ErrorCode.NOT_FOUND,
                        "config " + name + " does not exist, and has no history",
                        "Check its name. To purge its approval requests and the nodes' files anyway, add --all --force.");
            }
            flags.confirm("purge", name, config.mesh.streams());
            PurgeConfigResponse response =
                    session.call(ConfigServiceGrpc.getPurgeConfigMethod(), request.build(), flags.options());
            while (!flags.changesNothing() && history(session).getPurging()) {
                Thread.sleep(POLL_MS);
            }
            config.mesh.print(response, () -> print(response, history(session)));
            if (!flags.changesNothing()) {
                printLimits();
            }
        }
        return 0;
    }

    private ListConfigHistoryResponse history(Session session) {
        try {
            return new Documents(config.mesh, session).history(name);
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return ListConfigHistoryResponse.getDefaultInstance();
        }
    }

    private void print(PurgeConfigResponse response, ListConfigHistoryResponse history) {
        Streams streams = config.mesh.streams();
        streams.out().println("config " + name + ": " + MeshCommand.outcome("purged", response.getResult()));
        MeshCommand.printRequirements(response.getResult(), streams);
        // A dry run shows the history as it would be.
        Tables.CONFIG_VERSIONS.print(
                history.getVersionsList().stream()
                        .map(version -> version.toBuilder()
                                .setPurged(!version.getDeleted()
                                        && ConfigPurgeKind.covers(response.getConfigPurge(), version.getRevision()))
                                .build())
                        .toList(),
                streams);
    }

    private void printLimits() {
        Streams streams = config.mesh.streams();
        streams.flush();
        streams.err().print("""
                Change the password or key now: whoever could read the document may have it.
                No read in this region returns the content any more. Other regions follow as they replicate, and each running
                node rewrites its files, normally within a minute. A node that is down does so when it is back.
                The purge does not reach:
                - other versions and documents with the same text, or labels and reasons;
                - earlier backups and exports, and copies of data directories, such as damaged data that a node has set aside;
                - the files, caches and logs of instances that received the content.
                """);
    }
}
