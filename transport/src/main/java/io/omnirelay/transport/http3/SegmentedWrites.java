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
 * Gives the kernel many packets of a connection as one (UDP_SEGMENT), which it cuts apart as late as it can.
 *
 * <p>Some network devices refuse that, and only a write reveals it. After a failed one, packets go one by one, and QUIC
 * sends again what was lost. Thread: the socket's.
 */
final class SegmentedWrites extends ChannelOutboundHandlerAdapter implements SegmentedDatagramPacketAllocator {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentedWrites.class);

    /** Together below the 64 KiB of one datagram. */
    private static final int SEGMENTS_MAX = 32;

    private boolean works;

    /** @param supported whether the kernel knows the option */
    SegmentedWrites(boolean supported) {
        this.works = supported;
    }

    @Override
    public int maxNumSegments() {
        return works ? SEGMENTS_MAX : 0;
    }

    @Override
    public DatagramPacket newPacket(ByteBuf packets, int packetBytes, InetSocketAddress to) {
        return new SegmentedDatagramPacket(packets, packetBytes, to);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof SegmentedDatagramPacket)) {
            ctx.write(message, promise);
            return;
        }
        ctx.write(message, promise.unvoid()).addListener(written -> {
            if (works && !written.isSuccess() && ctx.channel().isOpen()) {
                works = false;
                LOG.info(
                        "a segmented UDP write failed; HTTP/3 sends its packets one by one from now on:" + " {}",
                        String.valueOf(written.cause()));
            }
        });
    }
}
