package io.meshkit.bench.run.quorum;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Prints progress messages while a benchmark runs. */
public record BenchProgress(PrintWriter out) {
    private static final long PRINT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    public void print(String format, Object... values) {
        out.println(String.format(Locale.ROOT, format, values));
        out.flush();
    }

    /** Returns a callback that prints "N of total" at most every three seconds. It is not thread-safe. */
    public IntConsumer counter(int total) {
        return new IntConsumer() {
            private long lastPrintNanos = System.nanoTime();

            @Override
            public void accept(int startedCount) {
                long now = System.nanoTime();
                if (now - lastPrintNanos >= PRINT_INTERVAL_NANOS) {
                    lastPrintNanos = now;
                    print("  %,d of %,d", startedCount, total);
                }
            }
        };
    }
}
