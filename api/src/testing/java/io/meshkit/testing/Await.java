package io.meshkit.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Awaitility with the settings of this project's tests. The tests of every module compile this file.
 *
 * <p>The limit is so long that only a fault makes a wait fail. Conditions run on the test's thread, and exceptions of
 * other threads are left alone, because several tests run at the same time.
 */
public final class Await {
    public static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int FREQUENT_CHECKS = 200;

    private Await() {}

    public static void until(Callable<Boolean> condition) {
        patiently().until(condition);
    }

    /** @param what names the condition if the wait fails */
    public static void until(String what, Callable<Boolean> condition) {
        patiently().alias(what).until(condition);
    }

    public static <T> T result(Future<T> future) throws ExecutionException, InterruptedException, TimeoutException {
        return future.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** For conditions that are expensive to check, and for waiting on an assertion or a value. */
    public static ConditionFactory every(long millis) {
        return patiently().pollInterval(Duration.ofMillis(millis));
    }

    private static ConditionFactory patiently() {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> Duration.ofMillis(count < FREQUENT_CHECKS ? 5 : 20));
    }
}
