package io.omnirelay.cli.lifecycle;

import io.meshkit.testing.Await;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.core.ThrowingRunnable;

/** Waits for what nodes do in the background. The limit is short, so that a fault delays other sequences little. */
final class Waits {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private Waits() {}

    static void until(String what, Callable<Boolean> condition) {
        Await.every(20).atMost(LIMIT).alias(what).until(condition);
    }

    static void untilAsserted(ThrowingRunnable assertion) {
        Await.every(100).atMost(LIMIT).untilAsserted(assertion);
    }
}
