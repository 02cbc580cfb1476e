package io.meshkit.server.admission;

/**
 * Marks the first task of a call that has waited too long for the CPU. The queue of tasks knows neither the caller nor how
 * to answer, so {@link Admission} decides whether to refuse the call.
 */
final class Overdue {
    private static final ScopedValue<Boolean> MARK = ScopedValue.newInstance();

    private Overdue() {}

    static Runnable mark(Runnable task) {
        return () -> ScopedValue.where(MARK, true).run(task);
    }

    static boolean isCurrentTask() {
        return MARK.isBound();
    }
}
