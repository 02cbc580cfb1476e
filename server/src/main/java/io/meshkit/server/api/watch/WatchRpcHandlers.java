package io.meshkit.server.api.watch;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.raft.Replica;
import io.meshkit.server.api.Reads;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.access.ReadAuthorizer;
import io.meshkit.server.security.access.Revalidation;
import io.meshkit.server.security.admission.Permit;
import io.omnirelay.transport.EncodedMessage;
import io.omnirelay.transport.GrpcErrors;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC layer of all watch RPCs. For each call, it resolves the starting revision, creates a {@link Watcher} that
 * writes to the call, and registers it with the node's {@link WatchHub}. Nothing here is specific to one RPC.
 */
public final class WatchRpcHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(WatchRpcHandlers.class);

    private static final int CONDITION_BYTES = 256;

    private final WatchHub hub;
    private final Supplier<WatchLimits> limits;
    private final WatchStartResolver startResolver;
    private final LongSupplier startTimeoutMs;

    /**
     * @param authorizer authorizes watches against their callers' bindings
     * @param clusterId the quorum's id, which resume tokens contain
     * @param startTimeoutMs how long a watch may take to begin; it has no deadline after that
     */
    public WatchRpcHandlers(
            WatchHub hub,
            Supplier<WatchLimits> limits,
            Replica replica,
            Reads reads,
            ReadAuthorizer authorizer,
            String clusterId,
            LongSupplier startTimeoutMs) {
        this.hub = hub;
        this.limits = limits;
        this.startResolver = new WatchStartResolver(replica, reads, authorizer, clusterId);
        this.startTimeoutMs = startTimeoutMs;
    }

    /** Binds a service that has only watch RPCs. */
    public ServerServiceDefinition bind(ServiceDescriptor service) {
        ServiceDescriptor.Builder descriptorBuilder =
                ServiceDescriptor.newBuilder(service.getName()).setSchemaDescriptor(service.getSchemaDescriptor());
        ServiceDescriptor descriptor = service.getMethods().stream()
                .map(WatchRpcHandlers::encoded)
                .reduce(descriptorBuilder, ServiceDescriptor.Builder::addMethod, (a, b) -> a)
                .build();
        ServerServiceDefinition.Builder builder = ServerServiceDefinition.builder(descriptor);
        descriptor.getMethods().forEach(method -> add(builder, method));
        return builder.build();
    }

    /** Returns a copy of the generated method whose responses are already encoded. */
    @SuppressWarnings("unchecked") // Generated methods always use protobuf messages.
    public static MethodDescriptor<Message, EncodedMessage> encoded(MethodDescriptor<?, ?> method) {
        MethodDescriptor<Message, Message> generated = (MethodDescriptor<Message, Message>) method;
        return generated.toBuilder(
                        generated.getRequestMarshaller(), EncodedMessage.marshaller(generated.getResponseMarshaller()))
                .build();
    }

    @SuppressWarnings("unchecked") // The method was created by encoded().
    private void add(ServerServiceDefinition.Builder builder, MethodDescriptor<?, ?> method) {
        ServerCallHandler<Message, EncodedMessage> handler = (call, headers) -> start(call);
        builder.addMethod((MethodDescriptor<Message, EncodedMessage>) method, handler);
    }

    /** Starts serving a call of any watch RPC. */
    public ServerCall.Listener<Message> start(ServerCall<Message, EncodedMessage> call) {
        RpcRule rule = ruleOf(call.getMethodDescriptor());
        // Request two messages, as gRPC's own handlers do, although only one request is expected.
        call.request(2);
        return new Call(rule, call);
    }

    private static RpcRule ruleOf(MethodDescriptor<?, ?> method) {
        if (method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier supplier) {
            return RpcRule.of(supplier.getMethodDescriptor());
        }
        throw new IllegalStateException(method.getFullMethodName() + " was not generated from a proto");
    }

    /** Estimates the filter's heap size from the request's commas, each of which may add a label selector condition. */
    private static long filterBytes(Message request) {
        long commas = 0;
        for (byte requestByte : request.toByteArray()) {
            commas += requestByte == ',' ? 1 : 0;
        }
        return commas * CONDITION_BYTES;
    }

    /** One call. Its listener's methods run one at a time. */
    private final class Call extends ServerCall.Listener<Message> {
        private final RpcRule rule;
        private final ServerCall<Message, EncodedMessage> call;
        private @Nullable Message request;
        private WatchHub.@Nullable WatcherSlot watcherSlot;
        private @Nullable Watcher watcher;
        /** Makes the hub look at this watcher again. It does nothing until the watcher is registered. */
        private Runnable wake = () -> {};

        private Runnable stopCounting = () -> {};

        Call(RpcRule rule, ServerCall<Message, EncodedMessage> call) {
            this.rule = rule;
            this.call = call;
        }

        @Override
        public void onMessage(Message message) {
            request = message;
        }

        @Override
        public void onHalfClose() {
            Message watchRequest = request;
            if (watchRequest == null) {
                call.close(
                        Status.INVALID_ARGUMENT.withDescription(
                                "the client closed the watch stream without sending a request"),
                        new Metadata());
                return;
            }
            try {
                begin(watchRequest);
            } catch (RuntimeException e) {
                RegistryException error = Waits.asRegistryException(e);
                if (error.getCause() != null) {
                    LOG.error(
                            "Failed to start a watch: {}. The client received this error. If this repeats,"
                                    + " check the cause below, and run: omnirelay doctor",
                            error.getMessage(),
                            error);
                }
                GrpcErrors.close(call, error);
            }
        }

        private void begin(Message watchRequest) {
            // Charge the filter's memory to the call's admission permit.
            Permit.current().setStateBytes(filterBytes(watchRequest));
            watcherSlot = hub.admit();
            Principal principal = Principal.current();
            WatchStartResolver.ResolvedWatch resolvedWatch =
                    startResolver.resolve(rule, watchRequest, principal, Deadline.ofCall(startTimeoutMs.getAsLong()));
            Sink sink = new CallSink(
                    call,
                    principal.name(),
                    Revalidation.current(),
                    () -> startResolver.requireFilter(rule, watchRequest, principal, resolvedWatch.filter()));
            Watcher newWatcher = new Watcher(
                    resolvedWatch.filter(),
                    resolvedWatch.tokens(),
                    sink,
                    resolvedWatch.plan(),
                    limits.get().bookmarkInterval().toNanos(),
                    System.nanoTime());
            watcher = newWatcher;
            call.sendHeaders(new Metadata());
            newWatcher.open(resolvedWatch.opened());
            wake = hub.add(newWatcher);
            stopCounting = hub.peerWatches().add(watchRequest, principal.name());
        }

        @Override
        public void onReady() {
            wake.run();
        }

        @Override
        public void onCancel() {
            onComplete();
        }

        @Override
        public void onComplete() {
            if (watcher != null) {
                watcher.onCancelled();
            }
            wake.run();
            stopCounting.run();
            if (watcherSlot != null) {
                watcherSlot.close();
            }
        }
    }

    /**
     * The {@link Sink} that writes to a gRPC call.
     *
     * @param requireFilter throws if the caller may no longer watch the records that this watch selects
     */
    private record CallSink(
            ServerCall<Message, EncodedMessage> call,
            String identity,
            Revalidation revalidation,
            Runnable requireFilter)
            implements Sink {
        @Override
        public boolean isReady() {
            return call.isReady() && !call.isCancelled();
        }

        @Override
        public void send(EncodedMessage message) {
            call.sendMessage(message);
        }

        @Override
        public void complete() {
            call.close(Status.OK, new Metadata());
        }

        @Override
        public void fail(RegistryException error) {
            GrpcErrors.close(call, error);
        }

        @Override
        public void revalidate() {
            // The check throws if the caller has lost access, and returns true if its permissions may have changed.
            if (revalidation.check()) {
                try {
                    requireFilter.run();
                } catch (RegistryException e) {
                    // A credential that has expired since the check must end the stream with the usual code.
                    var unused = revalidation.check();
                    throw e;
                }
            }
        }
    }
}
