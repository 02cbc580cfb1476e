package io.meshkit.raft.link;

import java.io.IOException;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What both ends of a link do: read frames, and close it at any failure. */
abstract class LinkEnd extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(LinkEnd.class);

    abstract void read(ChannelHandlerContext context, byte kind, ByteBuf body) throws IOException;

    @Override
    protected final void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
        read(context, frame.readByte(), frame);
    }

    /** No warning: Ratis goes on over gRPC, and reports what fails there too. */
    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("closing the link with {}", context.channel().remoteAddress(), cause);
        var unused = context.close();
    }
}
