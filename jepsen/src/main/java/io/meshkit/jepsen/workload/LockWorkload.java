package io.meshkit.jepsen.workload;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.client.Outcome;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.ResignRequest;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The fault-test workload for distributed locks, which it builds on the registry's leader election. Clients acquire a
 * lock by campaigning, renew its lease or let it expire, write with its fencing token, release it, and deliberately
 * write again with the stale token.
 *
 * <p>As in Jepsen, a client gets a new process number after a call with an unknown outcome. A holder is named after
 * that number, so no client continues with a lock whose state is unknown. An operation's {@code f} is its name, and its
 * {@code idem} detail is its request id.
 */
final class LockWorkload implements Workload {
    private static final int THREADS_PER_LOCK = 6;
    private static final int[] TTLS_MS = {1_000, 2_000, 4_000};
    /** Errors that mean that the client has lost the lock. */
    private static final Set<ErrorCode> LOCK_LOST_ERRORS =
            Set.of(ErrorCode.LEASE_EXPIRED, ErrorCode.STALE_FENCING_TOKEN);

    private final Random random;
    private final int lockCount;
    private final ConcurrentMap<String, HeldLock> lockByHolder = new ConcurrentHashMap<>();
    private long counter;

    /**
     * The lock that a client holds or last held.
     *
     * @param scope the lock's key in the history
     * @param lease the lease id, or 0 if the client knows that it has lost the lock
     */
    private record HeldLock(String scope, long token, long lease, long ttlMs) {
        HeldLock asLost() {
            return new HeldLock(scope, token, 0, ttlMs);
        }
    }

    LockWorkload(WorkloadParameters parameters) {
        this.random = parameters.random();
        this.lockCount = Math.max(2, parameters.threads() / THREADS_PER_LOCK);
    }

    @Override
    public String name() {
        return "lock";
    }

    @Override
    public Op next(int thread, long process) {
        String holder = "p" + process;
        HeldLock heldLock = lockByHolder.get(holder);
        int roll = random.nextInt(100);
        Op op;
        // A holder renews (35%), writes (45%) or releases (20%). A former holder writes with its stale token (30%).
        if (heldLock != null && heldLock.lease() != 0) {
            if (roll < 35) {
                op = new Op("lock-renew", heldLock.scope())
                        .with("ttlMs", heldLock.ttlMs())
                        .with("lease", heldLock.lease());
            } else if (roll < 80) {
                op = write(heldLock);
            } else {
                op = new Op("lock-release", heldLock.scope()).with("lease", heldLock.lease());
            }
        } else if (heldLock != null && roll < 30) {
            op = write(heldLock);
        } else {
            op = new Op("lock-acquire", "l" + random.nextInt(lockCount))
                    .with("ttlMs", TTLS_MS[random.nextInt(TTLS_MS.length)]);
        }
        op.details().addProperty("holder", holder);
        if (!isReadOnly(op)) {
            op.details().addProperty("idem", "lock-" + ++counter);
        }
        return op;
    }

    private Op write(HeldLock heldLock) {
        return new Op("lock-write", heldLock.scope(), new JsonPrimitive(++counter)).with("token", heldLock.token());
    }

    /** Renewals count as read-only: the checker relies only on acknowledged ones, and an extra one is harmless. */
    @Override
    public boolean isReadOnly(Op op) {
        return op.f().equals("lock-renew");
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        try {
            return switch (op.f()) {
                case "lock-acquire" -> acquire(op, client);
                case "lock-renew" -> renew(op, client);
                case "lock-write" -> write(op, client);
                case "lock-release" -> release(op, client);
                default -> throw new IllegalArgumentException("unknown operation: " + op);
            };
        } catch (RegistryException e) {
            if (LOCK_LOST_ERRORS.contains(e.code())) {
                markLost(op);
                return Completion.failed(op.value(), Outcome.errorName(e));
            }
            if (e.code() == ErrorCode.PRECONDITION_FAILED && Outcome.classifyWrite(e) == EventType.FAIL) {
                return Completion.failed(op.value(), Outcome.errorName(e)); // Another client holds the lock.
            }
            throw e;
        }
    }

    private Completion acquire(Op op, NodeClient client) {
        long ttlMs = op.details().get("ttlMs").getAsLong();
        CampaignResponse response = client.call(
                LeadershipServiceGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                        .setOptions(Registers.options(op))
                        .setScope(scope(op))
                        .setKind("jepsen")
                        .setCandidateId(candidateId(op))
                        .setTtl(Durations.fromMillis(ttlMs))
                        .build());
        if (!response.getElected()) {
            throw new IllegalStateException("the campaign was neither won nor rejected: " + response);
        }
        lockByHolder.put(
                holder(op),
                new HeldLock(String.valueOf(op.key()), response.getFencingToken(), response.getLeaseId(), ttlMs));
        return Completion.succeeded(op.value(), response.getResult()).withDetail("token", response.getFencingToken());
    }

    private Completion renew(Op op, NodeClient client) {
        LeaseStatus status = client.call(
                        LeaseServiceGrpc.getKeepAliveMethod(),
                        KeepAliveRequest.newBuilder()
                                .addIds(op.details().get("lease").getAsLong())
                                .build())
                .getLeases(0);
        if (status.getState() != LeaseState.LEASE_STATE_ALIVE) {
            markLost(op);
            return Completion.failed(op.value(), ErrorCode.LEASE_EXPIRED.name());
        }
        return new Completion(EventType.OK, op.value()).withDetail("token", status.getFencingToken());
    }

    private static Completion write(Op op, NodeClient client) {
        MutationOptions fenced = Registers.options(op)
                .setFencingScope(scope(op))
                .setFencingToken(op.details().get("token").getAsLong())
                .build();
        return Completion.succeeded(
                op.value(),
                client.call(
                                ConfigServiceGrpc.getPatchConfigMethod(),
                                DocumentRegisters.patch(String.valueOf(op.key()), op.value(), fenced))
                        .getResult());
    }

    private Completion release(Op op, NodeClient client) {
        markLost(op); // Whatever the response, the client no longer relies on the lock.
        return Completion.succeeded(
                op.value(),
                client.call(
                                LeadershipServiceGrpc.getResignMethod(),
                                ResignRequest.newBuilder()
                                        .setOptions(Registers.options(op))
                                        .setScope(scope(op))
                                        .setCandidateId(candidateId(op))
                                        .setLeaseId(op.details().get("lease").getAsLong())
                                        .build())
                        .getResult());
    }

    private void markLost(Op op) {
        lockByHolder.computeIfPresent(holder(op), (holder, heldLock) -> heldLock.asLost());
    }

    private static String scope(Op op) {
        return DocumentRegisters.PREFIX + op.key();
    }

    /** Half of all holders share each id, as the old and the new processes of a deployment do. */
    private static String candidateId(Op op) {
        return "app-" + Math.floorMod(holder(op).hashCode(), 2);
    }

    private static String holder(Op op) {
        return op.details().get("holder").getAsString();
    }

    @Override
    public List<Op> finalReads() {
        return List.of(); // Locks leave no state to check at the end.
    }
}
