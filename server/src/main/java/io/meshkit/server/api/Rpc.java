package io.meshkit.server.api;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.meshkit.domain.AccessReview;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.options.Annotations;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.options.VerbRule;
import java.util.Objects;
import java.util.Optional;

/**
 * Describes one RPC of the API (called a verb in field names and audit entries): its gRPC method, and the rule from its
 * protobuf options. The server derives routing and authorization from it.
 *
 * @param rule the required access scope, and the RPC's kind: mutation, read, watch, download or node
 * @param responsePrototype the default instance of the response type
 */
public record Rpc(MethodDescriptor<Message, Message> method, VerbRule rule, Message responsePrototype) {

    /**
     * Reads the rule of a generated gRPC method.
     *
     * @throws IllegalStateException if the rule is incomplete, or the method's streaming type does not match its kind
     */
    public static Rpc of(MethodDescriptor<?, ?> method) {
        if (!(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier supplier)) {
            throw new IllegalStateException(method.getFullMethodName() + " was not generated from a proto");
        }
        Descriptors.MethodDescriptor schema = supplier.getMethodDescriptor();
        VerbRule rule = schema.getOptions().getExtension(Annotations.rule);
        if (rule.getScope() == Scope.SCOPE_UNSPECIFIED || rule.getKind() == VerbKind.VERB_KIND_UNSPECIFIED) {
            throw new IllegalStateException(method.getFullMethodName() + " has no rule with a scope and a kind");
        }
        boolean isStream = rule.getKind() == VerbKind.VERB_KIND_WATCH || rule.getKind() == VerbKind.VERB_KIND_DOWNLOAD;
        MethodType expectedType = isStream ? MethodType.SERVER_STREAMING : MethodType.UNARY;
        if (method.getType() != expectedType) {
            throw new IllegalStateException(
                    method.getFullMethodName() + " is not " + expectedType + ", as its kind demands");
        }
        Message response = (Message) ((PrototypeMarshaller<?>) method.getResponseMarshaller()).getMessagePrototype();
        return new Rpc(erase(method), rule, Objects.requireNonNull(response));
    }

    @SuppressWarnings("unchecked") // Generated methods always use protobuf messages.
    private static MethodDescriptor<Message, Message> erase(MethodDescriptor<?, ?> method) {
        return (MethodDescriptor<Message, Message>) method;
    }

    /** Returns the RPC's name, such as {@code CordonPeer}. */
    public String name() {
        return Objects.requireNonNull(method.getBareMethodName());
    }

    /** Returns the full name of the request message. */
    String requestName() {
        return requestPrototype().getDescriptorForType().getFullName();
    }

    /** Returns the default instance of the request message. */
    Message requestPrototype() {
        Message request = (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
        return Objects.requireNonNull(request);
    }

    /**
     * Returns the kind of the single record that the RPC acts on, if any. Lease RPCs count as acting on a peer record.
     */
    Optional<RecordKind<?>> recordKind() {
        return AccessReview.recordKind(access(), responsePrototype.getDescriptorForType());
    }

    String responseName() {
        return responsePrototype.getDescriptorForType().getFullName();
    }

    /** Returns the rule by which callers are authorized. */
    public io.meshkit.domain.rpc.RpcRule access() {
        // "self" marks an RPC that every authenticated caller may use.
        return new io.meshkit.domain.rpc.RpcRule(name(), scope(), kind(), rule.getSelf());
    }

    public VerbKind kind() {
        return rule.getKind();
    }

    public Scope scope() {
        return rule.getScope();
    }

    /** Returns the full method name, such as {@code meshkit.v1.PeerService/CordonPeer}. */
    @Override
    public String toString() {
        return method.getFullMethodName();
    }
}
