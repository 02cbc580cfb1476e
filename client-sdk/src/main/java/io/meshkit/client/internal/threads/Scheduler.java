package io.meshkit.client.internal.threads;

/** Runs a task after a pause; false if the client is closed. */
@FunctionalInterface
public interface Scheduler {
    boolean later(Runnable task, long delayNanos);
}
