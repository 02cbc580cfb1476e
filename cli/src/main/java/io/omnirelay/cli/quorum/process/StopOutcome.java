package io.omnirelay.cli.quorum.process;

import java.time.Duration;

/** The result of stopping a node on this machine. */
public enum StopOutcome {
    STOPPED,
    KILLED,
    NOT_RUNNING,
    SURVIVED_KILL,
    /** A process that this user cannot see holds the lock on the node's data directory. */
    PROCESS_NOT_VISIBLE;

    public boolean isStillRunning() {
        return this == SURVIVED_KILL || this == PROCESS_NOT_VISIBLE;
    }

    /** Returns the line to print for a node that was given {@code grace} to stop. */
    public String describe(String node, Duration grace) {
        return switch (this) {
            case STOPPED -> node + " stopped";
            case KILLED -> node + " killed: it did not end within " + grace.toSeconds() + " s";
            case NOT_RUNNING -> node + " was not running";
            case SURVIVED_KILL -> node + " is still running after SIGKILL; check whether its disk is stalled";
            case PROCESS_NOT_VISIBLE ->
                node + " is running, but its process is not visible from here;"
                        + " stop it as the user, or in the container, that started it";
        };
    }
}
