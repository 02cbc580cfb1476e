package io.meshkit.server.quorum.internode;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.meshkit.raft.NodeId;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Builds the gRPC services of the node port from one handler per RPC. {@link NodeGate} admits only members to them. */
public final class NodePortServices {

    private final Map<String, ServerServiceDefinition.Builder> services = new LinkedHashMap<>();

    /** Serves the RPC. The handler runs on a virtual thread, and may block. */
    public <Q, R> void on(MethodDescriptor<Q, R> method, Function<Q, R> handler) {
        services.computeIfAbsent(method.getServiceName(), ServerServiceDefinition::builder)
                .addMethod(
                        method,
                        ServerCalls.asyncUnaryCall(
                                (request, observer) -> UnaryCalls.respond(observer, () -> handler.apply(request))));
    }

    public List<BindableService> services() {
        return services.values().stream()
                .<BindableService>map(service -> service::build)
                .toList();
    }

    /** Returns the authenticated member whose call this thread handles. */
    public static NodeId caller() {
        return NodeGate.CALLER.get();
    }

    public static X509Certificate callerCertificate() {
        return NodeGate.CERTIFICATE.get();
    }
}
