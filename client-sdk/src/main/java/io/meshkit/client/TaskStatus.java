package io.meshkit.client;

import io.meshkit.api.RegistryException;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link BackgroundTask} at one moment.
 *
 * @param name tells the task from others of its kind, such as a peer id or the name of a lock; may be empty
 * @param since when the task entered the state
 * @param lastProblem the cause of the state if {@link #hasProblem} is true. Otherwise it is the last problem that the
 *     task had, or null if it had none. An exception from the application's code is the cause of this one
 */
public record TaskStatus(
        Kind kind,
        String name,
        State state,
        Instant since,
        @Nullable RegistryException lastProblem) {
    /** The kinds of task. Later releases may add more. */
    public enum Kind {
        REGISTRATION,
        LEASE,
        CANDIDACY,
        LOCK,
        LEADER_LOOP,
        SHARD_OWNER,
        SHARD_ROUTER,
        WATCH,
        INFORMER,
        SERVICE_CACHE,
        LIVE_CONFIG,
        CONFIG_REPORTER,
        CREDENTIAL_MONITOR,
        CERTIFICATE_KEEPER,
        /** Calls the client's observers, and its {@code onCall} and {@code onDowngrade} listeners. */
        EVENT_DISPATCHER;

        /** Returns how logs and messages call a task of this kind, such as "leader loop billing". */
        public String title(String taskName) {
            return (name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + taskName).strip();
        }
    }

    /** The states of a task. */
    public enum State {
        /** The task has neither succeeded nor failed yet. */
        STARTING,
        /** The task works. A lost connection changes this state only if it is not restored within three seconds. */
        RUNNING,
        /** The task works, but a callback has thrown an exception or is blocked, or a value cannot be used. */
        DEGRADED,
        /** The task has failed, and tries again with backoff. */
        RETRYING,
        /** The task has reached an end that its class documents, such as a lost lease. It does not try again. */
        STOPPED,
        /** The task or its client was closed, or the task has completed. */
        CLOSED
    }

    /** Returns true if the task is degraded, retrying or stopped. */
    public boolean hasProblem() {
        return state == State.DEGRADED || state == State.RETRYING || state == State.STOPPED;
    }

    /** Returns a line such as {@code leader loop billing is retrying: FORBIDDEN: …}. */
    @Override
    public String toString() {
        String summary = kind.title(name) + " is " + state.name().toLowerCase(Locale.ROOT);
        return hasProblem() && lastProblem != null ? summary + ": " + lastProblem.getMessage() : summary;
    }
}
