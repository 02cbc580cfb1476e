package io.meshkit.jepsen.nemesis;

import com.google.gson.JsonObject;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.os.Capability;
import io.meshkit.process.ConditionPoller;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WhoAmIRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A fault (nemesis) for the Jepsen-style tests that kills, stops, pauses or isolates the Raft leader or a follower, as
 * selected by a name such as {@code pause:leader}. For the leader, it also records how long the election took, so that
 * the availability checker can allow for it.
 */
record RoleNemesis(Kind kind, boolean targetsLeader) implements Nemesis {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(40);
    private static final CallSettings POLL_SETTINGS = CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(1));
    private static final long POLL_INTERVAL_MS = 20;

    enum Kind {
        /** SIGKILL, and a restart when the fault is healed. */
        KILL,
        /** SIGTERM, and a restart when the fault is healed. */
        STOP,
        /** SIGTERM, and a restart as soon as the process has exited. */
        RESTART,
        /** SIGSTOP, and SIGCONT when the fault is healed. */
        PAUSE,
        /** All packets from and to the node are dropped, including those of clients. */
        ISOLATE
    }

    static Optional<Nemesis> parse(String name) {
        for (Kind kind : Kind.values()) {
            for (Nemesis nemesis : List.of(new RoleNemesis(kind, true), new RoleNemesis(kind, false))) {
                if (nemesis.name().equals(name)) {
                    return Optional.of(nemesis);
                }
            }
        }
        return Optional.empty();
    }

    @Override
    public String name() {
        return kind.name().toLowerCase(Locale.ROOT) + (targetsLeader ? ":leader" : ":follower");
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return kind == Kind.ISOLATE ? Set.of(Capability.VETH, Capability.NFTABLES) : Set.of();
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        Cluster cluster = context.cluster();
        String leader = Cluster.leader(cluster.awaitReady(READY_TIMEOUT));
        List<Node> candidates = cluster.nodes().stream()
                .filter(node -> node.id().equals(leader) == targetsLeader)
                .toList();
        if (candidates.isEmpty()) {
            throw new IOException("there is no leader for " + name());
        }
        Node victim = context.pick(candidates);
        long injectedNanos = System.nanoTime();
        Injection.Healer healer = startFault(context, victim);
        JsonObject historyValue = JsonObjects.of("node", victim.id(), "at", injectedNanos);
        String targetDescription = victim.id();
        if (targetsLeader) {
            awaitOtherLeader(cluster, victim.id());
            long electedNanos = System.nanoTime();
            historyValue.addProperty("elected", electedNanos);
            targetDescription +=
                    ", replaced after " + TimeUnit.NANOSECONDS.toMillis(electedNanos - injectedNanos) + " ms";
        }
        if (kind == Kind.RESTART) {
            // A restart ends at once, so the later healing only returns this evidence.
            var evidence = healer.heal();
            return new Injection(targetDescription, historyValue, () -> evidence);
        }
        return new Injection(targetDescription, historyValue, healer);
    }

    /** Starts the fault, and returns an action that ends it and returns counters that prove its effect. */
    private Injection.Healer startFault(FaultContext context, Node victim) throws IOException, InterruptedException {
        return switch (kind) {
            case KILL -> KillNemesis.kill(List.of(victim));
            case STOP, RESTART -> {
                victim.beginStop();
                yield () -> {
                    boolean exitedCleanly = victim.finishStop(STOP_TIMEOUT);
                    victim.start();
                    return Evidence.of("ended by SIGTERM", exitedCleanly ? 1 : 0);
                };
            }
            case PAUSE -> PauseNemesis.pause(victim);
            case ISOLATE -> {
                long droppedBefore = context.network().isolatedPacketCount();
                context.network().isolate(Set.of(victim.id()));
                yield () -> {
                    long dropped = context.network().isolatedPacketCount() - droppedBefore;
                    // The empty set ends the isolation.
                    context.network().isolate(Set.of());
                    return Evidence.of("packets dropped", dropped);
                };
            }
        };
    }

    /**
     * Waits until another node reports itself as the leader. A timeout is ignored here, because the clients' errors
     * then fail the test.
     */
    private static void awaitOtherLeader(Cluster cluster, String formerLeader) throws InterruptedException {
        ConditionPoller.await(
                READY_TIMEOUT.toMillis(),
                POLL_INTERVAL_MS,
                () -> cluster.ids().stream().anyMatch(id -> !id.equals(formerLeader) && isLeader(cluster, id)));
    }

    private static boolean isLeader(Cluster cluster, String id) {
        try {
            // Unlike the status RPC, WhoAmI never waits for other nodes.
            return cluster.adminClient()
                    .call(
                            QuorumServiceGrpc.getWhoAmIMethod(),
                            WhoAmIRequest.getDefaultInstance(),
                            POLL_SETTINGS.withNode(id))
                    .getLeader()
                    .equals(id);
        } catch (RegistryException e) {
            return false;
        }
    }
}
