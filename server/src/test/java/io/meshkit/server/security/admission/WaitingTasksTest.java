package io.meshkit.server.security.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.security.admission.WaitingTasks.Priority;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingTasksTest {
    private final WaitingTasks tasks = new WaitingTasks();
    private final List<Object> ran = new ArrayList<>();

    private void add(Priority priority, Object name, long nowNanos) {
        tasks.add(priority, () -> ran.add(name), nowNanos);
    }

    @Test
    void higherPriorities_getMoreTurns_andNoneIsLeftOut() {
        for (Priority priority : List.of(Priority.LOW, Priority.NORMAL, Priority.HIGH)) {
            for (int i = 0; i < 100; i++) {
                add(priority, priority, 0);
            }
        }

        // Batches of any size continue the same order.
        for (int i = 0; i < 40; i++) {
            tasks.take(2, 0).forEach(Runnable::run);
        }

        assertThat(ran.getFirst()).isEqualTo(Priority.HIGH);
        assertThat(List.of(Priority.values()))
                .map(priority -> Collections.frequency(ran, priority))
                .containsExactly(0, 50, 20, 10);
        assertThat(tasks.size()).isEqualTo(220);
    }

    @Test
    void laterStepsOfCalls_doNotPileUp_howeverManyCallsWait() {
        for (int i = 0; i < 1_000; i++) {
            for (Priority priority : List.of(Priority.HIGH, Priority.NORMAL, Priority.LOW)) {
                tasks.add(
                        priority,
                        () -> List.of("request", "sent", "closed").forEach(step -> add(Priority.STARTED, step, 0)),
                        0);
            }
        }

        for (int i = 0; i < 100; i++) {
            tasks.take(8, 0).forEach(Runnable::run);
        }

        int callsStarted = 800 - ran.size();
        assertThat(callsStarted).isGreaterThanOrEqualTo(200);
        assertThat(3 * callsStarted - ran.size()).as("steps that wait").isLessThanOrEqualTo(3 * 8);
    }

    @Test
    void onePriorityAlone_getsAllTurns_oldestFirst() {
        List.of("a", "b", "c").forEach(name -> add(Priority.LOW, name, 0));

        tasks.take(10, WaitingTasks.OLD_NANOS - 1).forEach(Runnable::run);

        assertThat(ran).containsExactly("a", "b", "c");
    }

    private int overdueAmong(Priority priority, int count, long waitedNanos) {
        WaitingTasks backlog = new WaitingTasks();
        List<Boolean> overdue = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            backlog.add(priority, () -> overdue.add(Overdue.isCurrentTask()), 0);
        }
        backlog.take(count, waitedNanos).forEach(Runnable::run);
        assertThat(overdue).hasSize(count);
        return Collections.frequency(overdue, true);
    }

    @Test
    void onlyALongAndOldBacklogOfSmallCalls_isOverdue_andSomeOfItIsStillServed() {
        int many = WaitingTasks.SMALL_BACKLOG_MAX + 10 * (WaitingTasks.OVERDUE_PER_NEWEST + 1);
        long old = WaitingTasks.OVERDUE_NANOS;

        assertThat(overdueAmong(Priority.NORMAL, many, old)).isEqualTo(10 * WaitingTasks.OVERDUE_PER_NEWEST);
        assertThat(overdueAmong(Priority.NORMAL, many, old - 1)).isZero();
        assertThat(overdueAmong(Priority.NORMAL, WaitingTasks.SMALL_BACKLOG_MAX, old))
                .isZero();
        assertThat(List.of(Priority.STARTED, Priority.HIGH, Priority.LOW))
                .allMatch(priority -> overdueAmong(priority, many, old) == 0);
    }

    @Test
    void oldBacklog_sharesTheTurnsWithTheNewestTasks() {
        List.of("a", "b", "c").forEach(name -> add(Priority.NORMAL, name, 0));
        List.of("y", "z").forEach(name -> add(Priority.NORMAL, name, WaitingTasks.OLD_NANOS));

        tasks.take(4, WaitingTasks.OLD_NANOS).forEach(Runnable::run);

        assertThat(ran).containsExactly("z", "a", "y", "b");
    }
}
