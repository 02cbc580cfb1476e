package io.meshkit.server.api.watch;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.query.HistoricalView;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.raft.Replica;
import io.meshkit.server.security.admission.TurnQueue;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Serves a watcher from the store when the in-memory buffer of recent revisions ({@link Feed}) cannot. It sends the
 * initial state (the records that match the watch), and revisions that are too old for the buffer, which it reads from
 * the journal (the stored log of all changes).
 *
 * <p>It reads in pages, each from its own short-lived snapshot, so that a client that stops reading keeps no snapshot
 * open.
 */
final class StoreReader {
    static final String RESTART_HINT =
            "Restart the watch from the initial state, without a start revision or resume token.";

    private static final int JOURNAL_PAGE_ROWS = 1_000;

    /** A journal page ends with the row that reaches this size. */
    private static final int JOURNAL_PAGE_BYTES = 4 << 20;

    private static final long STATE_CACHE_BYTES = 8 << 20;

    private final Replica replica;
    private final Feed feed;
    private final InitialStateCache stateCache;
    private final WatchMetrics metrics;
    private final TurnQueue readQueue;

    StoreReader(Replica replica, Feed feed, WatchMetrics metrics, TurnQueue readQueue) {
        this.readQueue = readQueue;
        this.replica = replica;
        this.feed = feed;
        this.stateCache = new InitialStateCache(feed, STATE_CACHE_BYTES);
        this.metrics = metrics;
    }

    void sweepCache() {
        stateCache.sweep();
    }

    /** Sends pages until the client stops accepting them, or the buffer has the next revision. */
    void serve(Watcher watcher) {
        while (watcher.isReady() && watcher.isInitialStatePending()) {
            runQueued(watcher, () -> sendStatePage(watcher));
        }
        if (watcher.isReady() && !watcher.isInitialStatePending() && isBehindBuffer(watcher)) {
            metrics.recordCatchUp();
        }
        while (watcher.isReady() && !watcher.isInitialStatePending() && isBehindBuffer(watcher)) {
            // Fix the page's last revision before runQueued rechecks authorization. Every revision that is sent then
            // predates the check, so none is sent that was applied after the client lost its access.
            long lastRevision = feed.newest();
            runQueued(watcher, () -> {
                try (StoreSnapshot snapshot = replica.snapshot()) {
                    sendJournalPage(watcher, snapshot, lastRevision);
                }
            });
        }
    }

    /**
     * Waits for a slot in the shared read queue, rechecks authorization, and sends one page. Each page queues
     * separately, so that a watcher that is far behind does not keep other clients waiting.
     */
    private void runQueued(Watcher watcher, Runnable sendPage) {
        try (TurnQueue.Turn turn = readQueue.join(watcher.identity())) {
            turn.whenStarted().join();
            watcher.recheckAuthorization();
            if (watcher.isReady()) {
                sendPage.run();
            }
        }
    }

    private boolean isBehindBuffer(Watcher watcher) {
        return watcher.nextRevision() <= feed.newest() && feed.get(watcher.nextRevision()) == null;
    }

    private void sendStatePage(Watcher watcher) {
        InitialStatePage cachedPage = stateCache.get(watcher.filter(), watcher.lastStateKey(), watcher.stateRevision());
        if (cachedPage != null) {
            watcher.sendStatePage(cachedPage);
            return;
        }
        try (StoreSnapshot snapshot = replica.snapshot()) {
            readState(watcher, snapshot);
        }
    }

    private void readState(Watcher watcher, StoreView snapshot) {
        WatchFilter filter = watcher.filter();
        long revision = watcher.stateRevision();
        long newestRevision = StateMeta.revision(snapshot);
        // If no record that the watch could match has changed since its revision, read the newest state instead. That
        // works even if the revision is too old to be reconstructed.
        boolean unchanged = revision <= newestRevision && feed.isSameState(revision, newestRevision, filter.topics());
        // An older state is rebuilt by undoing later revisions. The predicate skips those that cannot affect this
        // watch, which is far cheaper.
        switch (HistoricalView.selectionAt(
                RecordKinds.CATALOG,
                snapshot,
                unchanged ? newestRevision : revision,
                laterRevision -> feed.mayConcern(laterRevision, filter))) {
            case HistoricalView.Result.View(StoreView view) -> {
                InitialStatePage page = new InitialStatePage(InitialState.read(view, filter, watcher.lastStateKey()));
                stateCache.put(filter, watcher.lastStateKey(), revision, page);
                watcher.sendStatePage(page);
            }
            case HistoricalView.Result.Gone(ErrorDetail error) -> {
                metrics.recordCompacted();
                watcher.fail(new RegistryException(error));
            }
            case HistoricalView.Result.Ahead(long aheadRevision) ->
                throw new IllegalStateException(
                        "cannot send a watch's initial state: the store is behind revision " + aheadRevision);
        }
    }

    private void sendJournalPage(Watcher watcher, StoreView snapshot, long lastRevision) {
        long oldestRevision = StateMeta.oldestWatchableRevision(snapshot);
        long newestRevision = StateMeta.revision(snapshot);
        if (watcher.nextRevision() < oldestRevision) {
            metrics.recordCompacted();
            watcher.fail(compacted(watcher.nextRevision(), oldestRevision, newestRevision));
            return;
        }
        long fromRevision = watcher.nextRevision();
        AtomicLong bytes = new AtomicLong();
        Journal.scan(snapshot, fromRevision, Math.min(lastRevision + 1, fromRevision + JOURNAL_PAGE_ROWS), entry -> {
            watcher.deliver(new FeedItem(entry), metrics);
            return bytes.addAndGet(entry.getSerializedSize()) < JOURNAL_PAGE_BYTES && watcher.isReady();
        });
        if (bytes.get() == 0) {
            watcher.fail(RegistryException.of(
                    ErrorCode.CORRUPTION,
                    "this node's store is damaged: revision " + fromRevision + " is missing from the journal",
                    "Resume the watch on another node, and notify the registry's operator."));
        }
    }

    static RegistryException compacted(long nextRevision, long oldestRevision, long newestRevision) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.COMPACTED,
                        "revision " + nextRevision + " has been compacted; the oldest available revision is "
                                + oldestRevision,
                        RESTART_HINT)
                .setCurrentRevision(newestRevision)
                .setLowWatermarkRevision(oldestRevision)
                .build());
    }
}
