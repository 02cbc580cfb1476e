package io.meshkit.jepsen.nemesis;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.jepsen.fleet.FleetWorker;
import io.meshkit.jepsen.os.Capability;
import io.meshkit.jepsen.workload.OwnedShards;
import io.meshkit.process.ConditionPoller;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ResumePeerRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Injects a fault into one of the worker processes that own shards in a fault test, rather than into a registry node.
 * The lambda of each injection heals the fault and returns evidence that it took effect: a named counter that is
 * positive if it did (1 or 0 for a yes-or-no fact). {@link Kind} lists the faults and their evidence.
 */
record WorkerNemesis(Kind kind) implements Nemesis {
    /** The minimum duration of a pause or an isolation: long enough for the worker's lease to expire. */
    private static final Duration MIN_FAULT_DURATION =
            OwnedShards.LEASE_TTL.multipliedBy(3).dividedBy(2);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_INTERVAL_MS = 100;

    enum Kind {
        /** SIGKILL. Evidence: the exit code of the process. */
        KILL,
        /** SIGSTOP, until its lease has expired. Evidence: the process state that the kernel reports. */
        PAUSE,
        /** Network isolation, until its lease has expired. Evidence: the dropped packets. */
        CUT,
        /** A graceful stop, in which it hands over its shards, and a restart. Evidence: a clean exit. */
        RETIRE,
        /** An operator drains its shards away and then resumes it. Evidence: its state in the registry. */
        DRAIN
    }

    @Override
    public String name() {
        return "worker:" + kind.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return kind == Kind.CUT ? Set.of(Capability.VETH, Capability.NFTABLES) : Set.of();
    }

    @Override
    public List<String> requiredWorkloads() {
        return List.of(Nemeses.OWNERSHIP_WORKLOAD);
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        List<FleetWorker> candidates = context.fleet().workers().stream()
                .filter(FleetWorker::hasStartedWork)
                .toList();
        if (candidates.isEmpty()) {
            return new Injection("none", () -> Evidence.of("workers at work", 0));
        }
        FleetWorker worker = context.pick(candidates);
        return switch (kind) {
            case KILL -> new Injection(worker.id(), KillNemesis.kill(List.of(worker)));
            case PAUSE -> pause(worker);
            case CUT -> isolate(context, worker);
            case RETIRE -> stopGracefully(worker);
            case DRAIN -> drain(context, worker);
        };
    }

    private static Injection pause(FleetWorker worker) throws IOException, InterruptedException {
        long start = System.nanoTime();
        boolean paused = worker.pause();
        return new Injection(worker.id(), () -> {
            awaitLeaseExpiry(start);
            boolean stillPaused = worker.isPaused();
            worker.resume();
            return Evidence.of("stopped in /proc for longer than its lease", paused && stillPaused ? 1 : 0);
        });
    }

    private static Injection isolate(FaultContext context, FleetWorker worker) throws IOException {
        long start = System.nanoTime();
        long droppedBefore = context.network().isolatedPacketCount();
        context.network().isolate(Set.of(worker.id()));
        return new Injection(worker.id(), () -> {
            awaitLeaseExpiry(start);
            long dropped = context.network().isolatedPacketCount() - droppedBefore;
            // Isolating an empty set ends the isolation.
            context.network().isolate(Set.of());
            return Evidence.of("packets dropped for longer than its lease", dropped);
        });
    }

    private static void awaitLeaseExpiry(long startNanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(MIN_FAULT_DURATION.toNanos() - (System.nanoTime() - startNanos));
    }

    private static Injection stopGracefully(FleetWorker worker) {
        worker.beginStop();
        return new Injection(worker.id(), () -> {
            boolean exitedCleanly = worker.finishStop();
            worker.start();
            return Evidence.of("exited cleanly on request", exitedCleanly ? 1 : 0);
        });
    }

    private static Injection drain(FaultContext context, FleetWorker worker) {
        boolean drainStarted = call(
                context,
                PeerServiceGrpc.getDrainPeerMethod(),
                DrainPeerRequest.newBuilder()
                        .setId(worker.id())
                        .setHandOver(true)
                        .build(),
                PeerAdminState.PEER_ADMIN_STATE_DRAINING);
        return new Injection(worker.id(), () -> {
            boolean drained = drainStarted && awaitDrained(context, worker.id());
            boolean resumed = call(
                    context,
                    PeerServiceGrpc.getResumePeerMethod(),
                    ResumePeerRequest.newBuilder().setId(worker.id()).build(),
                    PeerAdminState.PEER_ADMIN_STATE_ACTIVE);
            return Evidence.of("drained, and resumed", drained && resumed ? 1 : 0);
        });
    }

    private static boolean awaitDrained(FaultContext context, String peer) throws InterruptedException {
        return ConditionPoller.await(CALL_TIMEOUT.toMillis(), POLL_INTERVAL_MS, () -> {
            try {
                return context.cluster().adminClient().peers().get(peer).getAdminState()
                        == PeerAdminState.PEER_ADMIN_STATE_DRAINED;
            } catch (RegistryException e) {
                return false;
            }
        });
    }

    /** Sends the request, and returns true if the peer is in the expected state afterwards. */
    private static <Q extends Message> boolean call(
            FaultContext context,
            MethodDescriptor<Q, PeerMutationResponse> method,
            Q request,
            PeerAdminState expectedState) {
        try {
            return context.cluster()
                            .adminClient()
                            .call(method, request, CallSettings.DEFAULT.withDeadline(CALL_TIMEOUT))
                            .getPeer()
                            .getAdminState()
                    == expectedState;
        } catch (RegistryException e) {
            return false;
        }
    }
}
