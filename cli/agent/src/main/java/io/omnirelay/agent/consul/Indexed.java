package io.omnirelay.agent.consul;

import org.jspecify.annotations.Nullable;

/**
 * A value with the index that blocking queries compare. The index changes only if the value does. It is the time of the
 * change in milliseconds, so that it also increases across restarts of the agent.
 */
record Indexed<T>(T value, long index) {
    /** Returns the previous value with its index if nothing has changed, and otherwise the new one. */
    static <T> Indexed<T> after(@Nullable Indexed<T> previous, T value) {
        if (previous != null && previous.value.equals(value)) {
            return previous;
        }
        return new Indexed<>(value, Math.max(System.currentTimeMillis(), previous == null ? 0 : previous.index + 1));
    }
}
