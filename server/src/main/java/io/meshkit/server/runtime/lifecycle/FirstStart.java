package io.meshkit.server.runtime.lifecycle;

import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether an empty data directory is a member's first start, or lost data. A marker beside the directory
 * outlasts the loss of the data, and {@code node.new-until} that of the whole disk.
 */
public record FirstStart(ServerConfig config) {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

    /** Returns true if the member may start with an empty data directory. */
    public boolean isPossible(Instant now) {
        if (config.initialState() != ServerConfig.InitialState.NEW) {
            return config.initialState() == ServerConfig.InitialState.JOIN;
        }
        if (isMarked()) {
            return false;
        }
        if (now.isAfter(config.newUntil())) {
            LOG.warn("The time node.new-until has passed, so an empty data directory means lost data."
                    + " If this quorum has never run, remove that setting from every member");
            return false;
        }
        return true;
    }

    /** Records that the member has data. */
    public void mark() {
        try {
            if (!isMarked()) {
                SecretFiles.write(marker(), content());
            }
        } catch (IOException e) {
            if (config.initialState() == ServerConfig.InitialState.NEW
                    && config.newUntil().equals(Instant.MAX)) {
                LOG.warn(
                        "Failed to write {}, so this member would not notice the loss of its data."
                                + " Set node.initial-state to existing",
                        marker(),
                        e);
            }
        }
    }

    private boolean isMarked() {
        try {
            return Files.readString(marker()).equals(content());
        } catch (IOException e) {
            return false;
        }
    }

    private Path marker() {
        Path data = config.dataDirectory().toAbsolutePath().normalize();
        return data.resolveSibling(data.getFileName() + ".started");
    }

    /** Names the quorum, so that another one can be created in the same place. */
    private String content() {
        return config.node() + " of the quorum " + config.clusterId() + " has run here.\n";
    }
}
