package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/** The revisions, owner epochs and fencing tokens that the quorum and its predecessors have issued. */
final class Numbers {
    private final Map<String, TreeSet<Long>> issued = new TreeMap<>();
    private final Map<String, Long> highest = new TreeMap<>();

    /** False from a rebuild or a rollback by hand, which issue numbers again, until the next restore or recovery. */
    private boolean isFenced = true;

    void issued(String kind, long number) {
        boolean isNew = issued.computeIfAbsent(kind, any -> new TreeSet<>()).add(number);
        assertThat(isNew || !isFenced).as("%s %d is new", kind, number).isTrue();
        assertThat(number)
                .as(kind)
                .isGreaterThan(isFenced ? highest.getOrDefault(kind, 0L) : 0)
                .isLessThan(1L << 53);
        highest.merge(kind, number, Math::max);
    }

    void fenced(boolean isFenced) {
        this.isFenced = isFenced;
    }

    /**
     * The state is replaced by an older one. Numbers continue above the clock in microseconds, so nothing can know of
     * those that a wrong clock has put above it since (docs/adr/disaster-recovery.md). They must still not be issued
     * again.
     */
    void forgetThoseAboveTheClock() {
        long clock = System.currentTimeMillis() * 1_000;
        issued.forEach((kind, numbers) -> highest.put(kind, Objects.requireNonNullElse(numbers.floor(clock), 0L)));
    }
}
