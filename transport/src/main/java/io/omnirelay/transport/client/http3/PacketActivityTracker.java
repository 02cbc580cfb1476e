package io.omnirelay.transport.client.http3;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Records when an HTTP/3 client connection last received a UDP packet, so that the {@link Watchdog} can detect a dead
 * server. It is the first handler in the socket's pipeline, and runs on the event loop.
 */
final class PacketActivityTracker extends ChannelInboundHandlerAdapter {
    private final Runnable onPacket;

    private long lastPacketNanos = System.nanoTime();

    PacketActivityTracker(Runnable onPacket) {
        this.onPacket = onPacket;
    }

    /** Returns the time since the last packet, or since creation if none has arrived. */
    long silentNanos() {
        return System.nanoTime() - lastPacketNanos;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        lastPacketNanos = System.nanoTime();
        onPacket.run();
        ctx.fireChannelRead(msg);
    }
}
