package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.GetConfigStatusRequest;
import io.meshkit.v1.GetConfigStatusResponse;
import io.meshkit.v1.RecordMeta;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Visible;
import java.time.Duration;
import java.util.Optional;

/** Shows the progress of one release until it ends. It outlasts elections and outages, as the release does. */
final class ReleaseFollower {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Documents documents;
    private final String name;
    private final RecordMeta candidate;
    private String lastLine = "";

    ReleaseFollower(Documents documents, ConfigDocument record) {
        this.documents = documents;
        this.name = record.getName();
        this.candidate = record.getRelease().getCandidate();
        // The command that has started the release has printed this.
        this.lastLine =
                ConfigReleases.isRunning(record.getRelease()) ? ConfigStatusView.describe(record.getRelease()) : "";
    }

    /** @throws RegistryException PRECONDITION_FAILED unless the candidate is promoted */
    void awaitPromotion() throws InterruptedException {
        Optional<ConfigRelease> ended = poll();
        while (ended.isEmpty()) {
            Thread.sleep(POLL_INTERVAL);
            ended = poll();
        }
        if (ended.get().getState() != ConfigReleaseState.CONFIG_RELEASE_STATE_PROMOTED) {
            throw RegistryException.precondition(
                    "version " + candidate.getVersion() + " of config " + name + " was not promoted"
                            + (ended.get().getOutcome().isEmpty()
                                    ? ""
                                    : ": " + ended.get().getOutcome()),
                    "Check with config status whether an instance needs a restart to go back. To see who had the candidate, run: omnirelay mesh config history "
                            + ShellWord.quote(name) + " --release " + candidate.getVersion());
        }
        show(ConfigStatusView.describe(ended.get()));
    }

    /** Returns the release if it has ended. */
    private Optional<ConfigRelease> poll() {
        try {
            GetConfigStatusResponse status = documents
                    .session()
                    .call(
                            ConfigServiceGrpc.getGetConfigStatusMethod(),
                            GetConfigStatusRequest.newBuilder()
                                    .setName(name)
                                    .setLimit(1)
                                    .build());
            if (!status.getRelease().getCandidate().equals(candidate)) {
                return Optional.of(fromHistory());
            }
            if (!ConfigReleases.isRunning(status.getRelease())) {
                return Optional.of(status.getRelease());
            }
            show((ConfigStatusView.describe(status.getRelease()) + " " + status.getReleaseProgress()).strip());
        } catch (RegistryException e) {
            if (!e.code().retryable()) {
                throw e;
            }
            show("The registry does not answer; still following the release.");
        }
        return Optional.empty();
    }

    /** The document has been written again since the last poll. */
    private ConfigRelease fromHistory() {
        ConfigVersion version =
                documents.getVersion(name, candidate.getModRevision()).getVersion();
        return version.getRelease().toBuilder()
                .setState(version.getReleaseState())
                .setCandidate(candidate)
                .build();
    }

    private void show(String line) {
        if (!line.equals(lastLine)) {
            lastLine = line;
            documents.mesh().streams().err().println(Visible.escapeLine(line));
            documents.mesh().streams().flush();
        }
    }
}
