package io.meshkit.jepsen.run;

import io.meshkit.client.Watch;
import io.meshkit.client.WatchSettings;
import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.workload.RecordMapping;
import io.meshkit.process.ConditionPoller;
import io.meshkit.v1.WatchConfigRequest;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchStart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs the watches of a fault test, whose events are recorded in the history. There is a watch on all config documents
 * pinned to each node, two more that may reconnect to any node, and a few on single documents.
 */
final class RecordedWatches implements AutoCloseable {
    /** A watch reconnects after receiving nothing for this long. A server sends a bookmark at least every 10 s. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(12);

    private static final int UNPINNED_WATCHES = 2;
    private static final long START_TIMEOUT_MS = 60_000;
    private static final long FINISH_TIMEOUT_MS = 60_000;
    private static final long POLL_INTERVAL_MS = 20;

    private final HistoryWriter history;
    private final RecordMapping recordMapping;
    private final List<WatchRecorder> recorders = new ArrayList<>();
    private final List<Watch> watches = new ArrayList<>();
    /** The node to which each watch is pinned, or an empty string. */
    private final List<String> nodes = new ArrayList<>();

    RecordedWatches(HistoryWriter history, RecordMapping recordMapping) {
        this.history = history;
        this.recordMapping = recordMapping;
    }

    /**
     * Starts the watches and waits until all are established.
     *
     * @param clients the load's clients, which are assigned to the nodes round-robin
     * @param documents the documents that get a watch of their own
     * @throws IllegalStateException if a watch is not established in time
     */
    void start(List<NodeClient> clients, int nodes, List<String> documents) throws InterruptedException {
        for (int i = 0; i < nodes; i++) {
            // Clients rotate through the nodes, and each further round uses the next transport. So this index picks a
            // client of node i, with a different transport for each node.
            NodeClient client = clients.get((i + nodes * i) % clients.size());
            startWatch(client, client.node(), "");
        }
        for (int i = 0; i < UNPINNED_WATCHES; i++) {
            startWatch(clients.get(nodes * i % clients.size()), "", "");
        }
        for (String document : documents) {
            startWatch(clients.get(clients.size() - 1), "", document);
        }
        if (!ConditionPoller.await(
                START_TIMEOUT_MS, POLL_INTERVAL_MS, () -> recorders.stream().allMatch(WatchRecorder::hasBegun))) {
            throw new IllegalStateException("not every watch started within " + START_TIMEOUT_MS + " ms");
        }
    }

    /** An empty node means any node, and an empty document means all documents. */
    private void startWatch(NodeClient client, String node, String document) {
        WatchRecorder recorder = new WatchRecorder("watch-" + recorders.size(), document, history, recordMapping);
        recorders.add(recorder);
        nodes.add(node);
        watches.add(client.watch(
                WatchConfigRequest.newBuilder()
                        .setName(document)
                        .setWatch(WatchOptions.newBuilder().setStart(WatchStart.WATCH_START_NOW))
                        .build(),
                WatchSettings.DEFAULT.withSilence(IDLE_TIMEOUT).withNode(node.isEmpty() ? null : node),
                recorder));
    }

    /**
     * Waits until each watch has reached the revision, closes them, and returns a check result that says whether all
     * caught up. It does not wait for watches that are pinned to a removed node, although their events are still
     * checked.
     *
     * @param members the current members
     */
    Judgement finish(long revision, List<String> members) throws InterruptedException {
        List<WatchRecorder> awaitedWatches = new ArrayList<>();
        for (int i = 0; i < recorders.size(); i++) {
            if (nodes.get(i).isEmpty() || members.contains(nodes.get(i))) {
                awaitedWatches.add(recorders.get(i));
            }
        }
        long start = System.nanoTime();
        ConditionPoller.await(
                FINISH_TIMEOUT_MS,
                POLL_INTERVAL_MS,
                () -> awaitedWatches.stream()
                        .allMatch(recorder -> recorder.hasEnded() || recorder.position() >= revision));
        long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        List<String> laggingWatches = awaitedWatches.stream()
                .filter(recorder -> recorder.position() < revision)
                .map(recorder -> recorder + " of " + revision)
                .toList();
        close();
        for (Watch watch : watches) {
            watch.awaitClosed(Duration.ofMillis(FINISH_TIMEOUT_MS));
        }
        return RunChecks.checkWatches(awaitedWatches.size(), tookMs, laggingWatches);
    }

    @Override
    public void close() {
        watches.forEach(Watch::close);
    }
}
