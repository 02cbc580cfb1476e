package io.meshkit.client.internal.watches;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.client.WatchSettings;
import io.meshkit.client.internal.calls.RegionTarget;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchServiceGrpc;

/** What a watch selects and how: its RPC, its request and its settings. */
record WatchSpec(MethodDescriptor<Message, WatchResponse> method, Message request, WatchSettings settings) {
    /** Finds the RPC that accepts this type of request, or throws {@link IllegalArgumentException}. */
    @SuppressWarnings("unchecked") // Found by the request's own type; every RPC of the service streams WatchResponse.
    static WatchSpec of(Message request, WatchSettings settings) {
        for (MethodDescriptor<?, ?> method :
                WatchServiceGrpc.getServiceDescriptor().getMethods()) {
            if (method.getRequestMarshaller() instanceof MethodDescriptor.PrototypeMarshaller<?> marshaller
                    && marshaller.getMessageClass() == request.getClass()) {
                return new WatchSpec((MethodDescriptor<Message, WatchResponse>) method, request, settings);
            }
        }
        throw new IllegalArgumentException(
                "no watch RPC accepts a " + request.getDescriptorForType().getFullName());
    }

    String methodName() {
        return String.valueOf(method.getBareMethodName());
    }

    WatchOptions options() {
        return (WatchOptions) request.getField(fieldOfType(WatchOptions.getDescriptor()));
    }

    Message requestWith(WatchOptions options) {
        return request.toBuilder()
                .setField(fieldOfType(WatchOptions.getDescriptor()), options)
                .build();
    }

    boolean isLinearizable() {
        ReadLevel level = ((ReadOptions) request.getField(fieldOfType(ReadOptions.getDescriptor()))).getLevel();
        return level == ReadLevel.READ_LEVEL_UNSPECIFIED || level == ReadLevel.READ_LEVEL_LINEARIZABLE;
    }

    /** A watch that names a quorum stays in the client's home region. Others may use any that has the records. */
    RegionTarget regionTarget() {
        return options().getQuorumId().isEmpty() ? RegionTarget.ANY.narrowedBy(request) : RegionTarget.HOME;
    }

    private FieldDescriptor fieldOfType(Descriptor type) {
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && field.getMessageType().equals(type)) {
                return field;
            }
        }
        throw new IllegalArgumentException("expected a watch request, but got "
                + request.getDescriptorForType().getFullName());
    }
}
