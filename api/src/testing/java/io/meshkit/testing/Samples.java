package io.meshkit.testing;

import java.util.List;
import java.util.stream.IntStream;

/** Chooses the variants of a test that has many: {@code mvn verify} runs a sample, and any other way of running it all. */
public final class Samples {
    /** A test that uses this class needs this tag, so that the second tier runs it again with all variants. */
    public static final String TAG = "sampled";

    /** One in this many variants runs. The parent POM sets it for each tier. */
    private static final int INTERVAL = Integer.getInteger("test.sample", 1);

    private Samples() {}

    /** Returns evenly spaced variants, beginning with the first. */
    public static <T> List<T> of(List<T> variants) {
        return IntStream.range(0, count(variants.size()))
                .mapToObj(i -> variants.get(i * INTERVAL))
                .toList();
    }

    /** Returns how many of so many variants run. */
    public static int count(int variants) {
        return Math.ceilDiv(variants, INTERVAL);
    }
}
