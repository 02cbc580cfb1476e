package io.meshkit.raft.link;

import io.meshkit.raft.pacing.NetworkDelays;
import io.meshkit.raft.pacing.RoundTripTime;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.metrics.GrpcServerMetrics;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;

/**
 * The leader's Netty handler for a link, a direct connection on which it replicates to one follower without gRPC. It
 * sends entries, heartbeats and term queries. Appends are pipelined, and term queries also measure the round-trip
 * time.
 *
 * <p>Thread-safe: the work is done on the link's event loop.
 */
final class LeaderEnd extends LinkEnd {
    /** The round-trip time is measured this often while entries are sent. */
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** From this round-trip time on, a follower is notified of every commit at once. */
    private static final long DISTANT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** If commits are more frequent than this, a nearby follower learns of each from the next append. */
    private static final long FREQUENT_COMMITS_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Channel channel;
    private final LogAppender appender;
    private final LinkFeed requestBuilder;
    private final GrpcServerMetrics metrics;
    private final String follower;
    private final Queue<TermQuery> pendingTermQueries = new ArrayDeque<>();
    private final PendingAppends pendingAppends = new PendingAppends();
    private final RoundTripTime roundTrip = new RoundTripTime();
    private long nextProbeNanos = System.nanoTime();
    private volatile long lastSeenCommitIndex = RaftLog.INVALID_LOG_INDEX;
    private volatile long lastCommitNanos = System.nanoTime();
    private volatile long lastSentCommitIndex = RaftLog.INVALID_LOG_INDEX;

    private volatile boolean receivedReply;
    private volatile boolean closed;

    private record TermQuery(long sentNanos, CompletableFuture<Long> term) {}

    private interface IoTask {
        void run() throws IOException;
    }

    LeaderEnd(Channel channel, LogAppender appender, GrpcServerMetrics metrics) {
        this.channel = channel;
        this.appender = appender;
        this.requestBuilder = new LinkFeed(appender);
        this.metrics = metrics;
        this.follower = appender.getFollowerId().toString();
    }

    /**
     * Returns true if the channel is open. It closes only on the event loop, so never while a reply is being processed.
     */
    boolean isOpen() {
        return channel.isOpen();
    }

    private boolean hasEnded() {
        return closed || !channel.isOpen();
    }

    /** Returns true after the first append reply, which proves that the other end is the intended member. */
    boolean hasReceivedReply() {
        return receivedReply;
    }

    /** How long the oldest append in flight has waited; empty if there is none. */
    OptionalLong pendingAppendNanos() {
        return pendingAppends.longestWaitNanos();
    }

    long silentNanos() {
        return pendingAppends.silentNanos();
    }

    long lastSentIndex() {
        return requestBuilder.lastSentIndex();
    }

    NetworkDelays delays() {
        long roundTripNanos = roundTrip.nanos();
        return new NetworkDelays(
                roundTripNanos,
                pendingAppends.acknowledgementNanos(),
                Math.max(0, pendingAppendNanos().orElse(0) - roundTripNanos));
    }

    /** Sends any new entries, and a new commit index unless the next append is likely to carry it soon. */
    void onLogChanged() {
        if (hasEntriesToSend()) {
            runOnEventLoop(this::sendEntries);
        }
        long commitIndex = requestBuilder.commitIndex();
        if (commitIndex > lastSeenCommitIndex) {
            long nowNanos = System.nanoTime();
            if (roundTrip.nanos() >= DISTANT_NANOS || nowNanos - lastCommitNanos >= FREQUENT_COMMITS_NANOS) {
                runOnEventLoop(this::sendCommitNotice);
            }
            lastSeenCommitIndex = commitIndex;
            lastCommitNanos = nowNanos;
        }
    }

    void sendHeartbeat() {
        runOnEventLoop(() -> {
            if (pendingAppends.isEmpty() && !hasEnded()) {
                sendAppend();
            }
        });
    }

    /** Sends the commit index if it has advanced. Returns false if an append is in flight. */
    boolean sendCommit() {
        if (!pendingAppends.isEmpty()) {
            return false;
        }
        if (lastSentCommitIndex < requestBuilder.commitIndex()) {
            runOnEventLoop(this::sendCommitNotice);
        }
        return true;
    }

    /** Queries the follower's current term; fails if the link closes. */
    CompletableFuture<Long> currentTerm() {
        CompletableFuture<Long> term = new CompletableFuture<>();
        runOnEventLoop(() -> sendTermQuery(term));
        return term;
    }

    private void sendTermQuery(CompletableFuture<Long> term) {
        long nowNanos = System.nanoTime();
        nextProbeNanos = nowNanos + PROBE_INTERVAL_NANOS;
        pendingTermQueries.add(new TermQuery(nowNanos, term));
        if (!hasEnded()) {
            Frames.send(channel, Frames.allocate(channel, Frames.TERM, 0));
        } else {
            failTermQueries();
        }
    }

    /** Closes the link. Nothing more is sent, and further replies are ignored. */
    void close() {
        closed = true;
        runOnEventLoop(() -> {
            failTermQueries();
            var unused = channel.close();
        });
    }

    private boolean hasEntriesToSend() {
        return !pendingAppends.isFull() && requestBuilder.hasEntries();
    }

    private void sendEntries() throws IOException {
        while (!hasEnded() && hasEntriesToSend()) {
            if (System.nanoTime() - nextProbeNanos >= 0) {
                sendTermQuery(new CompletableFuture<>());
            }
            sendAppend();
        }
    }

    /** Sends the next entries, or a heartbeat if there are none. */
    private void sendAppend() throws IOException {
        AppendEntriesRequestProto request = requestBuilder.nextRequest();
        boolean heartbeat = request.getEntriesCount() == 0;
        pendingAppends.add(
                request,
                metrics.getGrpcLogAppenderLatencyTimer(follower, heartbeat).time());
        metrics.onRequestCreate(heartbeat);
        lastSentCommitIndex = request.getLeaderCommit();
        Frames.send(channel, Frames.APPEND, request);
    }

    private void sendCommitNotice() throws IOException {
        if (hasEnded() || lastSentCommitIndex >= requestBuilder.commitIndex()) {
            return;
        }
        AppendEntriesRequestProto notice = requestBuilder.commitNotice();
        lastSentCommitIndex = notice.getLeaderCommit();
        Frames.send(channel, Frames.COMMIT, notice);
    }

    @Override
    void onFrame(ChannelHandlerContext context, byte kind, ByteBuf body) throws IOException {
        if (hasEnded()) {
            return;
        }
        if (kind == Frames.TERM) {
            long term = body.readLong();
            TermQuery query = pendingTermQueries.remove();
            long nowNanos = System.nanoTime();
            roundTrip.record(nowNanos - query.sentNanos(), nowNanos);
            query.term().complete(term);
        } else if (kind == Frames.APPEND) {
            AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(ByteBufUtil.getBytes(body));
            pendingAppends.remove(reply);
            requestBuilder.onReply(reply);
            receivedReply = true;
            metrics.onRequestSuccess(follower, reply.getIsHearbeat());
            sendEntries();
        } else {
            throw new IOException("received a Raft reply of unknown type " + kind);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        failTermQueries();
        // Ratis's gRPC appender takes over. Make it send a heartbeat at once, whose reply shows why the follower closed
        // the link.
        appender.triggerHeartbeat();
    }

    private void failTermQueries() {
        while (!pendingTermQueries.isEmpty()) {
            pendingTermQueries
                    .remove()
                    .term()
                    .completeExceptionally(new IOException("the Raft connection to " + follower + " was closed"));
        }
    }

    private void runOnEventLoop(IoTask task) {
        try {
            channel.eventLoop().execute(() -> {
                try {
                    task.run();
                } catch (IOException | RuntimeException e) {
                    channel.pipeline().fireExceptionCaught(e);
                }
            });
        } catch (RejectedExecutionException e) {
            // The replica has stopped, and has closed the channel.
            closed = true;
        }
    }
}
