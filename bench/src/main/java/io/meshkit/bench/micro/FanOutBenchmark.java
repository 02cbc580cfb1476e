package io.meshkit.bench.micro;

import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.domain.watch.WatchTopics;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchShardsRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures the server's cost of dispatching one change to all watchers, before anything is sent: finding the watchers
 * that it may concern, evaluating their filters and creating their resume tokens. Encoding the change is measured by
 * {@link EncodeBenchmark#changeForWatchers}.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@SuppressWarnings("NullAway.Init") // Set up by JMH.
public class FanOutBenchmark {
    private static final long RESUME_REVISION = 1;
    private static final String CHANGED_NAMESPACE = "bench";
    private static final byte[] NO_POSITION = new byte[0];

    /** The number of watchers, each with a different filter. */
    @Param({"100", "1000"})
    public int watchers;

    private final List<WatchFilter> matchingFilters = new ArrayList<>();
    private final List<WatchFilter> otherNamespaceFilters = new ArrayList<>();
    private final List<byte[]> filterHashes = new ArrayList<>();
    private RecordChange change;
    private PositionTokens tokens;

    @Setup
    public void createWatchers() {
        LogEntryGenerator entryGenerator = new LogEntryGenerator();
        change = RecordChange.newBuilder()
                .setKind("shard")
                .setName(CHANGED_NAMESPACE + "/s0000001")
                .setBefore(RegistryRecord.newBuilder().setShard(entryGenerator.newShard()))
                .setAfter(RegistryRecord.newBuilder().setShard(entryGenerator.newShard()))
                .build();
        for (int i = 0; i < watchers; i++) {
            WatchFilter filter = filter(WatchShardsRequest.newBuilder()
                    .setNamespace(CHANGED_NAMESPACE)
                    .setLabelSelector("team!=t" + i)
                    .build());
            matchingFilters.add(filter);
            filterHashes.add(filter.hash());
            otherNamespaceFilters.add(filter(
                    WatchShardsRequest.newBuilder().setNamespace("other-" + i).build()));
        }
        try (MemoryStore store = MemoryStore.create(RegistryStateMachine.TABLES)) {
            tokens = PositionTokens.of(store);
        }
    }

    private static WatchFilter filter(WatchShardsRequest request) {
        Check validation = new Check();
        WatchFilter filter = WatchFilter.of(request, validation);
        if (!validation.isClean()) {
            throw new IllegalStateException("not a filter: " + validation.error());
        }
        return filter;
    }

    /**
     * Dispatches to watchers of the changed namespace, whose filters all match. As in the server, each filter is first
     * tested against the change's topics (coarse index keys), and then evaluated in full.
     */
    @Benchmark
    public void notifyWatchers(Blackhole sink) {
        Set<String> topics = new HashSet<>(WatchTopics.of(change));
        for (int i = 0; i < watchers; i++) {
            WatchFilter filter = matchingFilters.get(i);
            if (filter.mayMatch(topics) && filter.eventOf(change) != WatchEventType.WATCH_EVENT_TYPE_UNSPECIFIED) {
                sink.consume(
                        tokens.sign(PositionTokens.Purpose.RESUME, RESUME_REVISION, filterHashes.get(i), NO_POSITION));
            }
        }
    }

    /** Measures the cost of skipping watchers of other namespaces, by the change's topics (coarse index keys) alone. */
    @Benchmark
    public int passedOver() {
        Set<String> topics = new HashSet<>(WatchTopics.of(change));
        int candidateCount = 0;
        for (WatchFilter filter : otherNamespaceFilters) {
            candidateCount += filter.mayMatch(topics) ? 1 : 0;
        }
        return candidateCount;
    }
}
