package io.meshkit.raft.link;

import io.meshkit.raft.pacing.NetworkDelays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.metrics.GrpcServerMetrics;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Manages the leader's link to one follower. A link is a direct connection that replicates entries in place of Ratis's
 * gRPC log appender. This class opens one when the follower is up to date, retrying with backoff, and closes it when
 * the follower stops responding, so that the appender takes over again.
 *
 * <p>{@link #trySend} runs on the appender's thread; the other methods are thread-safe.
 */
public final class FollowerLink {
    private static final boolean IS_HEARTBEAT = true;
    private static final long BACKOFF_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long BACKOFF_MAX_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final @Nullable Links links;
    private final GrpcLogAppender appender;
    private final GrpcServerMetrics metrics;
    private final long responseTimeoutMs;
    private volatile @Nullable LeaderEnd activeLink;
    private volatile @Nullable LeaderEnd lastLink;

    // Written only with the lock held.
    private volatile @Nullable CompletableFuture<LeaderEnd> pendingLink;
    private long backoffNanos = BACKOFF_MIN_NANOS;
    private long nextTryNanos = System.nanoTime();
    private boolean stopped;

    /** @param links null if links are disabled */
    public FollowerLink(@Nullable Links links, GrpcLogAppender appender) {
        this.links = links;
        this.appender = appender;
        // Ratis looks metrics up by name, so these are shared with the appender.
        this.metrics = new GrpcServerMetrics(appender.getServer().getMemberId().toString());
        this.responseTimeoutMs = appender.getServer().properties().minRpcTimeoutMs();
    }

    public boolean isInUse() {
        return currentLink().isPresent();
    }

    /** Returns true if no entries may be sent over gRPC at present. */
    public boolean blocksGrpc() {
        return isInUse() || (appender.hasPendingDataRequests() && (isResending() || isReadyToTakeOver()));
    }

    /**
     * Returns true while gRPC resends what a closed link had in flight. The follower refuses entries that it has
     * committed meanwhile, and requests that were pipelined behind a refused one would cause further refusals.
     */
    private boolean isResending() {
        LeaderEnd link = lastLink;
        return link != null && appender.getFollower().getMatchIndex() < link.lastSentIndex();
    }

    /** A new link waits until gRPC has no entries in flight, which never happens by itself on a busy, slow network. */
    private boolean isReadyToTakeOver() {
        CompletableFuture<LeaderEnd> next = pendingLink;
        return next != null
                && next.state() == Future.State.SUCCESS
                && next.resultNow().isOpen()
                && LinkFeed.isUpToDate(appender);
    }

    /** Returns true if the follower lags so far that it may soon be too far behind for a link. Takes no lock. */
    public boolean isCatchingUp() {
        return appender.getRaftLog().getLastCommittedIndex()
                        - appender.getFollower().getMatchIndex()
                > LinkFeed.LAG_ENTRIES_MAX / 2;
    }

    /** Returns the delays of this follower; empty if there is no established link. */
    public Optional<NetworkDelays> delays() {
        return currentLink().filter(LeaderEnd::hasReceivedReply).map(LeaderEnd::delays);
    }

    /**
     * Sends the pending entries or a due heartbeat over the link. Returns false if the appender must send them over
     * gRPC: either no link is in use, or a heartbeat is due while an append is still in flight.
     */
    public boolean trySend() {
        if (!isInUse()) {
            connectIfDue();
        }
        LeaderEnd link = currentLink().orElse(null);
        if (link == null) {
            return false;
        }
        // No heartbeat is due yet.
        if (appender.getHeartbeatWaitTimeMs() > 0) {
            link.onLogChanged();
            return true;
        }
        OptionalLong appendWaitNanos = link.pendingAppendNanos();
        if (appendWaitNanos.isEmpty()) {
            // Tell Ratis that a heartbeat was sent, so that it schedules the next one.
            appender.getFollower().updateLastRpcSendTime(IS_HEARTBEAT);
            link.sendHeartbeat();
        } else if (TimeUnit.NANOSECONDS.toMillis(link.silentNanos()) >= responseTimeoutMs) {
            link.close();
        }
        return appendWaitNanos.isEmpty();
    }

    /** Called when the log has a new entry or a new commit index. */
    public void onLogChanged() {
        currentLink().ifPresent(LeaderEnd::onLogChanged);
    }

    /** Sends the commit index. Returns false if the link is busy or closed. */
    public boolean sendCommit() {
        return currentLink().map(LeaderEnd::sendCommit).orElse(false);
    }

    /** Queries the follower's current term; empty if there is no established link. */
    public Optional<CompletableFuture<Long>> currentTerm() {
        return currentLink().filter(LeaderEnd::hasReceivedReply).map(LeaderEnd::currentTerm);
    }

    /** Closes the link; another is opened later. */
    public synchronized void disconnect() {
        currentLink().ifPresent(LeaderEnd::close);
        if (pendingLink != null) {
            var unused = pendingLink.thenAccept(LeaderEnd::close);
            pendingLink = null;
        }
    }

    public synchronized void stop() {
        if (!stopped) {
            stopped = true;
            disconnect();
            metrics.unregister();
        }
    }

    private Optional<LeaderEnd> currentLink() {
        LeaderEnd link = activeLink;
        return link != null && link.isOpen() ? Optional.of(link) : Optional.empty();
    }

    private void connectIfDue() {
        if (links != null
                && LinkFeed.isUpToDate(appender)
                && appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < responseTimeoutMs) {
            connectIfDue(links, System.nanoTime());
        }
    }

    private synchronized void connectIfDue(Links connector, long nowNanos) {
        LeaderEnd previousLink = activeLink;
        activeLink = null;
        // The link that has just closed did work, so reset the backoff.
        if (previousLink != null && previousLink.hasReceivedReply()) {
            backoffNanos = BACKOFF_MIN_NANOS;
            nextTryNanos = nowNanos + backoffNanos;
        }
        if (pendingLink != null && pendingLink.isDone() && !appender.hasPendingDataRequests()) {
            if (!pendingLink.isCompletedExceptionally()) {
                lastLink = pendingLink.resultNow();
                activeLink = lastLink;
            }
            pendingLink = null;
        } else if (pendingLink == null && !stopped && nowNanos - nextTryNanos >= 0) {
            nextTryNanos = nowNanos + backoffNanos;
            backoffNanos = Math.min(2 * backoffNanos, BACKOFF_MAX_NANOS);
            pendingLink = connector.connect(
                    appender.getFollower().getPeer().getAddress(),
                    channel -> new LeaderEnd(channel, appender, metrics));
        }
    }
}
