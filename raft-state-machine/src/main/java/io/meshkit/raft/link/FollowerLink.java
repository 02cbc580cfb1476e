package io.meshkit.raft.link;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.metrics.GrpcServerMetrics;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a link stands in for Ratis's appender to one follower: opens one when the follower is up to date, and closes
 * one that does not answer. Thread: {@link #carries} the appender's, the rest any.
 */
public final class FollowerLink {
    private static final long PAUSE_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A member of an older version never accepts a link. */
    private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(32);

    private final @Nullable Links links;
    private final LogAppender appender;
    private final GrpcServerMetrics metrics;
    private final long patienceMs;
    private volatile @Nullable LeaderEnd inUse;

    // Guarded by this.
    private @Nullable CompletableFuture<LeaderEnd> opening;
    private long pauseNanos = PAUSE_MIN_NANOS;
    private long nextTryNanos = System.nanoTime();
    private boolean stopped;

    /** @param links null: this member uses none */
    public FollowerLink(@Nullable Links links, LogAppender appender) {
        this.links = links;
        this.appender = appender;
        // The appender's own: Ratis finds them by the name.
        this.metrics = new GrpcServerMetrics(appender.getServer().getMemberId().toString());
        this.patienceMs = appender.getServer().properties().minRpcTimeoutMs();
    }

    public boolean isInUse() {
        return end().isPresent();
    }

    /**
     * Called when the appender is about to send.
     *
     * @return false if it must do so itself: all if no link is in use, else a heartbeat, because the link is busy
     */
    public boolean carries() {
        if (!isInUse()) {
            open();
        }
        LeaderEnd end = end().orElse(null);
        if (end == null) {
            return false;
        }
        if (appender.getHeartbeatWaitTimeMs() > 0) {
            end.sendEntries();
            return true;
        }
        OptionalLong waited = end.waitedNanos();
        if (waited.isEmpty()) {
            appender.getFollower().updateLastRpcSendTime(true);
            end.sendHeartbeat();
        } else if (TimeUnit.NANOSECONDS.toMillis(waited.getAsLong()) >= patienceMs) {
            end.close();
        }
        return waited.isEmpty();
    }

    public void sendEntries() {
        end().ifPresent(LeaderEnd::sendEntries);
    }

    /** False if the link is busy or gone. */
    public boolean sendCommit() {
        return end().map(LeaderEnd::sendCommit).orElse(false);
    }

    /** The follower's term, read after this call; empty if there is no link to ask on. */
    public Optional<CompletableFuture<Long>> currentTerm() {
        return end().filter(LeaderEnd::wasAnswered).map(LeaderEnd::currentTerm);
    }

    /** Closes the link; another is opened later. */
    public synchronized void disconnect() {
        end().ifPresent(LeaderEnd::close);
        if (opening != null) {
            var unused = opening.thenAccept(LeaderEnd::close);
            opening = null;
        }
    }

    public synchronized void stop() {
        if (!stopped) {
            stopped = true;
            disconnect();
            metrics.unregister();
        }
    }

    private Optional<LeaderEnd> end() {
        LeaderEnd end = inUse;
        return end != null && end.isOpen() ? Optional.of(end) : Optional.empty();
    }

    private void open() {
        if (links != null
                && LinkFeed.isUpToDate(appender)
                && appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < patienceMs) {
            open(links, System.nanoTime());
        }
    }

    private synchronized void open(Links by, long nowNanos) {
        LeaderEnd former = inUse;
        inUse = null;
        if (former != null && former.wasAnswered()) {
            pauseNanos = PAUSE_MIN_NANOS;
            nextTryNanos = nowNanos + pauseNanos;
        }
        if (opening != null && opening.isDone()) {
            inUse = opening.isCompletedExceptionally() ? null : opening.resultNow();
            opening = null;
        } else if (opening == null && !stopped && nowNanos - nextTryNanos >= 0) {
            nextTryNanos = nowNanos + pauseNanos;
            pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
            opening = by.connect(
                    appender.getFollower().getPeer().getAddress(),
                    channel -> new LeaderEnd(channel, appender, metrics));
        }
    }
}
