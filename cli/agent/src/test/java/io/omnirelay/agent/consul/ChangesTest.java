package io.omnirelay.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ChangesTest {
    @Test
    void await_endsWithTheChangeThatMakesItsConditionTrue_andNotBefore() throws Exception {
        Changes changes = new Changes();
        AtomicLong lastChange = new AtomicLong();
        AtomicInteger tests = new AtomicInteger();
        FutureTask<Long> waiter = new FutureTask<>(() -> {
            changes.await(() -> tests.incrementAndGet() > 0 && lastChange.get() > 0, Long.MAX_VALUE);
            return lastChange.get();
        });
        Thread thread = Thread.ofVirtual().start(waiter);
        Await.until("the thread waits", () -> thread.getState() == Thread.State.TIMED_WAITING);

        changes.signal(_ -> {});
        assertThat(thread.getState()).isEqualTo(Thread.State.TIMED_WAITING);
        changes.signal(lastChange::set);

        assertThat(waiter.get()).isEqualTo(2);
        changes.signal(_ -> {});
        assertThat(tests).as("a thread that has stopped waiting is forgotten").hasValue(3);
    }
}
