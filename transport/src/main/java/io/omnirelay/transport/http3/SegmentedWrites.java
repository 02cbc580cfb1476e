package io.omnirelay.transport.http3;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enables UDP segmentation offload (GSO) on a socket of the HTTP/3 server, so that one system call sends many packets.
 *
 * <p>Some devices and routes do not support it, which only a failed write reveals. After one, packets to that address
 * are sent individually, and QUIC retransmits those that were lost. Runs on the socket's event loop.
 */
final class SegmentedWrites extends ChannelOutboundHandlerAdapter implements SegmentedDatagramPacketAllocator {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentedWrites.class);

    /** The maximum packets per write, which keeps their total size below the 64 KiB limit of one datagram. */
    private static final int SEGMENTS_MAX = 32;

    /** Linux's EIO, EINVAL and EMSGSIZE, as Netty reports them. Other errors, such as a missing route, fail single packets too. */
    private static final Set<Integer> UNSUPPORTED_ERRORS = Set.of(-5, -22, -90);

    /** If it fails for this many addresses, the cause is this machine's device. */
    private static final int ADDRESSES_MAX = 1_024;

    private final boolean supported;
    private final Set<InetAddress> unsupportedAddresses = new HashSet<>();

    /** Creates the handler. {@code supported} says whether the kernel supports UDP_SEGMENT. */
    SegmentedWrites(boolean supported) {
        this.supported = supported;
    }

    @Override
    public int maxNumSegments() {
        return supported && unsupportedAddresses.size() < ADDRESSES_MAX ? SEGMENTS_MAX : 0;
    }

    @Override
    public DatagramPacket newPacket(ByteBuf packets, int packetBytes, InetSocketAddress recipient) {
        return new SegmentedDatagramPacket(packets, packetBytes, recipient);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof SegmentedDatagramPacket packets)) {
            ctx.write(message, promise);
            return;
        }
        InetAddress address = packets.recipient().getAddress();
        if (unsupportedAddresses.contains(address)) {
            writeIndividually(ctx, packets, promise);
            return;
        }
        ctx.write(message, promise.unvoid()).addListener(write -> {
            if (write.cause() instanceof Errors.NativeIoException error
                    && UNSUPPORTED_ERRORS.contains(error.expectedErr())
                    && unsupportedAddresses.add(address)
                    && unsupportedAddresses.size() == 1) {
                LOG.info(
                        "UDP segmentation offload (GSO) failed for {}; HTTP/3 sends packets to such addresses one by one: {}",
                        address.getHostAddress(),
                        error.getMessage());
            }
        });
    }

    private static void writeIndividually(
            ChannelHandlerContext ctx, SegmentedDatagramPacket packets, ChannelPromise promise) {
        ByteBuf bytes = packets.content();
        while (bytes.readableBytes() > packets.segmentSize()) {
            ctx.write(new DatagramPacket(bytes.readRetainedSlice(packets.segmentSize()), packets.recipient()));
        }
        ctx.write(new DatagramPacket(bytes, packets.recipient()), promise);
    }
}
