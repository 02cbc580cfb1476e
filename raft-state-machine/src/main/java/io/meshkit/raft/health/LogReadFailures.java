package io.meshkit.raft.health;

import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.log.LogVerifier;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the Raft log for corruption after the leader has failed to read entries for a follower, and reports any damage
 * to the {@link FatalHandler}. Ratis itself would retry forever without naming the damaged file. Thread-safe.
 */
public final class LogReadFailures {
    private static final Logger LOG = LoggerFactory.getLogger(LogReadFailures.class);

    private final ReplicaConfig config;
    private final FatalHandler fatalHandler;
    private final AtomicBoolean verifying = new AtomicBoolean();

    public LogReadFailures(ReplicaConfig config, FatalHandler fatalHandler) {
        this.config = config;
        this.fatalHandler = fatalHandler;
    }

    /** Starts a verification in the background, unless one is running. */
    public void onReadFailure() {
        if (verifying.compareAndSet(false, true)) {
            Thread.ofPlatform().name("log-verifier-" + config.self()).daemon().start(this::verify);
        }
    }

    private void verify() {
        try {
            LogVerifier.verify(config, bytes -> {});
        } catch (CorruptionException e) {
            fatalHandler.corrupted(e);
        } catch (IOException e) {
            LOG.warn(
                    "Failed to check the Raft log for corruption after a read error. Check this disk:"
                            + " followers cannot catch up from this node while its log is unreadable",
                    e);
        } finally {
            verifying.set(false);
        }
    }
}
