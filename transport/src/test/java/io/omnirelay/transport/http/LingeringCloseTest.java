package io.omnirelay.transport.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LingeringCloseTest {
    private final EventLoops loops = new EventLoops();
    private final CompletableFuture<Channel> accepted = new CompletableFuture<>();

    @AfterEach
    void close() {
        loops.close();
    }

    private Socket connect(Duration linger) throws Exception {
        Channel server = new ServerBootstrap()
                .group(loops.acceptors(), loops.workers())
                .channel(loops.channelType())
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addFirst(new LingeringClose(linger));
                        accepted.complete(channel);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        Socket client =
                new Socket(InetAddress.getLoopbackAddress(), ((InetSocketAddress) server.localAddress()).getPort());
        client.setSoTimeout(30_000);
        return client;
    }

    private ChannelFuture respondAndClose() throws Exception {
        Channel channel = accepted.get(30, SECONDS);
        channel.writeAndFlush(Unpooled.copiedBuffer("response", US_ASCII)).sync();
        return channel.close();
    }

    @Test
    void clientThatIsStillSending_getsTheResponse_andEndsTheConnection() throws Exception {
        ChannelFuture closed;
        try (Socket client = connect(Duration.ofHours(1))) {
            closed = respondAndClose();

            // This is more than the sockets' buffers hold, so it fails unless the server reads.
            client.getOutputStream().write(new byte[32 << 20]);

            assertThat(client.getInputStream()).hasContent("response");
        }
        assertThat(closed.await(30, SECONDS)).isTrue();
    }

    @Test
    void clientThatNeverCloses_isDisconnected() throws Exception {
        try (Socket client = connect(Duration.ofMillis(1))) {
            assertThat(respondAndClose().await(30, SECONDS)).isTrue();
            assertThat(client.getInputStream()).hasContent("response");
        }
    }
}
