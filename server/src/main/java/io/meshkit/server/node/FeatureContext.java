package io.meshkit.server.node;

import io.grpc.ServerServiceDefinition;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.Replica;
import io.meshkit.server.api.Reads;
import io.meshkit.server.leader.leases.LeaseAuthorizer;
import io.meshkit.server.leader.leases.LeaseRpcHandlers;
import io.meshkit.server.observe.experiments.ExpiredCertificate;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.security.access.Authenticator;
import io.meshkit.server.security.access.ReadAuthorizer;
import io.meshkit.server.security.admission.Admission;
import io.meshkit.server.security.admission.AdmissionLimits;
import io.omnirelay.transport.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The dependencies that each feature of the client API may use, and the collections in which it registers its RPC
 * handlers, routes and streams. A feature adds its metrics to {@code node.metrics()} and its background tasks to
 * {@code node.shutdownStack()}. {@link ClientApiWiring} opens the client ports after all features have registered. Not
 * thread-safe; it is used only while a node starts.
 */
final class FeatureContext {
    /** A step that needs the open client ports. */
    interface AfterOpening {
        /**
         * Runs the step.
         *
         * @param certificate lets a chaos experiment replace the ports' certificate with an expired one
         */
        void run(ExpiredCertificate certificate) throws ConfigException;
    }

    final NodeContext node;
    final ClientState clientState;
    final NodeServices nodeServices;
    final MemberCalls calls;
    final FatalHandler fatalHandler;
    final Replica replica;
    final ReadAuthorizer readAuthorizer;
    final Reads reads;
    final LeaseRpcHandlers leases;
    final Admission admission;
    final Authenticator authenticator;

    /** The only service of the registry that needs no credential. */
    final ServerServiceDefinition signIn;

    final RpcHandlers rpcs = new RpcHandlers();

    /** Plain HTTP routes that are not defined in the protos. Each needs a row in {@link RouteTable}. */
    final List<Route> routes = new ArrayList<>();
    /** The gRPC services that the client ports serve. */
    final List<ServerServiceDefinition> services = new ArrayList<>();
    /**
     * The steps to run once the ports are open. Tasks that they add to the shutdown stack stop before the ports close.
     */
    final List<AfterOpening> afterOpening = new ArrayList<>();

    FeatureContext(
            NodeContext node,
            ClientState clientState,
            NodeServices nodeServices,
            MemberCalls calls,
            FatalHandler fatalHandler)
            throws ConfigException, IOException {
        this.node = node;
        this.clientState = clientState;
        this.nodeServices = nodeServices;
        this.calls = calls;
        this.fatalHandler = fatalHandler;
        replica = nodeServices.replica();
        readAuthorizer = new ReadAuthorizer(clientState.access(), clientState.denials());
        reads = new Reads(replica, nodeServices.barrier(), readAuthorizer);
        LeaseAuthorizer leaseAuthorizer = new LeaseAuthorizer(
                clientState.access(),
                replica,
                nodeServices.barrier(),
                clientState.denials(),
                clientState.leaseOwnerChecks());
        leases = new LeaseRpcHandlers(replica, nodeServices.leases(), calls, nodeServices.retry(), leaseAuthorizer);
        admission = new Admission(
                node.liveConfig().value("admission", AdmissionLimits::of), System::nanoTime, node.metrics());
        JwtIssuers issuers = JwtIssuers.start(node);
        authenticator = AuthenticationProviders.authenticator(node, clientState, nodeServices, issuers);
        signIn = issuers.signIn().bind();
    }

    /**
     * Adds a service with long-lived streams. At shutdown they are closed first, because the ports would wait for them.
     */
    void addStreams(String name, ServerServiceDefinition service, AutoCloseable streams) {
        services.add(service);
        afterOpening.add(certificate -> node.shutdownStack().add(name, streams));
    }
}
