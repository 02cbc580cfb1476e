package io.omnirelay.transport.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Codec;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import io.netty.buffer.Unpooled;
import io.omnirelay.session.v1.SessionHeader;
import io.omnirelay.transport.session.SessionMetadata;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** The headers and the framing of gRPC calls, and the metadata of calls in a session. */
public final class GrpcFuzzTest extends FuzzTargets {

    private static final int MESSAGE_BYTES_MAX = 4_096;

    /** Reads a field from each line, as NAME=VALUE. */
    private static List<Map.Entry<String, String>> fields(String text) {
        return Stream.of(text.split("\n", -1))
                .map(line -> line.split("=", 2))
                .map(field -> Map.entry(field[0], field.length > 1 ? field[1] : ""))
                .toList();
    }

    private static void sessionMetadata(String text) {
        List<SessionHeader> headers = fields(text).stream()
                .map(field -> SessionHeader.newBuilder()
                        .setName(field.getKey())
                        .setValue(ByteString.copyFromUtf8(field.getValue()))
                        .build())
                .toList();
        SessionMetadata.decode(headers, new Metadata());
    }

    /** The bytes arrive in pieces that are shorter than a message's prefix. */
    private static void messages(byte[] bytes) throws IOException {
        MessageReader reader = new MessageReader(MESSAGE_BYTES_MAX);
        for (int at = 0; at < bytes.length; at += 3) {
            reader.add(Unpooled.wrappedBuffer(bytes, at, Math.min(3, bytes.length - at)));
            for (MessageReader.Frame frame = reader.next(); frame != null; frame = reader.next()) {
                try (InputStream message = reader.open(frame, new Codec.Gzip())) {
                    assertThat(message.readAllBytes().length).isLessThanOrEqualTo(MESSAGE_BYTES_MAX);
                }
            }
        }
    }

    private static byte[] frame(int compressed, byte[] message) {
        return ByteBuffer.allocate(5 + message.length)
                .put((byte) compressed)
                .putInt(message.length)
                .put(message)
                .array();
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        ByteArrayOutputStream gzip = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(gzip)) {
            out.write(new byte[MESSAGE_BYTES_MAX]);
        }
        return List.of(
                FuzzTarget.ofText(
                                "grpc-timeout",
                                text -> assertThat(GrpcTimeout.parse(text)).isNotNegative())
                        .rejectsWith(IllegalArgumentException.class)
                        .seeds("5S", "99999999H", "1n"),
                FuzzTarget.ofText("grpc-status", text -> GrpcStatus.read(text, text))
                        .seeds("14", "gr%C3%BC%C3%9F"),
                FuzzTarget.ofText("grpc-headers", text -> GrpcHeaders.read(fields(text)))
                        .seeds("authorization=Bearer x\ntrace-bin=AAEC,Aw==\n:path=/a"),
                FuzzTarget.ofText("session-metadata", GrpcFuzzTest::sessionMetadata)
                        .rejectsWith(RegistryException.class, StatusRuntimeException.class)
                        .seeds("x-request-id=a\ntrace-bin=b"),
                FuzzTarget.ofBytes("grpc-messages", GrpcFuzzTest::messages)
                        .rejectsWith(StatusRuntimeException.class)
                        .seeds(frame(0, new byte[] {1, 2, 3}), frame(1, gzip.toByteArray())));
    }
}
