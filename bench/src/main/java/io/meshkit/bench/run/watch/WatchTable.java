package io.meshkit.bench.run.watch;

import io.meshkit.bench.run.loop.Median;
import io.meshkit.report.ResultTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Formats the results of {@code bench watch} as plain-text tables: one for watch delivery and one for paginated
 * listing. "Stalled" watchers are those that deliberately stop reading. The "wrong" columns count the watchers or
 * shards whose results differ from the registry's journal, its history of changes.
 */
public final class WatchTable {

    private static final double MIB = 1 << 20;

    /** A row has the rounds of one load. */
    private static final ResultTable<List<WatchSample>> WATCHES = new ResultTable<List<WatchSample>>()
            .count("watchers", rounds -> rounds.getFirst().watchers())
            .count("stalled", rounds -> rounds.getFirst().stalled())
            .count("rounds", List::size)
            .count("changes/s", median(WatchSample::changesPerSecond))
            .count("events/s", median(WatchSample::deliveredPerSecond))
            .number("p50 ms", "%.1f", median(WatchSample::p50Ms))
            .number("p99 ms", "%.1f", median(WatchSample::p99Ms))
            .number("max ms", "%.1f", median(WatchSample::maxMs))
            .number("lag p50", "%.2f", median(WatchSample::lagP50Ms))
            .number("lag p99", "%.2f", median(WatchSample::lagP99Ms))
            .count(
                    "wrong",
                    rounds -> rounds.stream().mapToInt(WatchSample::wrong).sum())
            .count("catch-up ms", median(WatchSample::catchUpMs))
            .count("RSS MiB", median(sample -> sample.rssBytes() / MIB))
            .number(
                    "KiB/watcher",
                    "%.1f",
                    median(sample -> (sample.rssBytes() - sample.rssBeforeBytes())
                            / 1024.0
                            / Math.max(1, sample.watchers() + sample.stalled())))
            .number("node", "%.2f", median(WatchSample::nodeCores))
            .number("client", "%.2f", median(WatchSample::clientCores))
            .number("others", "%.2f", median(WatchSample::othersCores));

    private static final ResultTable<PagingSample> PAGING = new ResultTable<PagingSample>()
            .count("shards", PagingSample::shards)
            .count("pages", PagingSample::pages)
            .number("import s", "%.1f", PagingSample::importSeconds)
            .number("s", "%.1f", PagingSample::seconds)
            .number("page p50 ms", "%.1f", PagingSample::pageP50Ms)
            .number("page p99 ms", "%.1f", PagingSample::pageP99Ms)
            .count("changes", PagingSample::changes)
            .count("revisions", PagingSample::revisions)
            .count("wrong", PagingSample::wrong)
            .count("RSS MiB", sample -> sample.rssBytes() / MIB);

    private WatchTable() {}

    /**
     * Formats one row for each combination of reading and stalled watchers. It shows the medians over the rounds, and
     * the total number of watchers that received incorrect events.
     */
    public static String formatWatches(List<WatchSample> samples) {
        Map<List<Integer>, List<WatchSample>> byLoad = samples.stream()
                .collect(Collectors.groupingBy(
                        sample -> List.of(sample.watchers(), sample.stalled()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        List<String> lines = new ArrayList<>(List.of(WATCHES.toText(byLoad.values())));
        lines.addAll(describeStallEffects(samples));
        lines.add("");
        lines.add("Medians over the rounds. events/s: deliveries; delays from the sending of a change to its arrival,"
                + " lag: from its acknowledgement. wrong: watchers whose sequence is not the journal's. node,"
                + " client, others: cores.");
        return String.join("\n", lines) + "\n";
    }

    /** Describes how stalled watchers affect the others' p99 latency, for loads measured with and without them. */
    private static List<String> describeStallEffects(List<WatchSample> samples) {
        List<String> lines = new ArrayList<>();
        for (WatchSample referenceSample : samples) {
            List<WatchSample> samplesWithStalled = samples.stream()
                    .filter(sample -> sample.watchers() == referenceSample.watchers() && sample.stalled() > 0)
                    .toList();
            List<WatchSample> samplesWithoutStalled = samples.stream()
                    .filter(sample -> sample.watchers() == referenceSample.watchers() && sample.stalled() == 0)
                    .toList();
            // Reports each number of watchers once, at its first sample without stalled watchers.
            if (referenceSample != samplesWithoutStalled.stream().findFirst().orElse(null)
                    || samplesWithStalled.isEmpty()) {
                continue;
            }
            double[] ratios = samplesWithStalled.stream()
                    .flatMapToDouble(sample -> samplesWithoutStalled.stream()
                            .filter(baselineSample -> baselineSample.round() == sample.round())
                            .mapToDouble(baselineSample -> sample.p99Ms() / baselineSample.p99Ms()))
                    .sorted()
                    .toArray();
            lines.add(String.format(
                    Locale.ROOT,
                    "%d watchers' p99 with %d stalled beside them: x%.3f of that without, by medians; by rounds x%.2f"
                            + " to x%.2f",
                    referenceSample.watchers(),
                    samplesWithStalled.getFirst().stalled(),
                    Median.of(samplesWithStalled, WatchSample::p99Ms)
                            / Median.of(samplesWithoutStalled, WatchSample::p99Ms),
                    ratios.length == 0 ? Double.NaN : ratios[0],
                    ratios.length == 0 ? Double.NaN : ratios[ratios.length - 1]));
        }
        return lines;
    }

    private static Function<List<WatchSample>, @Nullable Number> median(ToDoubleFunction<WatchSample> value) {
        return rounds -> Median.of(rounds, value);
    }

    public static String formatPaging(List<PagingSample> samples) {
        return PAGING.toText(samples)
                + "\n\nAll pages at one revision, while shards change; wrong: shards that differ from the journal's"
                + " state"
                + " at that revision. RSS: of all local nodes.\n";
    }
}
