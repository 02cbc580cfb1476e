package io.omnirelay.transport;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** An HTTP/2 client that sends any bytes as a call, and never gives the server more flow-control credit. */
final class RawCalls implements AutoCloseable {
    static final String RESET = "reset";

    private static final int WINDOW_UPDATE = 8;
    private static final int FRAME_BYTES = 16 << 10;

    enum Kind {
        GRPC_PORT,
        GRPC_OVER_HTTPS,
        REST
    }

    private final Kind kind;
    private final RawHttp2 http2;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private final Map<Integer, String> outcomes = new HashMap<>();
    private final Map<Integer, Http2Headers> heads = new HashMap<>();
    private int lastStream = -1;
    private long window = 65_535;
    private int pongs;

    RawCalls(CallProbe probe, Kind kind) throws IOException {
        this.kind = kind;
        this.http2 = new RawHttp2(kind == Kind.GRPC_PORT ? probe.server.grpcPort() : probe.server.httpsPort());
    }

    int open(String script, String... namesAndValues) throws IOException {
        return openPath(kind == Kind.REST ? "/library:behave" : "/" + CallProbe.BEHAVE, script, namesAndValues);
    }

    int openPath(String path, String script, String... namesAndValues) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        head.writeBytes(RawHttp2.head("POST", path));
        head.writeBytes(
                RawHttp2.field("content-type", kind == Kind.REST ? "application/x-protobuf" : "application/grpc"));
        head.writeBytes(RawHttp2.field(CallProbe.HEADER, script));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            head.writeBytes(RawHttp2.field(namesAndValues[i], namesAndValues[i + 1]));
        }
        lastStream += 2;
        http2.send(RawHttp2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, lastStream, head.toByteArray()));
        return lastStream;
    }

    /** Returns the body of a request with this message. */
    byte[] body(byte... message) {
        return kind == Kind.REST ? message : framed(0, message.length, message);
    }

    static byte[] framed(int flags, int announced, byte... message) {
        return ByteBuffer.allocate(5 + message.length)
                .put((byte) flags)
                .putInt(announced)
                .put(message)
                .array();
    }

    void send(int stream, byte[] bytes) throws Exception {
        for (int from = 0; from < bytes.length; from += FRAME_BYTES) {
            byte[] part = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + FRAME_BYTES));
            while (window < part.length) {
                readFrame();
            }
            window -= part.length;
            http2.send(RawHttp2.frame(RawHttp2.DATA, 0, stream, part));
        }
    }

    void end(int stream) throws IOException {
        http2.send(RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream));
    }

    void endWithTrailers(int stream) throws IOException {
        http2.send(RawHttp2.frame(
                RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, stream, RawHttp2.field("x-last", "1")));
    }

    /** Sends a whole request, and returns the outcome. */
    String finish(int stream, byte[] body) throws Exception {
        send(stream, body);
        end(stream);
        return outcome(stream);
    }

    /** Waits until the server has read everything so far. The gRPC port allows only two pings in a row. */
    void sync() throws Exception {
        http2.send(RawHttp2.frame(RawHttp2.PING, 0, 0, new byte[8]));
        for (int before = pongs; pongs == before; ) {
            readFrame();
        }
    }

    /** Returns the gRPC status as a number, the HTTP status of a REST call, or {@link #RESET}. */
    String outcome(int stream) throws Exception {
        while (!outcomes.containsKey(stream)) {
            readFrame();
        }
        return outcomes.get(stream);
    }

    /** Waits until any stream has ended, and returns its outcome. */
    String firstOutcome() throws Exception {
        while (outcomes.isEmpty()) {
            readFrame();
        }
        return outcomes.values().iterator().next();
    }

    private void readFrame() throws Exception {
        RawHttp2.Frame frame = http2.readFrame();
        int stream = frame.stream();
        switch (frame.type()) {
            case RawHttp2.HEADERS ->
                heads.computeIfAbsent(stream, unused -> new DefaultHttp2Headers(false))
                        .add(decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(frame.payload())));
            case RawHttp2.RST_STREAM -> outcomes.putIfAbsent(stream, RESET);
            case RawHttp2.PING -> pongs++;
            case WINDOW_UPDATE -> window += stream == 0 ? frame.payload().getInt() : 0;
            default -> {}
        }
        if (frame.type() <= RawHttp2.HEADERS && (frame.flags() & RawHttp2.END_STREAM) != 0) {
            outcomes.putIfAbsent(
                    stream, String.valueOf(heads.get(stream).get(kind == Kind.REST ? ":status" : "grpc-status")));
        }
    }

    @Override
    public void close() throws IOException {
        http2.close();
    }
}
