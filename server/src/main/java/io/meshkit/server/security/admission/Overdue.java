package io.meshkit.server.security.admission;

/**
 * Marks the first task of a call that has waited too long in the CPU queue of an overloaded node. The queue knows
 * neither the caller nor how to respond, so it runs the task with this mark set, and {@link Admission} decides whether
 * to reject the call.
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
