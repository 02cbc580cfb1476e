package io.meshkit.jepsen.application;

import java.io.PrintStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;

/** Prints what the program did and what went wrong, in lines that the runner reads. Thread-safe. */
final class Account {
    private final PrintStream out;
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong changes = new AtomicLong();
    private final LongAccumulator slowestMs = new LongAccumulator(Math::max, 0);

    Account(PrintStream out) {
        this.out = out;
    }

    /** Everything is set up: troubles count from now on. */
    void ready() {
        out.println(Lines.READY);
    }

    /** Reports something that a user would notice. */
    void trouble(String what) {
        out.println(Lines.TROUBLE + Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + what.replace('\n', ' '));
    }

    void written(long tookMs) {
        writes.incrementAndGet();
        slowestMs.accumulate(tookMs);
    }

    void delivered() {
        changes.incrementAndGet();
    }

    void done() {
        out.printf(
                Locale.ROOT,
                "%swrites=%d changes=%d slowest-ms=%d%n",
                Lines.DONE,
                writes.get(),
                changes.get(),
                slowestMs.get());
    }
}
