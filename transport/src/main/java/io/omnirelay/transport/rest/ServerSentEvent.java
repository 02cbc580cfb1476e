package io.omnirelay.transport.rest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.meshkit.options.Annotations;
import io.omnirelay.transport.EncodedMessage;
import io.omnirelay.transport.internal.UnicodeLineBreaks;
import io.omnirelay.transport.json.ProtoJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Formats a message of a streaming RPC as a server-sent event with the lines {@code id}, {@code event} and {@code data}
 * (the message as JSON).
 *
 * <p>The id is the field with the {@code meshkit.v1.event_id} option, and the event name is that of the field set in
 * the oneof {@code event}; each line is omitted if there is no such field. An empty id is still written, so that the
 * client resets its last event id.
 */
final class ServerSentEvent {
    /** The first lines of a stream, which set the client's reconnection delay to 2 s. */
    static final byte[] RETRY = utf8("retry: 2000\n\n");

    /** The request header in which a reconnecting client sends the id of the last event that it received. */
    static final String LAST_EVENT_ID = "last-event-id";

    private static final byte[] END = utf8("\n\n");

    private ServerSentEvent() {}

    /** Returns the event's text in chunks. */
    static byte[][] format(Object message) {
        if (message instanceof EncodedMessage encoded) {
            return parts(encoded.eventId(), encoded.eventName(), encoded.json());
        }
        Message protoMessage = (Message) message;
        Descriptor type = protoMessage.getDescriptorForType();
        return parts(
                eventId(protoMessage, type), eventName(protoMessage, type), List.of(ProtoJson.print(protoMessage)));
    }

    static byte[] error(String problem) {
        return utf8("event: error\ndata: " + UnicodeLineBreaks.escape(problem) + "\n\n");
    }

    private static byte[][] parts(@Nullable String id, @Nullable String name, List<byte[]> json) {
        StringBuilder head = new StringBuilder();
        if (id != null) {
            head.append("id: ").append(id).append('\n');
        }
        if (name != null) {
            head.append("event: ").append(name).append('\n');
        }
        List<byte[]> parts = new ArrayList<>(json.size() + 2);
        parts.add(utf8(head.append("data: ").toString()));
        json.forEach(part -> parts.add(UnicodeLineBreaks.escape(part)));
        parts.add(END);
        return parts.toArray(byte[][]::new);
    }

    private static @Nullable String eventId(Message message, Descriptor type) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.getOptions().getExtension(Annotations.eventId)) {
                return message.getField(field).toString();
            }
        }
        return null;
    }

    private static @Nullable String eventName(Message message, Descriptor type) {
        for (OneofDescriptor oneof : type.getOneofs()) {
            FieldDescriptor activeField = message.getOneofFieldDescriptor(oneof);
            if (oneof.getName().equals("event") && activeField != null) {
                return activeField.getJsonName();
            }
        }
        return null;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
