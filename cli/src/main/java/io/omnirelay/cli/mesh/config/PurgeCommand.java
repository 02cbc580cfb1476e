package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.config.ConfigPurgeKind;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionState;
import io.meshkit.v1.ListConfigHistoryResponse;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.PurgeConfigResponse;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.tables.RecordTables;
import io.omnirelay.cli.output.Streams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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
            "It needs mesh.admin and --reason, and cannot be undone. The registry refuses that content from",
            "then on. The command fails if a member is down, or has not rewritten its files after 5 minutes."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class PurgeCommand implements Callable<Integer> {
    /** Enough for a node to replace its log file, and to rewrite a store of a few gigabytes. */
    private static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(5);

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
            description =
                    "Purge all content but the current one, also from versions that config history no longer lists.")
    boolean all;

    @Option(
            names = "--force",
            description = "Have the nodes rewrite their files even if the history has nothing to remove.")
    boolean force;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() {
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
            PurgeConfigRequest.Builder request = PurgeConfigRequest.newBuilder()
                    .setName(name)
                    .setAll(all)
                    .setForce(force)
                    .addAllRevisions(revisions);
            ListConfigHistoryResponse before = history(config.mesh, session, name);
            versions.forEach(number -> request.addRevisions(revisionOf(documents, before, number)));
            flags.confirm("purge", name, config.mesh.streams());
            PurgeConfigResponse response =
                    session.call(ConfigServiceGrpc.getPurgeConfigMethod(), request.build(), flags.options());
            config.mesh.print(response, () -> print(response, before));
            if (all
                    && before.getVersionsList().stream()
                            .anyMatch(
                                    version -> version.getState() == ConfigVersionState.CONFIG_VERSION_STATE_CURRENT)) {
                config.mesh.streams().note("the current version stays, and so do earlier ones with the same content");
            }
            if (!flags.changesNothing()) {
                printLimits();
                new PurgeProgress(config.mesh, session, response.getResult().getRevision())
                        .await(Objects.requireNonNullElse(config.mesh.global().timeout(), TIMEOUT_DEFAULT));
            }
        }
        return 0;
    }

    /** A version that is purged already cannot be read, but the history lists it. */
    private long revisionOf(Documents documents, ListConfigHistoryResponse history, long number) {
        List<ConfigVersion> listed = history.getVersionsList().stream()
                .filter(version -> version.getVersion() == number)
                .toList();
        return (listed.size() == 1
                        ? listed.getFirst()
                        : documents.getByNumber(name, number).getVersion())
                .getRevision();
    }

    /** Returns the versions that a purge concerns. A document that was deleted long ago has none. */
    public static ListConfigHistoryResponse history(MeshCommand mesh, Session session, String name) {
        try {
            return new Documents(mesh, session).history(name);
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
        if (flags.changesNothing()) {
            streams.out().print(PurgePreview.ofListed(response.getConfigPurge(), history.getVersionsList()));
            return;
        }
        // The content is removed in the background, so this shows the history as it will be.
        RecordTables.CONFIG_VERSIONS.print(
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
                The purge does not reach:
                  - other documents, versions that differ in any byte, labels and reasons;
                  - earlier backups and exports, and copies of data directories. Save a new backup, and then delete them;
                  - the files, caches and logs of instances that received the content.
                Other regions remove the content when they have replicated the purge.
                """);
    }
}
