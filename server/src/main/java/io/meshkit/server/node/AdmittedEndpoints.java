package io.meshkit.server.node;

import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.meshkit.server.api.Contract;
import io.meshkit.server.api.policy.PolicyEndpoints;
import io.meshkit.server.discovery.xds.XdsService;
import io.meshkit.server.observe.RequestObserver;
import io.meshkit.server.quorum.members.LevelGate;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.security.access.AccessInterceptor;
import io.meshkit.server.security.admission.AdmissionInterceptor;
import io.meshkit.server.security.admission.ConnectionBurst;
import io.meshkit.server.security.admission.RouteAdmission;
import io.omnirelay.transport.policy.TransportPolicyGate;
import io.omnirelay.transport.server.OmniRelayServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Installs everything that the client ports serve, behind the transport policy, the access check and admission control.
 * An architecture test keeps all other classes from adding a route or a service to the server.
 */
final class AdmittedEndpoints {
    private AdmittedEndpoints() {}

    /** Adds the routes and services of the features to the builder, and starts the server. */
    static OmniRelayServer start(
            OmniRelayServer.Builder builder, FeatureContext features, ConnectionBurst connectionBurst)
            throws IOException {
        NodeContext node = features.node;
        TransportPolicyGate policy = features.clientState.gate();
        AccessInterceptor access =
                new AccessInterceptor(features.authenticator, XdsService.withRules(Contract.rules()));
        AdmissionInterceptor admission = new AdmissionInterceptor(features.admission, Contract.scopes(), node.clock());
        // The transport policy and the access check come first, so only calls that pass both are traced and measured,
        // and their principal is known by then.
        List<ServerInterceptor> chain = new ArrayList<>(List.of(policy, access));
        chain.addAll(node.tracing().clientPortInterceptors());
        chain.add(new RequestObserver(node.metrics(), node.liveNumber(LimitsSettings.SLOW_REQUEST_MS)));
        LevelGate levelGate = new LevelGate(
                features.nodeServices.automaticUpgrade(), features.nodeServices.readiness()::requireAccepting);
        chain.addAll(List.of(levelGate, admission, connectionBurst, node.activeFault()));
        new RouteAdmission(features.admission, features.authenticator, features.clientState.priorities(), node.clock())
                .apply(
                        features.routes,
                        RouteTable.all(),
                        route -> policy.guarded(route, PolicyEndpoints.endpointOfRoute(route.path())))
                .forEach(builder::route);
        // The guard that is added last runs first.
        return builder.healthGuard(admission)
                .reflectionGuard(admission)
                .reflectionGuard(access)
                .reflectionGuard(policy)
                .sessionGuard(admission.forSessions())
                .sessionGuard(access)
                .services(Stream.concat(
                                features.services.stream()
                                        .map(service -> ServerInterceptors.interceptForward(service, chain)),
                                Stream.of(ServerInterceptors.interceptForward(features.signIn, admission)))
                        .toList())
                .start();
    }
}
