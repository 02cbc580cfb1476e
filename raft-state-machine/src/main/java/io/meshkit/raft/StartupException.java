package io.meshkit.raft;

import io.meshkit.storage.CorruptionException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the Raft member cannot start with its data directory or configuration. Nothing was changed, and the
 * message includes a hint for the operator.
 */
public final class StartupException extends Exception {
    /** The advice for a member whose data are damaged or lost. */
    public static final String LOST_DATA_HINT =
            "If omnirelay quorum status shows that a majority is serving without this node, move its data directory"
                    + " aside and start it: it rejoins automatically and copies their data. Otherwise keep the"
                    + " directory, and see docs/operations/recovery.md.";

    private static final long serialVersionUID = 1L;

    private final String reason;
    private final String hint;
    private final int exitStatus;

    public StartupException(String message, String hint) {
        this(message, hint, null);
    }

    public StartupException(String message, String hint, @Nullable Throwable cause) {
        this(message, hint, 1, cause);
    }

    private StartupException(String message, String hint, int exitStatus, @Nullable Throwable cause) {
        super(message + ". " + hint, cause);
        this.reason = message;
        this.hint = hint;
        this.exitStatus = exitStatus;
    }

    /** Creates the exception for a damaged file, with a {@link CorruptionException} as its cause. */
    public static StartupException corrupted(Path file, String detail) {
        CorruptionException damage = new CorruptionException(file, detail);
        return new StartupException(String.valueOf(damage.getMessage()), LOST_DATA_HINT, damage);
    }

    /** Creates the exception for a member that was removed from the quorum and can never start again. */
    public static StartupException removed(NodeId self) {
        return new StartupException(
                self + " was removed from the quorum",
                "To bring it back, move its data directory aside, and add it under a node id that has never been used.",
                FatalHandler.REMOVED_STATUS,
                null);
    }

    /** Returns the status with which the process should exit. */
    public int exitStatus() {
        return exitStatus;
    }

    /** The message without the hint. */
    public String reason() {
        return reason;
    }

    /** What the operator can do about it. */
    public String hint() {
        return hint;
    }
}
