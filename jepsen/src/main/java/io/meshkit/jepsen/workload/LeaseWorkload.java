package io.meshkit.jepsen.workload;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ResignRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The fault-test workload for leases, which checks that none expires early. It creates leases by registering peers and
 * by campaigning for leaderships. Any client then renews, reads or revokes them at any node, and some are left to
 * expire. A lease whose peer has been marked as suspect (it missed its TTL) counts as expired too.
 *
 * <p>An operation's {@code f} is its name, and its {@code idem} detail is its request id.
 */
final class LeaseWorkload implements Workload {
    private static final int ACTIVE_MIN = 8;
    private static final int ACTIVE_MAX = 60;
    private static final int[] TTLS_MS = {1_000, 2_000, 4_000};
    private static final int NEVER_RENEWED_PERCENT = 50;
    /** How many responses must report a lease as ended before the workload stops using it. */
    private static final int READS_AFTER_EXPIRY = 2;

    private final Random random;
    private final Map<String, GrantedLease> activeLeases = new LinkedHashMap<>();
    private long requestCount;

    private static final class GrantedLease {
        private final long id;
        private final long ttlMs;
        private final boolean isNeverRenewed;

        private int timesSeenEnded;

        GrantedLease(long id, long ttlMs, boolean isNeverRenewed) {
            this.id = id;
            this.ttlMs = ttlMs;
            this.isNeverRenewed = isNeverRenewed;
        }
    }

    LeaseWorkload(WorkloadParameters parameters) {
        this.random = parameters.random();
    }

    @Override
    public String name() {
        return "lease";
    }

    /**
     * Shortens the time for which a suspect peer is kept. Also disables the guard that suspends expiry when many leases
     * expire at once, because it would hide early expiries.
     */
    @Override
    public List<String> settings() {
        return List.of("leases.expiry-guard-percent=0", "leases.suspect-grace-ms=2000");
    }

    @Override
    public Op next(int thread, long process) {
        synchronized (activeLeases) {
            int roll = random.nextInt(100);
            // The mix is about 12% grants, 6% revocations, 42% keep-alives and 40% reads.
            if (activeLeases.size() < ACTIVE_MIN || (roll < 12 && activeLeases.size() < ACTIVE_MAX)) {
                return grant();
            }
            List<String> keys = new ArrayList<>(activeLeases.keySet());
            String key = keys.get(random.nextInt(keys.size()));
            GrantedLease lease = lease(key);
            Op op;
            if (roll < 18) {
                op = new Op("lease-revoke", key).with("idem", "lease-" + ++requestCount);
                activeLeases.remove(key);
            } else if (roll < 60 && !lease.isNeverRenewed) {
                op = new Op("lease-keepalive", key).with("ttlMs", lease.ttlMs);
            } else {
                op = new Op("lease-read", key);
            }
            return op.with("lease", lease.id);
        }
    }

    private GrantedLease lease(String key) {
        GrantedLease lease = activeLeases.get(key);
        if (lease == null) {
            throw new IllegalStateException("no lease " + key);
        }
        return lease;
    }

    /**
     * Creates a grant operation. Its key begins with {@code ep} for a peer's lease, and {@code es} for a leadership's.
     */
    private Op grant() {
        Op op = new Op("lease-grant", (random.nextBoolean() ? "ep" : "es") + ++requestCount)
                .with("ttlMs", TTLS_MS[random.nextInt(TTLS_MS.length)])
                .with("idem", "lease-" + requestCount);
        // A "neglected" lease is never renewed, so that it expires.
        op.details().addProperty("neglected", random.nextInt(100) < NEVER_RENEWED_PERCENT);
        return op;
    }

    /** Keep-alives count as read-only: the checker relies only on acknowledged ones, and an extra one is harmless. */
    @Override
    public boolean isReadOnly(Op op) {
        return op.f().equals("lease-read") || op.f().equals("lease-keepalive");
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        return switch (op.f()) {
            case "lease-grant" -> grant(op, client);
            case "lease-keepalive" -> keepAlive(op, client);
            case "lease-read" -> read(op, client);
            case "lease-revoke" -> revoke(op, client);
            default -> throw new IllegalArgumentException("unknown operation: " + op);
        };
    }

    private static boolean isPeerLease(Op op) {
        return String.valueOf(op.key()).startsWith("ep");
    }

    private static String name(Op op) {
        return DocumentRegisters.PREFIX + op.key();
    }

    private Completion grant(Op op, NodeClient client) {
        long ttlMs = op.details().get("ttlMs").getAsLong();
        Duration ttl = Durations.fromMillis(ttlMs);
        long id;
        MutationResult result;
        if (isPeerLease(op)) {
            PeerMutationResponse response = client.call(
                    PeerServiceGrpc.getRegisterPeerMethod(),
                    RegisterPeerRequest.newBuilder()
                            .setOptions(Registers.options(op))
                            .setPeer(Peer.newBuilder().setId(name(op)).setRole("worker"))
                            .setLeaseTtl(ttl)
                            .build());
            id = response.getPeer().getLease().getId();
            result = response.getResult();
        } else {
            CampaignResponse response = client.call(
                    LeadershipServiceGrpc.getCampaignMethod(),
                    CampaignRequest.newBuilder()
                            .setOptions(Registers.options(op))
                            .setScope(name(op))
                            .setKind("jepsen")
                            .setCandidateId("holder")
                            .setTtl(ttl)
                            .build());
            id = response.getLeaseId();
            result = response.getResult();
        }
        synchronized (activeLeases) {
            activeLeases.put(
                    String.valueOf(op.key()),
                    new GrantedLease(id, ttlMs, op.details().get("neglected").getAsBoolean()));
        }
        return new Completion(EventType.OK, op.value()).withDetail("lease", id).withDetail("rev", result.getRevision());
    }

    private Completion keepAlive(Op op, NodeClient client) {
        LeaseState state = client.call(
                        LeaseServiceGrpc.getKeepAliveMethod(),
                        KeepAliveRequest.newBuilder().addIds(leaseId(op)).build())
                .getLeases(0)
                .getState();
        if (state != LeaseState.LEASE_STATE_ENDED) {
            return new Completion(EventType.OK, op.value());
        }
        onSeenEnded(op);
        return Completion.failed(op.value(), ErrorCode.LEASE_EXPIRED.name());
    }

    private Completion read(Op op, NodeClient client) {
        LeaseState state = client.call(
                        LeaseServiceGrpc.getListLeasesMethod(),
                        ListLeasesRequest.newBuilder().addIds(leaseId(op)).build())
                .getLeases(0)
                .getState();
        if (state == LeaseState.LEASE_STATE_ENDED) {
            onSeenEnded(op);
        }
        JsonElement isAlive = new JsonPrimitive(state == LeaseState.LEASE_STATE_ALIVE);
        Completion completion = new Completion(EventType.OK, isAlive);
        completion.details().addProperty("state", state.name());
        return completion;
    }

    private void onSeenEnded(Op op) {
        synchronized (activeLeases) {
            GrantedLease lease = activeLeases.get(String.valueOf(op.key()));
            if (lease != null && ++lease.timesSeenEnded >= READS_AFTER_EXPIRY) {
                activeLeases.remove(String.valueOf(op.key()));
            }
        }
    }

    private static Completion revoke(Op op, NodeClient client) {
        MutationResult result = isPeerLease(op)
                ? client.call(
                                PeerServiceGrpc.getLeavePeerMethod(),
                                LeavePeerRequest.newBuilder()
                                        .setOptions(Registers.options(op))
                                        .setId(name(op))
                                        .setLeaseId(leaseId(op))
                                        .build())
                        .getResult()
                : client.call(
                                LeadershipServiceGrpc.getResignMethod(),
                                ResignRequest.newBuilder()
                                        .setOptions(Registers.options(op))
                                        .setScope(name(op))
                                        .setCandidateId("holder")
                                        .setLeaseId(leaseId(op))
                                        .build())
                        .getResult();
        return Completion.succeeded(op.value(), result);
    }

    private static long leaseId(Op op) {
        return op.details().get("lease").getAsLong();
    }

    @Override
    public List<Op> finalReads() {
        synchronized (activeLeases) {
            List<Op> reads = new ArrayList<>();
            activeLeases.forEach((key, lease) -> reads.add(new Op("lease-read", key).with("lease", lease.id)));
            return reads;
        }
    }
}
