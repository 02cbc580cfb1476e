package io.meshkit.server.api.policy;

import io.meshkit.server.api.Contract;
import io.meshkit.v1.SettingsServiceGrpc;
import io.meshkit.v1.TransportServiceGrpc;
import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.policy.Categories;
import io.omnirelay.transport.policy.PolicyEndpoint;
import io.omnirelay.transport.policy.PolicyTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Lists the endpoints that the transport policy (the operator's rules on which protocols and encodings clients may use)
 * governs, each with the transports and encodings on which the node serves it. The gRPC services are derived from the
 * API definition, so a new one needs no change here.
 *
 * <p>Health probes ({@code /livez}, {@code /readyz}, {@code grpc.health.v1.Health}) are excluded, so that no policy can
 * make a healthy node look dead.
 */
public final class PolicyEndpoints {
    /** The plain HTTP routes that are subject to the policy. */
    private static final List<String> ROUTES = List.of("/healthz", "/metrics", "/openapi.json");

    private static final Set<String> DIAGNOSTIC_SERVICES =
            Set.of(TransportServiceGrpc.SERVICE_NAME, SettingsServiceGrpc.SERVICE_NAME);
    private static final String REFLECTION = "grpc.reflection.v1.ServerReflection";

    private PolicyEndpoints() {}

    /**
     * Returns the endpoint whose rules apply to an HTTP route. The route {@code /prometheus/targets} uses the rules of
     * {@code /metrics}. As an endpoint of its own, it might have no permitted transport under an operator's existing
     * policy, and a node refuses to start with such a policy.
     */
    public static String endpointOfRoute(String path) {
        return path.equals("/prometheus/targets") ? "/metrics" : path;
    }

    /**
     * Returns the endpoints that a node serves.
     *
     * @param http3 whether HTTP/3 is served
     */
    public static List<PolicyEndpoint> of(boolean http3) {
        List<PolicyTransport> http = http3
                ? List.of(PolicyTransport.HTTP3, PolicyTransport.HTTP2, PolicyTransport.HTTP1)
                : List.of(PolicyTransport.HTTP2, PolicyTransport.HTTP1);
        List<PolicyTransport> grpc =
                http3 ? List.of(PolicyTransport.GRPC_H3, PolicyTransport.GRPC) : List.of(PolicyTransport.GRPC);
        List<PolicyTransport> allTransports = new ArrayList<>(http);
        allTransports.addAll(grpc);
        List<PolicyEndpoint> endpoints = new ArrayList<>();
        Contract.SERVICES.forEach(service -> endpoints.add(new PolicyEndpoint(
                service.getName(),
                DIAGNOSTIC_SERVICES.contains(service.getName()) ? Categories.DIAGNOSTICS : Categories.CONTROL_PLANE,
                allTransports,
                List.of(Encoding.PROTOBUF, Encoding.JSON))));
        endpoints.add(new PolicyEndpoint(REFLECTION, Categories.DIAGNOSTICS, grpc, List.of(Encoding.PROTOBUF)));
        ROUTES.forEach(
                path -> endpoints.add(new PolicyEndpoint(path, Categories.DIAGNOSTICS, http, List.of(Encoding.RAW))));
        // The two internal ports, on which members replicate the log and call each other.
        for (String port : List.of("raft", "node")) {
            endpoints.add(new PolicyEndpoint(
                    port, Categories.INTERNAL, List.of(PolicyTransport.GRPC), List.of(Encoding.PROTOBUF)));
        }
        return List.copyOf(endpoints);
    }
}
