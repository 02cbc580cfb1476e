package io.meshkit.client;

import io.meshkit.client.internal.supervision.Backoff;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.Supervisor;
import io.meshkit.client.internal.threads.FakeTime;

/** Supervisions whose loops run on the test's thread as it moves the clock, and whose log is dropped. */
final class FakeSupervision {
    private FakeSupervision() {}

    static Supervision start(TaskStatus.Kind kind, FakeTime time) {
        return new Supervisor(
                        time,
                        Runnable::run,
                        time::nanoTime,
                        round -> Backoff.nanos(RetryPolicy.DEFAULT, round),
                        (_, _) -> {})
                .start(kind, "test");
    }
}
