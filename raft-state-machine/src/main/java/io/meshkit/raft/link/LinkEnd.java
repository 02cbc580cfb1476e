package io.meshkit.raft.link;

import java.io.IOException;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base Netty handler for both ends of a link, the direct connection on which a Raft leader replicates to a follower
 * without gRPC. It passes each frame to the subclass and closes the connection on any failure.
 */
abstract class LinkEnd extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(LinkEnd.class);

    abstract void onFrame(ChannelHandlerContext context, byte kind, ByteBuf body) throws IOException;

    @Override
    protected final void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
        onFrame(context, frame.readByte(), frame);
    }

    /** Logs at debug level only: Ratis falls back to gRPC, and reports the failure if it occurs there too. */
    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("Closing the link with {}", context.channel().remoteAddress(), cause);
        var unused = context.close();
    }
}
