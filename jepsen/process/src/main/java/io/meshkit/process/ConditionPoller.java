package io.meshkit.process;

import java.util.concurrent.TimeUnit;

/** Waits for a condition by checking it at intervals. */
public final class ConditionPoller {
    /** A condition, whose check may fail with {@code E}. */
    @FunctionalInterface
    public interface Condition<E extends Exception> {
        boolean holds() throws E, InterruptedException;
    }

    private ConditionPoller() {}

    /**
     * Checks the condition immediately and then after each interval, and returns false if the timeout passes first.
     * Exceptions of the condition are propagated.
     */
    public static <E extends Exception> boolean await(long timeoutMs, long intervalMs, Condition<E> condition)
            throws E, InterruptedException {
        long start = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - start >= TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
                return false;
            }
            Thread.sleep(intervalMs);
        }
        return true;
    }
}
