package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.config.ReleaseHandlers;
import io.meshkit.domain.config.Rollbacks;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.GetConfigVersionRequest;
import io.meshkit.v1.GetConfigVersionResponse;
import io.meshkit.v1.ListConfigHistoryRequest;
import io.meshkit.v1.ListConfigHistoryResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.PutConfigRequest;
import io.omnirelay.cli.adapters.ConfigAdapter;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.file.ConfigContent;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.UnifiedDiff;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes whole config documents (named configuration files in the registry) over one session, on behalf of
 * the {@code mesh config} commands.
 */
record Documents(MeshCommand mesh, Session session) {
    ConfigDocument readCurrent(String name) {
        return getCurrent(name).getConfig();
    }

    /** Returns the version with this revision. If it is the current one, that needs no right to read the history. */
    ConfigDocument readReviewed(String name, long revision, boolean allowWithdrawn) {
        return Optional.ofNullable(findExisting(name))
                .map(ConfigReleases::current)
                .filter(current -> current.getMeta().getModRevision() == revision)
                .orElseGet(() -> {
                    GetConfigVersionResponse earlier = getVersion(name, revision);
                    // The registry that stores the copy may be another one, which cannot know this.
                    ErrorDetail refusal =
                            allowWithdrawn ? null : Rollbacks.checkNotWithdrawn(name, earlier.getVersion());
                    if (refusal != null) {
                        throw new RegistryException(refusal);
                    }
                    return earlier.getConfig();
                });
    }

    ConfigDocument read(String name, long revision) {
        return getVersion(name, revision).getConfig();
    }

    GetConfigResponse getCurrent(String name) {
        return session.call(
                ConfigServiceGrpc.getGetConfigMethod(),
                GetConfigRequest.newBuilder().setName(name).build());
    }

    GetConfigVersionResponse getVersion(String name, long revision) {
        return session.call(
                ConfigServiceGrpc.getGetConfigVersionMethod(),
                GetConfigVersionRequest.newBuilder()
                        .setName(name)
                        .setRevision(revision)
                        .build());
    }

    /** Returns the current document, or null if there is none or the caller may not read it. */
    @Nullable
    ConfigDocument findExisting(String name) {
        return readIfAllowed(name).filter(ConfigDocument::hasMeta).orElse(null);
    }

    /** Returns the current document, or the default instance if there is none. Empty if the caller may not read it. */
    Optional<ConfigDocument> readIfAllowed(String name) {
        try {
            return Optional.of(session.client().config().get(name));
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return Optional.of(ConfigDocument.getDefaultInstance());
            }
            if (e.code() == ErrorCode.FORBIDDEN) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Writes the content and prints the result. For a dry run or an approval request, also prints a diff. */
    ConfigMutationResponse write(
            PutConfigRequest.Builder request, @Nullable ConfigDocument existing, MutationOptions options) {
        var method = ConfigServiceGrpc.getPutConfigMethod();
        ConfigMutationResponse response = session.call(method, request.build(), options);
        mesh.printMutation(method, response);
        printPreview(existing, response.getConfig(), options);
        return response;
    }

    /** Starts to release the content gradually, and prints the result. Returns the document's record. */
    ConfigDocument release(ConfigDocument content, ConfigReleasePlan plan, PurgedFlag purged, MutationFlags flags) {
        var method = ConfigServiceGrpc.getReleaseConfigMethod();
        ConfigMutationResponse response = session.call(
                method,
                ConfigAdapter.releaseRequest(content, plan).toBuilder()
                        .setAllowPurged(purged.isAllowed)
                        .build(),
                flags.options());
        ConfigDocument record = response.getConfig();
        if (!ConfigReleases.isRunning(record.getRelease())) {
            // The content is current already, so how an earlier release has ended does not matter.
            mesh.print(response, () -> printOutcome(response, false));
        } else {
            printRelease(response);
            printPreview(record, ConfigReleases.candidate(record), flags.options());
            if (!flags.changesNothing()) {
                mesh.streams()
                        .note(
                                "the registry carries out the release; to see where it stands, run: omnirelay mesh config status "
                                        + record.getName());
            }
        }
        return record;
    }

    /** Prints the result of a command that changes a release. */
    void printRelease(ConfigMutationResponse response) {
        mesh.print(response, () -> printOutcome(response, response.getConfig().hasRelease()));
    }

    private void printOutcome(ConfigMutationResponse response, boolean withRelease) {
        ConfigDocument record = response.getConfig();
        Streams streams = mesh.streams();
        if (streams.rows() == Streams.Rows.NAMES) {
            mesh.printDetails(record);
            return;
        }
        MutationResult result = response.getResult();
        streams.out().println("config " + record.getName() + ": " + MeshCommand.outcome("changed", result));
        MeshCommand.printRequirements(result, streams);
        if (withRelease && !result.getDryRun() && result.getApprovalId().isEmpty()) {
            streams.out().println(ConfigStatusView.describe(record.getRelease()));
        }
    }

    private void printPreview(@Nullable ConfigDocument existing, ConfigDocument newDocument, MutationOptions options) {
        if (options.getDryRun() || options.getRequestApproval()) {
            printDiff(existing, newDocument);
        }
    }

    void printDiff(@Nullable ConfigDocument existing, ConfigDocument newDocument) {
        Streams streams = mesh.streams();
        if (mesh.global().format() == Format.TABLE && streams.rows() != Streams.Rows.NAMES) {
            UnifiedDiff.print(
                    UnifiedDiff.diff(
                            existing == null ? "/dev/null" : label(existing),
                            existing == null ? "" : ConfigContent.text(existing),
                            newDocument.getName(),
                            ConfigContent.text(newDocument)),
                    streams);
        }
    }

    GetConfigVersionResponse getByNumber(String name, long number) {
        return session.call(
                ConfigServiceGrpc.getGetConfigVersionMethod(),
                GetConfigVersionRequest.newBuilder()
                        .setName(name)
                        .setVersion(number)
                        .build());
    }

    static ListConfigHistoryRequest historyRequest(String name) {
        return ListConfigHistoryRequest.newBuilder()
                .setName(name)
                .setWithCandidates(true)
                .build();
    }

    ListConfigHistoryResponse history(String name) {
        return session.call(ConfigServiceGrpc.getListConfigHistoryMethod(), historyRequest(name));
    }

    /** Fails as a write would, before the user has spent time on it. */
    static void requireNoRelease(@Nullable ConfigDocument record) {
        ErrorDetail refusal = ReleaseHandlers.checkNotReleasing(record);
        if (refusal != null) {
            throw new RegistryException(refusal);
        }
    }

    static String historyHint(String name) {
        return "To list the versions, run: omnirelay mesh config history " + ShellWord.quote(name);
    }

    /** Returns the label of a version in a diff: NAME@REVISION. */
    static String label(ConfigDocument config) {
        return config.getName() + "@" + ConfigReleases.current(config).getMeta().getModRevision();
    }
}
