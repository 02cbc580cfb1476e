package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigVersion;
import io.omnirelay.cli.adapters.ConfigAdapter;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MutationFlags;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() {
        if (targetRevision != null && targetVersion != null) {
            throw OptionValues.conflict("--to", "--to-version");
        }
        if (targetRevision == null && targetVersion == null) {
            undoLastChange();
            return 0;
        }
        long requestedNumber = targetRevision != null ? targetRevision : Objects.requireNonNull(targetVersion);
        if (requestedNumber < 1) {
            throw OptionValues.invalid(
                    targetRevision != null ? "--to" : "--to-version",
                    Long.toString(requestedNumber),
                    "a number from omnirelay mesh config history");
        }
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            ConfigDocument oldDocument = targetRevision != null
                    ? readRevision(documents, targetRevision)
                    : session.client()
                            .config()
                            .version(name, documents.revisionOfVersion(name, requestedNumber, "--to"));
            ConfigDocument existing = documents.findExisting(name);
            long versionNumber = oldDocument.getMeta().getVersion();
            // The value of --to is also a valid version number, so the user may have confused the two.
            if (versionNumber != requestedNumber
                    && existing != null
                    && requestedNumber <= existing.getMeta().getVersion()) {
                config.mesh
                        .streams()
                        .note("revision " + requestedNumber + " is version " + versionNumber + "; for version "
                                + requestedNumber + ", use --to-version " + requestedNumber);
            }
            // The labels come from the old version only if the document does not exist.
            flags.createsOnly = existing == null && flags.ifMatch.isEmpty();
            restore(documents, oldDocument, existing);
        }
        return 0;
    }

    private void undoLastChange() {
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            ConfigDocument existing = documents.findExisting(name);
            Documents.requireNoRelease(existing);
            List<ConfigVersion> newestFirst = session.client().config().history(name).stream()
                    // The history also has the versions that restoring a backup has undone.
                    .dropWhile(version -> existing != null
                            && version.getRevision()
                                    != ConfigReleases.current(existing)
                                            .getMeta()
                                            .getModRevision())
                    .toList();
            if (newestFirst.size() < 2 || newestFirst.get(1).getDeleted()) {
                throw RegistryException.precondition(
                        "config " + name + " has no previous version, because it has not changed since it was created",
                        Documents.historyHint(name));
            }
            ConfigVersion current = newestFirst.getFirst();
            ConfigVersion previous = newestFirst.get(1);
            // A change that someone else applies in the meantime must not be overwritten.
            if (current.getDeleted()) {
                flags.createsOnly = true;
            } else if (flags.ifMatch.isEmpty()) {
                // A release changes the etag without making a new current version.
                flags.ifMatch =
                        Long.toString(existing != null ? existing.getMeta().getModRevision() : current.getRevision());
            }
            config.mesh
                    .streams()
                    .note("the previous version is " + previous.getVersion() + ", at revision "
                            + previous.getRevision());
            restore(documents, session.client().config().version(name, previous.getRevision()), existing);
        }
    }

    /** The labels stay unchanged, unless the document was deleted: then the old version's labels are restored. */
    private void restore(Documents documents, ConfigDocument oldDocument, @Nullable ConfigDocument existing) {
        documents.write(
                ConfigAdapter.putRequest(oldDocument)
                        .putAllSetLabels(
                                existing == null ? oldDocument.getMeta().getLabelsMap() : Map.of()),
                existing,
                flags.options());
    }

    private ConfigDocument readRevision(Documents documents, long revision) {
        try {
            return documents.session().client().config().version(name, revision);
        } catch (RegistryException e) {
            boolean isUnknown = e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.COMPACTED;
            if (!isUnknown || documents.revisionsOfVersion(name, revision).isEmpty()) {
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
