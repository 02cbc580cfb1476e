package io.omnirelay.transport.http3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.Errors;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"EIO,-5,3", "EINVAL,-22,3", "EHOSTUNREACH,-113,1"})
    void failedWrite_affectsOnlyItsAddress_andOnlyIfSegmentsAreTheCause(String name, int error, int laterWrites)
            throws IOException {
        assumeTrue(Epoll.isAvailable(), "the errors need Netty's native library for Linux");
        AtomicBoolean failing = new AtomicBoolean(true);
        EmbeddedChannel socket = new EmbeddedChannel(
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void write(ChannelHandlerContext ctx, Object packet, ChannelPromise promise) {
                        if (failing.getAndSet(false)) {
                            promise.setFailure(new Errors.NativeIoException(name, error));
                        } else {
                            ctx.write(packet, promise);
                        }
                    }
                },
                writes);
        InetSocketAddress other = new InetSocketAddress(InetAddress.getByName("127.0.0.2"), 9);

        for (InetSocketAddress recipient : List.of(CALLER, CALLER, other)) {
            socket.writeAndFlush(writes.newPacket(Unpooled.wrappedBuffer(new byte[10]), 4, recipient));
        }

        List<DatagramPacket> sent = socket.outboundMessages().stream()
                .map(DatagramPacket.class::cast)
                .toList();
        assertThat(sent)
                .hasSize(laterWrites + 1)
                .last()
                .extracting(DatagramPacket::recipient)
                .isEqualTo(other);
        assertThat(sent.stream()
                        .mapToInt(packet -> packet.content().readableBytes())
                        .sum())
                .isEqualTo(20);
        assertThat(writes.maxNumSegments()).isGreaterThan(1);
    }
}
