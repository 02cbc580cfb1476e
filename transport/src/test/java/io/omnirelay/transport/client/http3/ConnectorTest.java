package io.omnirelay.transport.client.http3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPipeline;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.omnirelay.transport.TestPki;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.grpc.InteropFixture;
import io.omnirelay.transport.http3.Http3Options;
import io.omnirelay.transport.tls.QuicTls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(60)
class ConnectorTest {
    private final SlowClosingLoop loop = new SlowClosingLoop();
    private final Logger pipelineLogger = (Logger) LoggerFactory.getLogger(DefaultChannelPipeline.class);
    private final ListAppender<ILoggingEvent> pipelineLog = new ListAppender<>();

    @BeforeEach
    void captureLog() {
        pipelineLog.start();
        pipelineLogger.addAppender(pipelineLog);
    }

    @AfterEach
    void cleanUp() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        pipelineLogger.detachAppender(pipelineLog);
    }

    @Test
    void abort_justBeforeTheHandshakeCompletes_failsWithoutAWarning() throws Exception {
        try (InteropFixture server =
                new InteropFixture(TransportLimits.builder().build(), Http3Options.defaults(), 0)) {
            ChannelSettings settings = settings(server.server.httpsPort(), QuicTls.client(TestPki.anonymous()));
            CompletableFuture<Http3ConnectException> failure = new CompletableFuture<>();
            CompletableFuture<Void> active = new CompletableFuture<>();

            loop.execute(() -> {
                Connector connector = Connector.connect(
                        settings, loop, () -> {}, () -> fail("The aborted attempt has connected"), failure::complete);
                loop.onHandshake = quic -> {
                    connector.abort();
                    quic.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelActive(ChannelHandlerContext ctx) {
                            active.complete(null);
                            ctx.fireChannelActive();
                        }
                    });
                };
            });

            assertThat(failure.get()).hasCauseInstanceOf(CancellationException.class);
            active.get();
            // Read on the event loop, so that the packet has been processed completely.
            assertThat(loop.submit(() -> List.copyOf(pipelineLog.list)).get())
                    .filteredOn(event -> event.getThrowableProxy() != null)
                    .extracting(event -> event.getThrowableProxy().getMessage())
                    .isEmpty();
        }
    }

    private static ChannelSettings settings(int port, QuicSslContext tls) {
        String host = "127.0.0.1";
        Duration timeout = Duration.ofMinutes(1);
        int limit = 1 << 16;
        return new ChannelSettings(
                host,
                port,
                host,
                "localhost",
                () -> tls,
                Runnable::run,
                "test",
                timeout,
                timeout,
                timeout,
                limit,
                limit,
                limit,
                limit,
                limit);
    }

    /** Keeps sockets open until it shuts down, so that a handshake can complete while their close is pending. */
    private static final class SlowClosingLoop extends SingleThreadIoEventLoop {
        Consumer<QuicChannel> onHandshake = quic -> {};

        SlowClosingLoop() {
            super(
                    null,
                    new DefaultThreadFactory("slow-closing"),
                    Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        }

        @Override
        public ChannelFuture register(Channel channel) {
            if (channel instanceof QuicChannel quic) {
                onHandshake.accept(quic);
            } else {
                channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {}
                });
            }
            return super.register(channel);
        }
    }
}
