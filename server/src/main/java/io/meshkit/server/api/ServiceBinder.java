package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.VerbKind;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.calls.RpcHandlers.Handler;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.WireForm;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the gRPC service definitions of the client API. Each RPC is routed by the kind that its protobuf options
 * declare: to the generic mutation path, the generic read path, the watch implementation, or a handler of its own (kinds
 * NODE and DOWNLOAD). Nothing here is specific to one RPC.
 *
 * <p>The transport gives each call a virtual thread, so handlers may block.
 */
public final class ServiceBinder {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceBinder.class);

    private final Mutations mutations;
    private final Reads reads;
    private final RpcHandlers rpcs;
    private final Function<ServiceDescriptor, ServerServiceDefinition> watches;
    private final LongSupplier requestTimeoutMs;

    /**
     * @param watches binds a service that has only watch RPCs
     * @param requestTimeoutMs the default and maximum deadline of a call
     */
    public ServiceBinder(
            Mutations mutations,
            Reads reads,
            RpcHandlers rpcs,
            Function<ServiceDescriptor, ServerServiceDefinition> watches,
            LongSupplier requestTimeoutMs) {
        this.mutations = mutations;
        this.reads = reads;
        this.rpcs = rpcs;
        this.watches = watches;
        this.requestTimeoutMs = requestTimeoutMs;
    }

    /**
     * Returns the definitions of all services.
     *
     * @throws IllegalStateException if an RPC has no rule or no handler
     */
    public List<ServerServiceDefinition> bind() {
        return Contract.SERVICES.stream()
                .map(service -> isWatch(service)
                        ? ServerInterceptors.intercept(watches.apply(service), RequestValidator.streamInterceptor())
                        : bind(service))
                .toList();
    }

    private static boolean isWatch(ServiceDescriptor service) {
        return service.getMethods().stream().map(Rpc::of).allMatch(rpc -> rpc.kind() == VerbKind.VERB_KIND_WATCH);
    }

    private ServerServiceDefinition bind(ServiceDescriptor service) {
        ServerServiceDefinition.Builder builder = ServerServiceDefinition.builder(service);
        service.getMethods().stream().map(Rpc::of).forEach(rpc -> builder.addMethod(rpc.method(), callHandler(rpc)));
        return builder.build();
    }

    private ServerCallHandler<Message, Message> callHandler(Rpc rpc) {
        return rpc.kind() == VerbKind.VERB_KIND_DOWNLOAD
                ? DownloadCall.handler(rpc, rpcs.downloadOf(rpc.requestPrototype()))
                : unary(rpc, handler(rpc));
    }

    /** Wraps a handler as a unary gRPC method, with validation, a deadline and error mapping. */
    public ServerCallHandler<Message, Message> unary(Rpc rpc, Handler<Message> handler) {
        return ServerCalls.asyncUnaryCall((request, observer) -> invoke(rpc, handler, request, observer));
    }

    /** Invokes an RPC in-process on behalf of the current caller. Used by the legacy API. */
    public Message invoke(MethodDescriptor<?, ?> method, Message request, Deadline deadline) {
        // A handler may leave records in its response serialized; whole() finishes parsing them.
        return WireForm.whole(handle(handler(Rpc.of(method)), request, deadline));
    }

    private Message handle(Handler<Message> handler, Message request, Deadline deadline) {
        // The validator looks up a record's stored version only if the record in the request is invalid.
        Message validatedRequest =
                RequestValidator.validate(request, record -> StoredVersions.find(reads, record, deadline));
        return handler.handle(validatedRequest, Principal.current(), deadline);
    }

    private Handler<Message> handler(Rpc rpc) {
        Message request = Objects.requireNonNull(
                ((PrototypeMarshaller<Message>) rpc.method().getRequestMarshaller()).getMessagePrototype());
        return switch (rpc.kind()) {
            case VERB_KIND_MUTATION -> {
                check(Commands.isMutation(request.getDescriptorForType()), rpc, "an operation of Command");
                yield (message, principal, deadline) -> mutations.write(rpc, message, principal, deadline);
            }
            case VERB_KIND_READ -> {
                ReadInfoFields fields = ReadInfoFields.of(
                        request.getDescriptorForType(), rpc.responsePrototype().getDescriptorForType());
                RpcRule rule = rpc.access();
                yield (message, principal, deadline) -> reads.read(rule, fields, message, principal, deadline);
            }
            case VERB_KIND_NODE -> {
                check(rpcs.hasHandler(request), rpc, "a handler in RpcHandlers");
                yield rpcs::handle;
            }
            case VERB_KIND_WATCH, VERB_KIND_DOWNLOAD ->
                throw new IllegalStateException(rpc.name() + " is a stream, and cannot be served as a unary RPC");
            case VERB_KIND_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalStateException(rpc.name() + " has no kind");
        };
    }

    private static void check(boolean condition, Rpc rpc, String requirement) {
        if (!condition) {
            throw new IllegalStateException(rpc.name() + " lacks " + requirement);
        }
    }

    private void invoke(Rpc rpc, Handler<Message> handler, Message request, StreamObserver<Message> observer) {
        // With a cancel handler set, responding to a cancelled call does not throw. Waiting code sees the cancellation
        // through the context.
        ((ServerCallStreamObserver<Message>) observer).setOnCancelHandler(() -> {});
        Message response;
        try {
            Deadline deadline = Deadline.ofCall(requestTimeoutMs.getAsLong());
            if (deadline.passed() || Context.current().isCancelled()) {
                throw new RegistryException(RegistryException.detail(
                                ErrorCode.DEADLINE_EXCEEDED,
                                "the deadline passed before the node could begin to process the request",
                                "Retry with a longer timeout.")
                        .setApplied(ErrorDetail.Applied.APPLIED_NO)
                        .build());
            }
            response = handle(handler, request, deadline);
        } catch (RuntimeException e) {
            fail(rpc, observer, e);
            return;
        }
        observer.onNext(response);
        observer.onCompleted();
    }

    /** Ends the call with the failure, and logs it if it is unexpected. */
    static void fail(Rpc rpc, StreamObserver<Message> observer, Throwable failure) {
        var error = Waits.asRegistryException(failure);
        if (error.getCause() != null) {
            LOG.error(
                    "RPC {} failed: {}. The client received this error. If this repeats,"
                            + " check the cause below, and run: omnirelay doctor",
                    rpc.name(),
                    error.getMessage(),
                    error);
        }
        observer.onError(GrpcErrors.toGrpc(error));
    }
}
