package io.meshkit.client;

/** Runs a task after a pause; false if the client is closed. */
@FunctionalInterface
interface Scheduler {
    boolean later(Runnable task, long delayNanos);
}
