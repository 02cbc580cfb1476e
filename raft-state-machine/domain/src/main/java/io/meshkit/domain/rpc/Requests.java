package io.meshkit.domain.rpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Internal;
import com.google.protobuf.Message;
import io.meshkit.v1.MutationOptions;

/**
 * Reflective access to what all mutation requests have in common: the {@code options} field (request id, dry run,
 * preconditions and so on) and the name of their RPC.
 */
public final class Requests {
    /** The descriptor of each request class's {@code options} field, cached because every command needs it often. */
    private static final ClassValue<FieldDescriptor> OPTIONS = new ClassValue<>() {
        @Override
        protected FieldDescriptor computeValue(Class<?> type) {
            return optionsField(
                    Internal.getDefaultInstance(type.asSubclass(Message.class)).getDescriptorForType());
        }
    };

    private Requests() {}

    public static MutationOptions options(Message request) {
        return (MutationOptions) request.getField(OPTIONS.get(request.getClass()));
    }

    @SuppressWarnings("unchecked")
    public static <Q extends Message> Q withOptions(Q request, MutationOptions options) {
        return (Q) request.toBuilder()
                .setField(OPTIONS.get(request.getClass()), options)
                .build();
    }

    /** Returns the name of the request's RPC, for example {@code CordonPeer}. */
    public static String rpcName(Message request) {
        String name = request.getDescriptorForType().getName();
        return name.endsWith("Request") ? name.substring(0, name.length() - "Request".length()) : name;
    }

    private static FieldDescriptor optionsField(Descriptor request) {
        FieldDescriptor field = request.findFieldByName("options");
        if (field == null) {
            throw new IllegalArgumentException("no options in " + request.getFullName());
        }
        return field;
    }
}
