package io.meshkit.server.api.watch;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.rows.PositionTokens.Purpose;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.v1.WatchBookmark;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchSynced;
import io.omnirelay.transport.EncodedMessage;

/**
 * The state of one open watch: its filter, its position in the sequence of revisions, and the stream to its client. It
 * sends the initial state (the matching records) if requested, then a "synced" marker, then each matching revision, and
 * bookmarks (progress notifications) while idle.
 *
 * <p>It has no thread of its own. It is driven in short turns, either by a dispatcher thread from the shared buffer
 * ({@link Feed}) or by a reader of the store ({@link Turn#READ}), never by both at once. It sends only while the client
 * is ready, and buffers nothing between turns. Thread-safe.
 */
final class Watcher {
    /** The most revisions checked in one turn, so that one watcher does not delay the others. */
    private static final int REVISIONS_PER_TURN = 256;

    private static final byte[] NO_KEY = new byte[0];

    private final WatchFilter filter;
    private final byte[] filterHash;
    private final PositionTokens tokens;
    private final Sink sink;
    /** The revision at which the stream counts as synced. */
    private final long targetRevision;

    private final boolean untilSynced;
    private final EventParts parts;

    private final BookmarkTimer bookmarks;

    /** The next revision to check; other threads read it to compute the lag. */
    private volatile long nextRevision;

    /** Whether its last turn left no revision to check. */
    private volatile boolean caughtUp;

    private volatile boolean ended;
    /** While the initial state is incomplete, the key of the last record sent. */
    private byte[] lastStateKey;

    private boolean initialStatePending;
    private long initialRecordsSent;
    private boolean synced;
    private boolean readingFromStore;

    Watcher(WatchFilter filter, PositionTokens tokens, Sink sink, WatchPlan plan, long bookmarkNanos, long nowNanos) {
        this.filter = filter;
        this.filterHash = filter.hash();
        this.tokens = tokens;
        this.sink = plan.options().getBatched() ? new BatchingSink(sink) : sink;
        this.targetRevision = plan.targetRevision();
        this.untilSynced = plan.options().getUntilSynced();
        this.parts = EventParts.of(plan.options());
        this.nextRevision = plan.nextRevision();
        this.initialStatePending = plan.withInitialState();
        this.lastStateKey = NO_KEY;
        this.bookmarks = new BookmarkTimer(bookmarkNanos, nowNanos);
    }

    WatchFilter filter() {
        return filter;
    }

    String identity() {
        return sink.identity();
    }

    long nextRevision() {
        return nextRevision;
    }

    /**
     * Returns the next revision to check. A caught-up watcher skips the revisions that the dispatcher did not offer it,
     * because those cannot match.
     *
     * @param dispatchedRevision the revision up to which the dispatcher has offered all matching changes
     */
    long nextRevisionAfter(long dispatchedRevision) {
        return caughtUp ? Math.max(nextRevision, dispatchedRevision + 1) : nextRevision;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Returns true if the client can accept more messages. */
    boolean isReady() {
        return !ended && sink.isReady();
    }

    /** Sends the first message. */
    synchronized void open(WatchResponse opened) {
        send(EncodedBody.of(opened, "opened").withToken(initialStatePending ? "" : token(opened.getRevision())));
        flush();
    }

    /** The result of a turn. */
    enum Turn {
        /** There is nothing to do until a change arrives or the client becomes ready. */
        IDLE,
        /** The watcher is not synced yet, so it must be visited for the next revision even if that does not match. */
        UNSYNCED,
        /** The buffer has more revisions for the watcher. */
        MORE,
        /** The next part must be read from the store; the watcher is reserved for that reader. */
        READ
    }

    /**
     * Runs one turn: sends buffered revisions while the client accepts them.
     *
     * @param dispatchedRevision the revision up to which the dispatcher has offered all matching changes
     */
    synchronized Turn runTurn(Feed feed, long dispatchedRevision, long nowNanos, WatchMetrics metrics) {
        if (ended || readingFromStore) {
            return Turn.IDLE;
        }
        // Read the newest revision before checking authorization, so that no change applied after the caller's access
        // was revoked or expired is sent.
        long newestRevision = feed.newest();
        recheckAuthorization();
        nextRevision = nextRevisionAfter(dispatchedRevision);
        Turn turn = advance(feed, newestRevision, nowNanos, metrics);
        caughtUp = !initialStatePending && nextRevision > newestRevision;
        return turn == Turn.IDLE && caughtUp && !synced ? Turn.UNSYNCED : turn;
    }

    /**
     * Sends what is available. It first skips to the newest revision if no change since has touched the filter's topics
     * (index keys derived from changed records).
     */
    private Turn advance(Feed feed, long newestRevision, long nowNanos, WatchMetrics metrics) {
        if (!initialStatePending
                && nextRevision <= newestRevision
                && feed.hasNoMatchSince(nextRevision, filter.topics())) {
            nextRevision = newestRevision + 1;
        }
        // Check the client's readiness last, because that is the costliest test and most watchers have nothing to send.
        if (hasNothingToSend(newestRevision, nowNanos) || !isReady()) {
            return Turn.IDLE;
        }
        if (initialStatePending) {
            readingFromStore = true;
            return Turn.READ;
        }
        Turn turn = sendFromBuffer(feed, newestRevision, nowNanos, metrics);
        flush();
        return turn;
    }

    private Turn sendFromBuffer(Feed feed, long newestRevision, long nowNanos, WatchMetrics metrics) {
        for (int i = 0; i < REVISIONS_PER_TURN && nextRevision <= newestRevision; i++) {
            FeedItem item = feed.get(nextRevision);
            if (item == null) {
                readingFromStore = true;
                return Turn.READ;
            }
            if (deliver(item, metrics) && !isReady()) {
                return Turn.IDLE;
            }
        }
        syncIfReached();
        bookmarkIfDue(nowNanos, feed.newest());
        return !ended && nextRevision <= feed.newest() ? Turn.MORE : Turn.IDLE;
    }

    private boolean hasNothingToSend(long newestRevision, long nowNanos) {
        return !initialStatePending && synced && nextRevision > newestRevision && !bookmarks.isDue(nowNanos);
    }

    /** Sends the revision if it matches the filter, and moves on. @return whether anything was sent */
    synchronized boolean deliver(FeedItem item, WatchMetrics metrics) {
        if (ended) {
            return false;
        }
        if (item.revision() != nextRevision) {
            throw new IllegalStateException(
                    "got revision" + " " + item.revision() + ", but revision " + nextRevision + " comes next");
        }
        EncodedMessage message = item.message(filter, filterHash, tokens, parts);
        if (message != null) {
            send(message);
            metrics.recordDelivery(message.bytes());
        }
        nextRevision++;
        return syncIfReached() || message != null;
    }

    /** Returns the key of the last initial-state record that was sent, or an empty array if none was. */
    synchronized byte[] lastStateKey() {
        return lastStateKey;
    }

    synchronized boolean isInitialStatePending() {
        return initialStatePending;
    }

    /** Returns the revision of the initial state. */
    long stateRevision() {
        return targetRevision;
    }

    /** Sends a page of the initial state. */
    synchronized void sendStatePage(InitialStatePage page) {
        if (ended) {
            return;
        }
        if (page.recordCount() > 0) {
            send(page.message(targetRevision, parts.summary()));
        }
        initialRecordsSent += page.recordCount();
        lastStateKey = page.lastKey();
        initialStatePending = page.hasNextPage();
        syncIfReached();
    }

    /** Called when the store reader is done, so that the dispatcher may continue. */
    synchronized void endReading() {
        readingFromStore = false;
        flush();
    }

    private void flush() {
        if (!ended) {
            sink.flush();
        }
    }

    /** Called when the client has disconnected. */
    void onCancelled() {
        ended = true;
    }

    synchronized void fail(RegistryException error) {
        if (!ended) {
            ended = true;
            sink.fail(error);
        }
    }

    /** Sends the "synced" marker once the target revision has been delivered. Returns true if it did. */
    private boolean syncIfReached() {
        if (synced || ended || initialStatePending || nextRevision <= targetRevision) {
            return false;
        }
        synced = true;
        WatchResponse marker = WatchResponse.newBuilder()
                .setRevision(nextRevision - 1)
                .setSynced(WatchSynced.newBuilder().setRecords(initialRecordsSent))
                .build();
        send(EncodedBody.of(marker, "synced").withToken(token(nextRevision - 1)));
        if (untilSynced) {
            ended = true;
            sink.complete();
        }
        return true;
    }

    private void bookmarkIfDue(long nowNanos, long newestRevision) {
        if (ended || !bookmarks.isDue(nowNanos)) {
            return;
        }
        WatchResponse bookmark = WatchResponse.newBuilder()
                .setRevision(nextRevision - 1)
                .setBookmark(WatchBookmark.newBuilder().setNodeRevision(Math.max(newestRevision, nextRevision - 1)))
                .build();
        send(EncodedBody.of(bookmark, "bookmark").withToken(token(nextRevision - 1)));
        bookmarks.bookmarkSent(nowNanos);
    }

    /** Ends the stream if the caller's permissions have expired or were revoked, even if the client is not reading. */
    synchronized void recheckAuthorization() {
        try {
            sink.revalidate();
        } catch (RegistryException e) {
            fail(e);
        }
    }

    private String token(long revision) {
        return tokens.sign(Purpose.RESUME, revision, filterHash, NO_KEY);
    }

    private void send(EncodedMessage message) {
        bookmarks.messageSent(System.nanoTime());
        sink.send(message);
    }
}
