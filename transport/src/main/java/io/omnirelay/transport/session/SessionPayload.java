package io.omnirelay.transport.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.omnirelay.transport.DeepMessages;
import java.io.IOException;
import java.io.InputStream;

/**
 * Serializes and parses the request and response messages carried in the frames of a session, which is a gRPC stream
 * that multiplexes many unary calls. Protobuf messages are converted directly; others go through the method's
 * marshaller.
 */
public final class SessionPayload {
    private SessionPayload() {}

    /** Serializes the message, or throws an INTERNAL status if the marshaller fails. */
    public static <T> ByteString encode(Marshaller<T> marshaller, T message) {
        if (marshaller instanceof PrototypeMarshaller && message instanceof MessageLite protoMessage) {
            return protoMessage.toByteString();
        }
        try (InputStream bytes = marshaller.stream(message)) {
            return ByteString.readFrom(bytes);
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("failed to encode the gRPC message")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    /** Parses a message, or throws an INTERNAL status if the bytes are invalid. */
    @SuppressWarnings("unchecked") // A prototype's builder builds messages of the prototype's type.
    public static <T> T decode(Marshaller<T> marshaller, ByteString bytes) {
        if (marshaller instanceof PrototypeMarshaller<T> prototype
                && prototype.getMessagePrototype() instanceof MessageLite protoMessage) {
            try {
                return (T) DeepMessages.merge(bytes, protoMessage.newBuilderForType())
                        .build();
            } catch (IOException e) {
                throw Status.INTERNAL
                        .withDescription("the message is not valid protobuf")
                        .withCause(e)
                        .asRuntimeException();
            }
        }
        return marshaller.parse(bytes.newInput());
    }
}
