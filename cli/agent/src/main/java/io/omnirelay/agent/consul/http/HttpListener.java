package io.omnirelay.agent.consul.http;

import com.google.protobuf.ByteString;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * The HTTP/1.1 server of the Consul API, which answers each request on a virtual thread. It uses Netty, because the
 * JDK's server does not notice when the client of a blocking query has gone, and changes the case of header names.
 */
public final class HttpListener implements AutoCloseable {
    /** Has room for the largest value of Consul's key-value store, also in a transaction. */
    private static final int LARGE_BODY_BYTES_MAX = 1 << 20;

    private static final int LARGE_BODIES_MAX = 32;
    private static final long IDLE_SECONDS = 120;
    private static final long CLOSE_SECONDS = 3;

    /** The bytes of all responses that their clients have not taken yet. */
    private static final long UNSENT_BYTES_MAX = 64L << 20;

    private final Function<Request, ConsulResponse> handler;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, Thread.ofPlatform().name("consul-http").daemon().factory(), NioIoHandler.newFactory());
    private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final Semaphore largeBodies = new Semaphore(LARGE_BODIES_MAX);
    private final int connectionsMax;
    private final Channel server;

    /** Binds the address. Connections wait until {@link #start}. */
    public HttpListener(InetSocketAddress address, int connectionsMax, Function<Request, ConsulResponse> handler)
            throws IOException {
        this.handler = handler;
        this.connectionsMax = connectionsMax;
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channelFactory((ChannelFactory<ServerChannel>) NioServerSocketChannel::new)
                .option(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new IdleStateHandler(0, IDLE_SECONDS, 0, TimeUnit.SECONDS),
                                        new HttpServerCodec(),
                                        new LargeBodyLimit(),
                                        new HttpObjectAggregator(LARGE_BODY_BYTES_MAX),
                                        new Connection());
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            throw new BindException(bound.cause().getMessage());
        }
        server = bound.channel();
    }

    public void start() {
        server.config().setAutoRead(true);
    }

    private static Request decode(FullHttpRequest message, Channel channel) {
        if (message.decoderResult().isFailure()) {
            throw new IllegalArgumentException(
                    String.valueOf(message.decoderResult().cause().getMessage()));
        }
        Map<String, String> headers = new HashMap<>();
        message.headers().forEach(header -> headers.put(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        // Netty reads the bytes of the target as Latin-1, and some clients do not escape other characters than ASCII.
        String target = new String(message.uri().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        QueryStringDecoder uri = new QueryStringDecoder(target, StandardCharsets.UTF_8, true, Integer.MAX_VALUE, true);
        return new Request(
                message.method().name(),
                message.uri(),
                uri.path(),
                uri.parameters(),
                headers,
                ByteString.copyFrom(message.content().nioBuffer()),
                channel::isActive);
    }

    /** Stops accepting connections, and gives the open requests a moment to end. */
    @Override
    public void close() {
        server.close().awaitUninterruptibly();
        workers.shutdown();
        try {
            if (!workers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                workers.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        var unused = loop.shutdownGracefully(50, 1_000, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }

    /** Closes a connection whose request is large, if too many such requests have not been answered yet. */
    private final class LargeBodyLimit extends ChannelDuplexHandler {
        private long bytes;
        private boolean hasPermit;

        @Override
        public void channelRead(ChannelHandlerContext context, Object part) {
            bytes += part instanceof HttpContent content ? content.content().readableBytes() : 0;
            if (bytes > Request.BODY_BYTES_MAX && !hasPermit) {
                hasPermit = context.channel().isActive() && largeBodies.tryAcquire();
                if (!hasPermit) {
                    ReferenceCountUtil.release(part);
                    var unused = context.close();
                    return;
                }
            }
            context.fireChannelRead(part);
        }

        @Override
        public void write(ChannelHandlerContext context, Object response, ChannelPromise promise) {
            release();
            var unused = context.write(response, promise);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            release();
            context.fireChannelInactive();
        }

        private void release() {
            if (hasPermit) {
                largeBodies.release();
            }
            hasPermit = false;
            bytes = 0;
        }
    }

    /** One client's connection, which has at most one open request. Only Netty's thread uses its fields. */
    private final class Connection extends SimpleChannelInboundHandler<FullHttpRequest> {
        private boolean answering;

        Connection() {
            super(FullHttpRequest.class);
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (connections.incrementAndGet() > connectionsMax) {
                answering = true;
                send(context, ConsulResponse.text(429, "This agent has too many connections. Retry later."), false);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            connections.decrementAndGet();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest message) {
            if (answering) {
                var unused = context.close();
                return;
            }
            answering = true;
            try {
                Request request = decode(message, context.channel());
                boolean keepAlive = message.protocolVersion().isKeepAliveDefault() && HttpUtil.isKeepAlive(message);
                workers.execute(() -> {
                    ConsulResponse reply = handler.apply(request);
                    context.executor().execute(() -> send(context, reply, keepAlive));
                });
            } catch (IllegalArgumentException e) {
                send(context, ConsulResponse.text(400, "The request is malformed: " + e.getMessage()), false);
            }
        }

        private void send(ChannelHandlerContext context, ConsulResponse given, boolean keepAlive) {
            ConsulResponse reply =
                    unsentBytes.get() > UNSENT_BYTES_MAX && given.content().size() > Request.BODY_BYTES_MAX
                            ? ConsulResponse.text(
                                    429, "This agent has too many responses that clients have not read. Retry later.")
                            : given;
            byte[] body = reply.content().toByteArray();
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()), Unpooled.wrappedBuffer(body));
            reply.headers().forEach(response.headers()::set);
            response.headers().set("Content-Length", body.length).set("X-Content-Type-Options", "nosniff");
            HttpUtil.setKeepAlive(response, keepAlive);
            unsentBytes.addAndGet(body.length);
            answering = !keepAlive;
            var unused = context.writeAndFlush(response).addListener(_ -> {
                unsentBytes.addAndGet(-body.length);
                if (!keepAlive) {
                    var unusedClose = context.close();
                }
            });
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof IdleStateEvent
                    && (!answering || !context.channel().isWritable())) {
                var unused = context.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }
}
