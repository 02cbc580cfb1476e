package io.meshkit.client.internal.supervision;

import io.meshkit.client.internal.threads.ApplicationCode;
import org.jspecify.annotations.Nullable;

/**
 * Calls one of the application's listeners, handlers or suppliers on behalf of a task. The task is degraded while the
 * call is blocked, and from an exception until the next call that returns. Thread-safe.
 */
public record Callback(String description, ApplicationCode origin, Supervision supervision, SupervisedTask task) {
    /** Calls the code on one of the SDK's threads, whose interrupt flag it then clears. Returns what was thrown. */
    public @Nullable Throwable invoke(Runnable code) {
        Throwable thrown = invokeOnCallerThread(code);
        var unused = Thread.interrupted();
        return thrown;
    }

    /** Like {@link #invoke}, on a thread of the application, whose interrupt flag belongs to the application. */
    public @Nullable Throwable invokeOnCallerThread(Runnable code) {
        boolean isFinalCall = hasEnded();
        BlockedCallbacks.Call call = task.supervisor().blockedCallbacks().begin(description, supervision);
        Throwable thrown = origin.run(code::run);
        call.end();
        if (thrown == null) {
            supervision.succeeded();
        } else if (isFinalCall) {
            task.warn("had a callback fail during shutdown", TaskErrors.thrownBy(description, thrown));
        } else {
            // This is ignored if the task was closed meanwhile, which may have interrupted the code.
            supervision.degraded(TaskErrors.thrownBy(description, thrown));
        }
        return thrown;
    }

    private boolean hasEnded() {
        return task.hasEnded() || supervision.isClosed();
    }
}
