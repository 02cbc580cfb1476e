package io.omnirelay.cli.report;

import java.util.stream.LongStream;

/** Exact nearest-rank percentiles; 0 if there are no values. */
public final class Percentiles {
    private final long[] sorted;

    public Percentiles(LongStream values) {
        this.sorted = values.sorted().toArray();
    }

    public long at(int percent) {
        return sorted.length == 0 ? 0 : sorted[(int) Math.ceilDiv((long) sorted.length * percent, 100) - 1];
    }
}
