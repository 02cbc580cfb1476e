package io.meshkit.jepsen.region;

import io.meshkit.api.RegistryException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Polls a region until it gives the expected answer. */
final class Poller {
    static final Duration LIMIT = Duration.ofSeconds(240);
    private static final long PAUSE_MS = 100;

    private Poller() {}

    /** @throws IOException with the last answer, if the wanted one does not come */
    static <T> T until(String what, Supplier<T> ask, Predicate<T> wanted) throws IOException, InterruptedException {
        long began = System.nanoTime();
        Object last = "";
        while (System.nanoTime() - began < LIMIT.toNanos()) {
            try {
                T answer = ask.get();
                if (wanted.test(answer)) {
                    return answer;
                }
                last = answer;
            } catch (RegistryException e) {
                last = e.getMessage();
            }
            Thread.sleep(PAUSE_MS);
        }
        throw new IOException("waited " + LIMIT.toSeconds() + " s for " + what + "; the last answer: " + last);
    }

    static <T> T get(String what, Supplier<T> ask) throws IOException, InterruptedException {
        return until(what, ask, any -> true);
    }
}
