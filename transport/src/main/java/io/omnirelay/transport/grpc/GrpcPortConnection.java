package io.omnirelay.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.call.CallStream;
import io.omnirelay.transport.internal.call.ClientConnection;
import io.omnirelay.transport.internal.call.ClientPools;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts the HTTP/2 frames of one connection on the gRPC port. It passes request DATA frames to a
 * {@link CallStream} per call instead of to grpc-java, which would buffer partial messages with no timeout and no
 * memory limit across streams.
 *
 * <p>Must be used on the connection's event loop.
 */
final class GrpcPortConnection extends Http2FrameListenerDecorator {
    static final Attributes.Key<GrpcPortConnection> KEY = Attributes.Key.create("connection");

    private final Http2ConnectionHandler http2;
    private final ClientPools pools;
    private final TransportLimits limits;
    private final Http2Connection.PropertyKey streamKey;
    private @Nullable CallStream startingStream;

    private GrpcPortConnection(Http2ConnectionHandler http2, ClientPools pools, TransportLimits limits) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.pools = pools;
        this.limits = limits;
        this.streamKey = http2.connection().newKey();
    }

    static GrpcPortConnection install(Http2ConnectionHandler http2, ClientPools pools, TransportLimits limits) {
        GrpcPortConnection connection = new GrpcPortConnection(http2, pools, limits);
        http2.decoder().frameListener(connection);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                CallStream closedStream = stream.removeProperty(connection.streamKey);
                if (closedStream != null) {
                    closedStream.close();
                }
            }
        });
        return connection;
    }

    /**
     * Returns the stream of the call that is being started on the connection with these attributes. It is available
     * only while grpc-java processes the call's headers, which it does synchronously.
     */
    static CallStream startingStream(Attributes transportAttributes) {
        return Objects.requireNonNull(Objects.requireNonNull(transportAttributes.get(KEY)).startingStream);
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int streamId,
            Http2Headers headers,
            int streamDependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endStream)
            throws Http2Exception {
        Http2Stream stream = http2.connection().stream(streamId);
        CallStream call = stream.getProperty(streamKey);
        // Pass on only the first HEADERS frame: grpc-java would mistake a client's trailers for a new call.
        if (call == null) {
            call = new CallStream(ctx.channel(), pools, limits, new StreamControl(ctx, stream));
            stream.setProperty(streamKey, call);
            // Reserve the stream's memory in the server's budget, and start its timeouts.
            call.open(ClientConnection.estimateStreamBytes(headers));
            startingStream = call;
            try {
                super.onHeadersRead(ctx, streamId, headers, streamDependency, weight, exclusive, padding, endStream);
            } finally {
                startingStream = null;
            }
            if (!call.isStarted()) {
                // grpc-java has rejected the call itself and queued an error status, so treat the call as answered.
                call.onStatusQueued();
            }
        }
        if (endStream) {
            call.endOfRequest();
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        // grpc-java never sees the real DATA frames. Give it an empty one on stream 0, which belongs to no call, so
        // that its keep-alive logic notices the activity.
        super.onDataRead(ctx, 0, Unpooled.EMPTY_BUFFER, 0, false);
        int bytes = data.readableBytes();
        CallStream call = http2.connection().stream(streamId).getProperty(streamKey);
        if (call == null) {
            return bytes + padding;
        }
        call.read(data);
        if (endOfStream) {
            call.endOfRequest();
        }
        // Netty adds the returned number of bytes back to the flow-control window. Returning only the padding pauses
        // the client.
        return call.shouldReadMore() ? bytes + padding : padding;
    }

    private final class StreamControl implements CallStream.Transport {
        private final ChannelHandlerContext ctx;
        private final Http2Stream stream;

        StreamControl(ChannelHandlerContext ctx, Http2Stream stream) {
            this.ctx = ctx;
            this.stream = stream;
        }

        @Override
        public void resume() {
            Http2LocalFlowController flow = http2.decoder().flowController();
            try {
                if (flow.consumeBytes(stream, flow.unconsumedBytes(stream))) {
                    ctx.channel().flush();
                }
            } catch (Http2Exception e) {
                http2.onError(ctx, true, e);
            }
        }

        @Override
        public int pausedBytes() {
            // This class buffers nothing while the stream is paused. Frames still go to the CallStream, which accounts
            // for them.
            return 0;
        }

        @Override
        public void reset() {
            // Unlike a plain reset, a stream error makes grpc-java cancel the call.
            Exception cause = Status.CANCELLED.asException();
            http2.onError(
                    ctx,
                    false,
                    Http2Exception.streamError(stream.id(), Http2Error.CANCEL, cause, "the server reset the stream"));
            // Close at once. Netty would retain the unsent data until the reset is written, which a client can delay by
            // not reading.
            stream.close();
        }
    }
}
