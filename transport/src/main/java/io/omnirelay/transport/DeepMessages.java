package io.omnirelay.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.util.List;

/**
 * Parses requests with a higher nesting limit than protobuf's default of 100 messages.
 *
 * <p>JSON that a request carries as a protobuf {@code Struct} needs three nested messages per level, so the default
 * would reject a deep document as malformed. With the higher limit the request reaches the service, which reports its
 * own depth limit in the same way on every transport.
 */
public final class DeepMessages {
    /** High enough for the deepest accepted JSON inside a transaction, and low enough for any thread's stack. */
    private static final int LEVELS_MAX = 256;

    private DeepMessages() {}

    /**
     * Parses the bytes into the builder.
     *
     * @throws IOException if they are not a valid message
     */
    public static <M extends MessageLite.Builder> M merge(ByteString bytes, M builder) throws IOException {
        CodedInputStream input = bytes.newCodedInput();
        input.setRecursionLimit(LEVELS_MAX);
        builder.mergeFrom(input, ExtensionRegistryLite.getEmptyRegistry());
        // Verify that parsing stopped at the end of the input, and not at a stray end-group tag.
        input.checkLastTagWas(0);
        return builder;
    }

    /** Returns a copy of the service whose request marshallers use the higher limit. */
    public static ServerServiceDefinition withDeepRequests(ServerServiceDefinition service) {
        List<ServerMethodDefinition<?, ?>> methods = service.getMethods().stream()
                .<ServerMethodDefinition<?, ?>>map(DeepMessages::withDeepRequests)
                .toList();
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        service.getServiceDescriptor().getName())
                .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(definition::addMethod);
        return definition.build();
    }

    @SuppressWarnings("unchecked") // A prototype's marshaller parses messages of the prototype's type.
    private static <Q, R> ServerMethodDefinition<Q, R> withDeepRequests(ServerMethodDefinition<Q, R> method) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        if (!(descriptor.getRequestMarshaller() instanceof PrototypeMarshaller<Q> marshaller)
                || !(marshaller.getMessagePrototype() instanceof Message prototype)) {
            return method;
        }
        return ServerMethodDefinition.create(
                descriptor.toBuilder(
                                (MethodDescriptor.Marshaller<Q>)
                                        ProtoUtils.marshallerWithRecursionLimit(prototype, LEVELS_MAX),
                                descriptor.getResponseMarshaller())
                        .build(),
                method.getServerCallHandler());
    }
}
