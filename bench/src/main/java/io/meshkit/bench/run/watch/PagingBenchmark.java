package io.meshkit.bench.run.watch;

import io.meshkit.bench.run.loop.KeyLoader;
import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.MeshKitDriver;
import io.meshkit.bench.systems.Stamps;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardServiceGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Measures and verifies paginated listing for {@code bench watch}. It pages through all shards of a namespace while
 * they change. All pages must show the same revision, and match the state computed from an earlier listing and the
 * journal, the registry's history of changes.
 */
public final class PagingBenchmark {
    private static final int PAGE_SIZE = 500;

    private final MeshKitClient client;
    private final CallSettings settings;
    private final Dataset dataset;
    private final LocalNodes localNodes;

    public PagingBenchmark(MeshKitClient client, CallSettings settings, Dataset dataset, LocalNodes localNodes) {
        this.client = client;
        this.settings = settings;
        this.dataset = dataset;
        this.localNodes = localNodes;
    }

    /** The result of one pass through all pages. It maps each shard's name to the revision of its last change. */
    private static final class Listing {
        private final Map<String, Long> shards = new HashMap<>();
        private final Set<Long> revisions = new TreeSet<>();
        private final Histogram pageNanos = new Histogram(3);
        private int pages;
        private long duplicates;
    }

    public PagingSample run(int changesPerSecond) throws InterruptedException {
        long startNanos = System.nanoTime();
        Listing baseline = listAll();
        double importSeconds = 0;
        if (baseline.shards.size() < dataset.keys()) {
            startNanos = System.nanoTime();
            // Create the shards. Stamps supplies the numbers that make each written value unique.
            KeyLoader.writeKeys(
                    new MeshKitDriver(client, settings, dataset), 0, dataset.keys(), new Stamps(), startedCount -> {});
            importSeconds = (System.nanoTime() - startNanos) / 1e9;
            baseline = listAll();
        }
        long baselineRevision = baseline.revisions.iterator().next();
        long changes;
        Listing concurrentListing;
        double seconds;
        try (ChangeWriter writer = new ChangeWriter(client, settings, List.of(dataset), changesPerSecond, 1)) {
            writer.start();
            while (writer.acknowledged() == 0) {
                Thread.sleep(1);
            }
            startNanos = System.nanoTime();
            concurrentListing = listAll();
            seconds = (System.nanoTime() - startNanos) / 1e9;
            changes = writer.acknowledged();
        }
        long listedRevision = concurrentListing.revisions.iterator().next();
        return new PagingSample(
                concurrentListing.shards.size(),
                concurrentListing.pages,
                importSeconds,
                seconds,
                concurrentListing.pageNanos.getValueAtPercentile(50) / 1e6,
                concurrentListing.pageNanos.getValueAtPercentile(99) / 1e6,
                changes,
                concurrentListing.revisions.size(),
                concurrentListing.duplicates
                        + countDifferences(
                                concurrentListing.shards,
                                replayJournal(baseline.shards, baselineRevision, listedRevision)),
                localNodes.totalRssBytes());
    }

    private Listing listAll() {
        Listing listing = new Listing();
        String cursor = "";
        do {
            long startNanos = System.nanoTime();
            ListShardsResponse page = client.call(
                    ShardServiceGrpc.getListShardsMethod(),
                    ListShardsRequest.newBuilder()
                            .setNamespace(dataset.namespace())
                            .setPage(PageRequest.newBuilder().setSize(PAGE_SIZE).setCursor(cursor))
                            .build(),
                    settings);
            listing.pageNanos.recordValue(System.nanoTime() - startNanos);
            listing.pages++;
            listing.revisions.add(page.getReadInfo().getRevision());
            for (Shard shard : page.getShardsList()) {
                if (listing.shards.put(qualifiedName(shard), shard.getMeta().getModRevision()) != null) {
                    listing.duplicates++;
                }
            }
            cursor = page.getNextCursor();
        } while (!cursor.isEmpty());
        return listing;
    }

    private static String qualifiedName(Shard shard) {
        return shard.getNamespace() + "/" + shard.getShardId();
    }

    /** Returns the state at the target revision, by applying the journal's later entries to the base state. */
    private Map<String, Long> replayJournal(Map<String, Long> baseState, long baseRevision, long targetRevision) {
        Map<String, Long> state = new HashMap<>(baseState);
        String prefix = dataset.namespace() + "/";
        if (targetRevision > baseRevision) {
            client.audit()
                    .list(ListAuditRequest.newBuilder()
                            .setKind("shard")
                            .setFromRevision(baseRevision + 1)
                            .setToRevision(targetRevision)
                            .build())
                    .forEach(entry -> {
                        for (RecordChange change : entry.getChangesList()) {
                            if (!change.getName().startsWith(prefix)) {
                                continue;
                            }
                            if (change.hasAfter()) {
                                state.put(change.getName(), entry.getRevision());
                            } else {
                                state.remove(change.getName());
                            }
                        }
                    });
        }
        return state;
    }

    private static long countDifferences(Map<String, Long> actual, Map<String, Long> expected) {
        return Stream.concat(actual.keySet().stream(), expected.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(actual.get(name), expected.get(name)))
                .count();
    }
}
