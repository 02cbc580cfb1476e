package io.meshkit.server.runtime.telemetry;

import com.codahale.metrics.Metric;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram metric with fixed buckets, as Prometheus needs it: unlike quantiles, buckets can be summed across nodes.
 * Thread-safe, but a reader may see a sum and counts from slightly different moments.
 */
public final class Buckets implements Metric {
    private final long[] bounds;
    /** The factor that converts recorded values to the exported unit, such as 1e-9 for nanoseconds. */
    private final double exportScale;

    private final LongAdder[] counts;
    private final LongAdder sum = new LongAdder();

    private Buckets(long[] bounds, double exportScale) {
        this.bounds = bounds;
        this.exportScale = exportScale;
        this.counts = new LongAdder[bounds.length + 1];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = new LongAdder();
        }
    }

    /** Creates a histogram for 0.25 ms to 10 s, recorded in nanoseconds and exported in seconds. */
    public static Buckets durations() {
        long[] micros = {
            250,
            500,
            1_000,
            2_500,
            5_000,
            10_000,
            25_000,
            50_000,
            100_000,
            250_000,
            500_000,
            1_000_000,
            2_500_000,
            5_000_000,
            10_000_000
        };
        long[] nanos = new long[micros.length];
        for (int i = 0; i < micros.length; i++) {
            nanos[i] = micros[i] * 1_000;
        }
        return new Buckets(nanos, 1e-9);
    }

    /** Creates a histogram for small counts, with powers of two up to 4096 as its bounds. */
    public static Buckets counts() {
        long[] bounds = new long[13];
        for (int i = 0; i < bounds.length; i++) {
            bounds[i] = 1L << i;
        }
        return new Buckets(bounds, 1);
    }

    /** Creates a histogram for elections of 1 ms to 5 min, recorded in milliseconds and exported in seconds. */
    public static Buckets elections() {
        return new Buckets(
                new long[] {1, 10, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 60_000, 300_000}, 1e-3);
    }

    /** Creates a histogram for 0.1 s to one hour, recorded in milliseconds and exported in seconds. */
    public static Buckets longDurations() {
        return new Buckets(
                new long[] {100, 500, 1_000, 5_000, 10_000, 30_000, 60_000, 300_000, 900_000, 3_600_000}, 1e-3);
    }

    public void record(long value) {
        int i = 0;
        while (i < bounds.length && value > bounds[i]) {
            i++;
        }
        counts[i].increment();
        sum.add(value);
    }

    public HistogramDataPointSnapshot snapshot(Labels labels) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        for (int i = 0; i < bounds.length; i++) {
            buckets.bucket(bounds[i] * exportScale, counts[i].sum());
        }
        buckets.bucket(Double.POSITIVE_INFINITY, counts[bounds.length].sum());
        return HistogramDataPointSnapshot.builder()
                .labels(labels)
                .classicHistogramBuckets(buckets.build())
                .sum(sum.sum() * exportScale)
                .build();
    }
}
