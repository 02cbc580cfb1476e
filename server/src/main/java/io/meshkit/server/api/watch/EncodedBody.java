package io.meshkit.server.api.watch;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.transport.EncodedMessage;
import io.omnirelay.transport.json.ProtoJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A watch response that is encoded once and shared by all watchers, each of which adds its own resume token.
 *
 * <p>Protobuf allows fields in any order, so the token's field is prepended to the shared bytes. In JSON, the token is
 * the first member and is spliced in there. Thread-safe.
 */
final class EncodedBody {
    private static final byte[] JSON_HEAD = utf8("{\"resumeToken\":\"");

    private final byte[] protobuf;
    private final WatchResponse response;
    private final String eventName;

    /**
     * The JSON from the token's closing quote on. It is a soft reference, because JSON can be six times as large as the
     * protobuf encoding.
     */
    private volatile @Nullable SoftReference<byte[]> jsonTail;

    private EncodedBody(WatchResponse response, String eventName) {
        this.protobuf = response.toByteArray();
        this.response = response;
        this.eventName = eventName;
    }

    /** Encodes a response, which must not have a resume token. */
    static EncodedBody of(WatchResponse response, String eventName) {
        if (!response.getResumeToken().isEmpty()) {
            throw new IllegalArgumentException("a shared watch response must not contain a resume token");
        }
        return new EncodedBody(response, eventName);
    }

    /** Returns the message with this resume token, which may be empty. */
    EncodedMessage withToken(String token) {
        byte[] tokenBytes = utf8(token);
        List<byte[]> parts = token.isEmpty()
                ? List.of(protobuf)
                : List.of(fieldHead(WatchResponse.RESUME_TOKEN_FIELD_NUMBER, tokenBytes.length), tokenBytes, protobuf);
        return new EncodedMessage(parts, () -> List.of(JSON_HEAD, tokenBytes, jsonTail()), token, eventName);
    }

    private byte[] jsonTail() {
        SoftReference<byte[]> cached = jsonTail;
        byte[] tail = cached == null ? null : cached.get();
        if (tail == null) {
            byte[] json = ProtoJson.print(response);
            if (!Arrays.equals(json, 0, JSON_HEAD.length, JSON_HEAD, 0, JSON_HEAD.length)) {
                throw new IllegalStateException("the resume token is not the first member of a watch's JSON");
            }
            tail = Arrays.copyOfRange(json, JSON_HEAD.length, json.length);
            jsonTail = new SoftReference<>(tail);
        }
        return tail;
    }

    /** Encodes the tag and length prefix of a length-delimited protobuf field. */
    static byte[] fieldHead(int number, int bytes) {
        byte[] field = new byte[CodedOutputStream.computeUInt32Size(number, bytes)];
        CodedOutputStream out = CodedOutputStream.newInstance(field);
        try {
            out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to encode a watch response", e);
        }
        out.checkNoSpaceLeft();
        return field;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
