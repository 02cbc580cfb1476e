package io.meshkit.server.watch;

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
 * An encoded response without its resume token, shared by watchers with different tokens.
 *
 * <p>Protobuf allows fields in any order, so the token's field is put before the rest. In JSON the token is the first
 * member and is inserted there. Thread: any number.
 */
final class EncodedBody {
    private static final byte[] JSON_HEAD = utf8("{\"resumeToken\":\"");

    private final byte[] protobuf;
    private final WatchResponse response;
    private final String eventName;

    /** JSON can be six times as long as the bytes that the feed counts, so the collector may drop it. */
    private volatile @Nullable SoftReference<byte[]> jsonTail;

    private EncodedBody(WatchResponse response, String eventName) {
        this.protobuf = response.toByteArray();
        this.response = response;
        this.eventName = eventName;
    }

    /** @param response without a token */
    static EncodedBody of(WatchResponse response, String eventName) {
        if (!response.getResumeToken().isEmpty()) {
            throw new IllegalArgumentException("the token belongs to the watcher");
        }
        return new EncodedBody(response, eventName);
    }

    /** @param token empty: none */
    EncodedMessage withToken(String token) {
        byte[] text = utf8(token);
        List<byte[]> parts = token.isEmpty()
                ? List.of(protobuf)
                : List.of(fieldHead(WatchResponse.RESUME_TOKEN_FIELD_NUMBER, text.length), text, protobuf);
        return new EncodedMessage(parts, () -> List.of(JSON_HEAD, text, jsonTail()), token, eventName);
    }

    private byte[] jsonTail() {
        SoftReference<byte[]> cached = jsonTail;
        byte[] known = cached == null ? null : cached.get();
        if (known == null) {
            byte[] whole = ProtoJson.print(response);
            if (!Arrays.equals(whole, 0, JSON_HEAD.length, JSON_HEAD, 0, JSON_HEAD.length)) {
                throw new IllegalStateException("the resume token is not the first member of a watch's JSON");
            }
            known = Arrays.copyOfRange(whole, JSON_HEAD.length, whole.length);
            jsonTail = new SoftReference<>(known);
        }
        return known;
    }

    /** What comes before so many bytes of a string or a message in that field. */
    static byte[] fieldHead(int number, int bytes) {
        byte[] field = new byte[CodedOutputStream.computeUInt32Size(number, bytes)];
        CodedOutputStream out = CodedOutputStream.newInstance(field);
        try {
            out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to an array of the right size", e);
        }
        out.checkNoSpaceLeft();
        return field;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
