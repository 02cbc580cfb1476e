package io.meshkit.bench.run.growth;

import io.meshkit.bench.run.loop.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What was found at one number of shards, as far as it is known yet.
 *
 * @param written     keys that this run wrote to get there
 * @param fillSeconds that it took; 0: everything was there
 * @param samples     one for each work measured so far
 * @param dataBytes   of each local node's data directory before the works; empty: unknown
 */
record SizeStep(
        int shards,
        int written,
        double fillSeconds,
        IdleWait.Outcome idle,
        List<Sample> samples,
        List<Long> dataBytes) {

    SizeStep with(Sample sample) {
        List<Sample> more = new ArrayList<>(samples);
        more.add(sample);
        return new SizeStep(shards, written, fillSeconds, idle, List.copyOf(more), dataBytes);
    }

    /** The most that each local node was seen with at the end of a measurement, by its name. */
    Map<String, Long> rssBytes() {
        return Sample.mostRssBytes(samples.stream());
    }
}
