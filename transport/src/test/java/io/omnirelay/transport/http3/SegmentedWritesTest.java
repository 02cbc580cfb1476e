package io.omnirelay.transport.http3;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class SegmentedWritesTest {
    private static final InetSocketAddress CALLER = new InetSocketAddress(InetAddress.getLoopbackAddress(), 9);

    private final SegmentedWrites writes = new SegmentedWrites(true);

    @Test
    void segments_thatTheDeviceTakes_goOn() {
        EmbeddedChannel socket = new EmbeddedChannel(writes);

        assertThat(socket.writeOutbound(writes.newPacket(Unpooled.wrappedBuffer(new byte[8]), 4, CALLER)))
                .isTrue();

        assertThat(writes.maxNumSegments()).isGreaterThan(1);
    }

    @Test
    void segments_thatTheDeviceRefuses_end_butNotForAPlainPacket() {
        EmbeddedChannel socket = new EmbeddedChannel(
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void write(ChannelHandlerContext ctx, Object packet, ChannelPromise promise) {
                        promise.setFailure(new IOException("Input/output error"));
                    }
                },
                writes);

        socket.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(new byte[4]), CALLER));
        assertThat(writes.maxNumSegments()).isGreaterThan(1);
        socket.writeAndFlush(writes.newPacket(Unpooled.wrappedBuffer(new byte[8]), 4, CALLER));
        assertThat(writes.maxNumSegments()).isZero();
    }
}
