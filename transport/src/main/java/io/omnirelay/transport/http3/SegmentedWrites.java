package io.omnirelay.transport.http3;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enables UDP segmentation offload (GSO) on the HTTP/3 server's socket, so that one system call sends many packets.
 *
 * <p>Some network devices do not support it, which only a failed write reveals. After one, packets are sent
 * individually, and QUIC retransmits those that were lost. Runs on the socket's event loop.
 */
final class SegmentedWrites extends ChannelOutboundHandlerAdapter implements SegmentedDatagramPacketAllocator {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentedWrites.class);

    /** The maximum packets per write, which keeps their total size below the 64 KiB limit of one datagram. */
    private static final int SEGMENTS_MAX = 32;

    private boolean enabled;

    /** Creates the handler. {@code supported} says whether the kernel supports UDP_SEGMENT. */
    SegmentedWrites(boolean supported) {
        this.enabled = supported;
    }

    @Override
    public int maxNumSegments() {
        return enabled ? SEGMENTS_MAX : 0;
    }

    @Override
    public DatagramPacket newPacket(ByteBuf packets, int packetBytes, InetSocketAddress recipient) {
        return new SegmentedDatagramPacket(packets, packetBytes, recipient);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof SegmentedDatagramPacket)) {
            ctx.write(message, promise);
            return;
        }
        ctx.write(message, promise.unvoid()).addListener(writeFuture -> {
            if (enabled && !writeFuture.isSuccess() && ctx.channel().isOpen()) {
                enabled = false;
                LOG.info(
                        "UDP segmentation offload (GSO) failed; HTTP/3 now sends packets one by one:" + " {}",
                        String.valueOf(writeFuture.cause()));
            }
        });
    }
}
