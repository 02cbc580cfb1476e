package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionState;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RecordChange;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.FirstAttempt;
import io.omnirelay.cli.mesh.MutationFlags;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh config rollback}: writes an earlier version of a config document as its new version. The
 * earlier one is selected either by revision (the registry-wide change counter) or by version number (the document's
 * own counter), and is by default the previous one.
 */
@Command(
        name = "rollback",
        description = {
            "Undoes the last change or deletion of a document, or returns to an earlier version.",
            "The old content is written as a new version, so a second rollback undoes the first."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class RollbackCommand implements Callable<Integer> {
    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = ConfigCommand.NAME_HELP)
    String name;

    @Option(
            names = "--to",
            paramLabel = "REVISION",
            description = "The revision of the version, as config history shows it.")
    @Nullable
    Long targetRevision;

    @Option(
            names = "--to-version",
            paramLabel = "N",
            description = "The number of the version, as the console and config history show it. Default: the"
                    + " previous version.")
    @Nullable
    Long targetVersion;

    @Option(
            names = "--allow-withdrawn",
            description = "Use the version even if its release was aborted, or a restore has undone it.")
    boolean allowWithdrawn;

    @Mixin
    PurgedFlag purged;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() {
        if (targetRevision != null && targetVersion != null) {
            throw OptionValues.conflict("--to", "--to-version");
        }
        Long number = targetRevision != null ? targetRevision : targetVersion;
        if (number != null && number < 1) {
            throw OptionValues.invalid(
                    targetRevision != null ? "--to" : "--to-version",
                    number.toString(),
                    "a number from omnirelay mesh config history");
        }
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            Optional<RecordChange> firstAttempt = FirstAttempt.find(session, flags, "config", name);
            ConfigDocument existing = firstAttempt
                    .map(change -> change.getBefore().getConfig())
                    .or(() -> documents.readIfAllowed(name))
                    .filter(ConfigDocument::hasMeta)
                    .orElse(null);
            Documents.requireNoRelease(existing);
            long revision;
            if (targetRevision != null) {
                revision = checkRevision(documents, targetRevision, existing);
            } else if (targetVersion != null) {
                revision =
                        documents.getByNumber(name, targetVersion).getVersion().getRevision();
            } else {
                revision = previousRevision(
                        documents,
                        existing,
                        firstAttempt
                                .map(change ->
                                        change.getAfter().getConfig().getMeta().getModRevision())
                                .orElse(Long.MAX_VALUE));
            }
            flags.createsOnly = existing == null && flags.ifMatch.isEmpty();
            documents.write(
                    PutConfigRequest.newBuilder()
                            .setName(name)
                            .setFromRevision(revision)
                            .setAllowWithdrawn(allowWithdrawn)
                            .setAllowPurged(purged.isAllowed),
                    existing,
                    flags.options());
        }
        return 0;
    }

    /** @param writtenAt the revision that an earlier attempt has written; the history from there on does not count */
    private long previousRevision(Documents documents, @Nullable ConfigDocument existing, long writtenAt) {
        ConfigVersion last = existing == null
                ? documents.history(name).getVersionsList().stream()
                        .filter(version -> version.getRevision() < writtenAt)
                        .findFirst()
                        .orElse(ConfigVersion.getDefaultInstance())
                : documents
                        .getVersion(
                                name, ConfigReleases.current(existing).getMeta().getModRevision())
                        .getVersion();
        // A restore removes a document without a deletion.
        long revision = existing == null && !last.getDeleted() ? last.getRevision() : last.getPreviousRevision();
        if (revision == 0) {
            throw RegistryException.precondition(
                    "config " + name + " has no previous version that is still kept", Documents.historyHint(name));
        }
        if (existing != null) {
            // A change that someone else applies in the meantime must not be overwritten.
            flags.requireUnchanged(existing.getMeta());
        }
        ConfigVersion previous = documents.getVersion(name, revision).getVersion();
        boolean isCertain = previous.getState() != ConfigVersionState.CONFIG_VERSION_STATE_UNSPECIFIED;
        config.mesh
                .streams()
                .note("the previous version " + (isCertain ? "is " : "is uncertain, and may be ")
                        + previous.getVersion() + ", at revision " + revision);
        return revision;
    }

    /** Returns the revision, after pointing out that the user may have meant the version with that number. */
    private long checkRevision(Documents documents, long revision, @Nullable ConfigDocument existing) {
        boolean mayBeANumber =
                existing != null && revision <= existing.getMeta().getVersion();
        try {
            long number = documents.getVersion(name, revision).getVersion().getVersion();
            if (mayBeANumber && number != revision) {
                config.mesh
                        .streams()
                        .note("revision " + revision + " is version " + number + "; for version " + revision
                                + ", use --to-version " + revision);
            }
            return revision;
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND || !mayBeANumber) {
                throw e;
            }
            throw RegistryException.of(
                    e.code(),
                    e.detail().getMessage(),
                    "The option --to takes a revision. For version " + revision + ", use --to-version " + revision
                            + ".",
                    e);
        }
    }
}
