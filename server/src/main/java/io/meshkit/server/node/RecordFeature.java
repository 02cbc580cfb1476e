package io.meshkit.server.node;

import io.meshkit.api.RequestIds;
import io.meshkit.raft.RaftLimits;
import io.meshkit.server.api.ApprovalRpcHandlers;
import io.meshkit.server.api.Mutations;
import io.meshkit.server.api.Previews;
import io.meshkit.server.api.ServiceBinder;
import io.meshkit.server.api.SimulationRpcHandlers;
import io.meshkit.server.api.StatusRpcHandlers;
import io.meshkit.server.api.backup.Backups;
import io.meshkit.server.api.compat.ControlServices;
import io.meshkit.server.api.policy.TransportReports;
import io.meshkit.server.api.watch.WatchHub;
import io.meshkit.server.api.watch.WatchLimits;
import io.meshkit.server.api.watch.WatchRpcHandlers;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.admission.TurnQueue;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Wires the generic read, mutation and watch paths for all record kinds, and builds the gRPC services of the client API
 * from them. It must register last, because it also binds the handlers that the other features have added.
 */
final class RecordFeature {
    private RecordFeature() {}

    static void register(FeatureContext context) {
        NodeContext node = context.node;
        WatchHub hub = context.clientState.hub();
        hub.start();
        // Register the hub for shutdown after the ports have opened, so that watches end before the ports close.
        context.afterOpening.addFirst(certificate -> node.shutdownStack().add("watches", hub));
        LongSupplier timeoutMs = node.liveNumber(LimitsSettings.REQUEST_TIMEOUT_MS);
        Supplier<WatchLimits> limits = node.liveConfig().value("new watches", WatchLimits::of);
        WatchRpcHandlers watches = new WatchRpcHandlers(
                hub, limits, context.replica, context.reads, context.readAuthorizer, node.clusterId(), timeoutMs);
        statusHandlers(context).addTo(context.rpcs);
        Mutations mutations = mutations(context);
        new SimulationRpcHandlers(context.reads, mutations).addTo(context.rpcs);
        AccessState access = context.clientState.access();
        new ApprovalRpcHandlers(context.reads, mutations, RegistryState.machine(), access).addTo(context.rpcs);
        new Previews(context.replica, access).addTo(context.rpcs);
        new Backups(context.reads, node.clusterId(), node.clock(), timeoutMs).addTo(context.rpcs);
        ServiceBinder services = new ServiceBinder(mutations, context.reads, context.rpcs, watches::bind, timeoutMs);
        // The older OmniRelay control API, which translates its calls to the handlers above.
        ControlServices legacyServices = new ControlServices(
                context.reads, context.rpcs, watches, node.config().node(), node.clock());
        context.services.addAll(services.bind());
        context.services.addAll(legacyServices.bind(services));
    }

    private static Mutations mutations(FeatureContext context) {
        ServerConfig config = context.node.config();
        RaftLimits raft = config.raft().limits();
        // Admit enough mutations to fill every Raft entry in flight, plus the next one.
        IntSupplier runningMax = () -> raft.entryCommandsMax() * (context.replica.entriesInFlightLimit() + 1);
        return new Mutations(
                context.replica,
                TurnQueue.ofMutations(runningMax, System::nanoTime, context.node.metrics()),
                context.nodeServices.proposals(),
                context.nodeServices.barrier(),
                RequestIds::next,
                config.get(LimitsSettings.REQUEST_BYTES_MAX),
                RegistryState.machine(),
                context.rpcs,
                context.clientState.denials(),
                context.leases::keepAliveInBackground,
                context.node.clock());
    }

    private static StatusRpcHandlers statusHandlers(FeatureContext context) {
        NodeContext node = context.node;
        TransportReports transport = new TransportReports(
                node.config().node(),
                node.metrics(),
                context.clientState.policyMetrics(),
                context.clientState.livePolicy(),
                context.clientState.downgrades(),
                node.clock());
        return new StatusRpcHandlers(
                context.replica,
                context.nodeServices.status(),
                context.nodeServices.leadership(),
                transport,
                node.clock());
    }
}
