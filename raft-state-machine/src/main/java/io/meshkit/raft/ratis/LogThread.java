package io.meshkit.raft.ratis;

import io.meshkit.raft.NodeId;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.NettyUtils;

/**
 * The platform thread that takes Ratis's locks on behalf of clients, and runs the links.
 *
 * <p>A virtual thread must not wait for these locks. When a lock is handed to it, it may still have to wait a second for
 * the CPU of a busy node. All threads behind it wait as long, including those that send heartbeats, and the followers
 * start an election. For the same reason, a task on this thread must not take a lock that virtual threads take.
 *
 * <p>The links share the thread because a new entry is passed to them anyway.
 */
final class LogThread implements Executor, AutoCloseable {
    private final EventLoopGroup eventLoop;

    LogThread(NodeId self) {
        // Epoll where there is one, as gRPC chooses: its channels move here.
        this.eventLoop = NettyUtils.newEventLoopGroup("raft-links-" + self, 1, true);
    }

    EventLoopGroup eventLoop() {
        return eventLoop;
    }

    /** @throws java.util.concurrent.RejectedExecutionException if the replica has stopped */
    @Override
    public void execute(Runnable task) {
        eventLoop.execute(task);
    }

    @Override
    public void close() {
        var unused = eventLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
