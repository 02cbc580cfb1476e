package io.omnirelay.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.InputStream;
import java.util.List;
import java.util.function.Supplier;

/**
 * A response message that is already serialized, so that many streams, such as watches, can send the same bytes without
 * encoding them again.
 *
 * <p>A streaming RPC that returns these uses {@link #marshaller} for its responses. Over REST, each message becomes a
 * server-sent event. Thread-safe.
 */
public final class EncodedMessage {
    private final List<byte[]> protobuf;
    private final Supplier<List<byte[]>> json;
    private final String eventId;
    private final String eventName;

    /**
     * Creates a message from its serialized forms.
     *
     * @param protobuf chunks whose concatenation is the serialized message; must not be modified afterwards
     * @param json supplies the chunks of the message as single-line JSON; called on every use
     * @param eventId the id of the server-sent event; empty makes the client reset its last event id
     * @param eventName the name of the server-sent event; not empty
     */
    public EncodedMessage(List<byte[]> protobuf, Supplier<List<byte[]>> json, String eventId, String eventName) {
        this.protobuf = List.copyOf(protobuf);
        this.json = json;
        this.eventId = eventId;
        this.eventName = eventName;
    }

    public List<byte[]> protobuf() {
        return protobuf;
    }

    public List<byte[]> json() {
        return json.get();
    }

    public String eventId() {
        return eventId;
    }

    public String eventName() {
        return eventName;
    }

    /** Parses the concatenated chunks back into a message. */
    public <M extends Message> M decode(Parser<M> parser) {
        try {
            return parser.parseFrom(new PartsStream(protobuf));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("failed to parse a pre-encoded protobuf message", e);
        }
    }

    /** Returns the size of the protobuf form in bytes. */
    public int bytes() {
        int sum = 0;
        for (byte[] part : protobuf) {
            sum += part.length;
        }
        return sum;
    }

    /** Returns a marshaller for a server's responses, which writes the chunks without encoding them. */
    public static Marshaller<EncodedMessage> marshaller(Marshaller<? extends Message> messageMarshaller) {
        return new Marshaller<>() {
            @Override
            public InputStream stream(EncodedMessage message) {
                return new PartsStream(message.protobuf());
            }

            @Override
            public EncodedMessage parse(InputStream stream) {
                Message message = messageMarshaller.parse(stream);
                return new EncodedMessage(List.of(message.toByteArray()), List::of, "", "message");
            }
        };
    }
}
