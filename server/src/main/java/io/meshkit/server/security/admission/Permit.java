package io.meshkit.server.security.admission;

import io.grpc.Context;
import io.meshkit.api.RegistryException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what one call holds after admission control has admitted it: the resources (call slots, memory, unsent
 * responses) charged to its caller's {@link Account}, and its turn in the queue that limits concurrent expensive reads.
 * Each resource is charged to the first {@link Pool} that has room: the shared pool, a reserve for other callers, or a
 * priority reserve for keep-alives and administrators. Closing the permit releases everything, and a closed permit
 * charges nothing more. Thread-safe.
 */
public final class Permit implements AutoCloseable {
    static final Context.Key<Permit> KEY = Context.key("permit");

    private static final List<Pool> POOLS = List.of(Pool.values());
    private static final CompletableFuture<Void> NO_WAIT = CompletableFuture.completedFuture(null);

    final CallKind kind;

    private final Admission admission;
    private final Account account;
    private final String method;
    private final BooleanSupplier isAdministrator;

    /** The amounts charged to this call, indexed by {@link Pool#slot}. */
    private final long[] chargedAmounts = new long[Pool.SLOTS];

    /** Selects the queue, which changes if the call reads more than is usual for its kind. */
    private CallKind readKind;

    private long stateBytes;
    private TurnQueue.@Nullable Turn turn;
    private boolean closed;

    Permit(Admission admission, Account account, String method, CallKind kind, BooleanSupplier isAdministrator) {
        this.admission = admission;
        this.account = account;
        this.method = method;
        this.kind = kind;
        this.readKind = kind;
        this.isAdministrator = isAdministrator;
    }

    /**
     * Returns the permit of the current call.
     *
     * @throws IllegalStateException if called outside an admitted call
     */
    public static Permit current() {
        Permit permit = KEY.get();
        if (permit == null) {
            throw new IllegalStateException("no call was admitted in this context");
        }
        return permit;
    }

    /**
     * Completes when the current call may read from the store, or fails with OVERLOADED. Only expensive reads of clients
     * have to wait. The turn lasts until the response has been encoded.
     */
    public static CompletableFuture<Void> awaitReadTurn(long remainingMs) {
        Permit permit = KEY.get();
        return permit == null ? NO_WAIT : permit.takeTurn(remainingMs);
    }

    /** Lets other reads run while the current call waits for something else. */
    public static void releaseReadTurn() {
        Permit permit = KEY.get();
        if (permit != null) {
            permit.releaseTurn();
        }
    }

    /**
     * Adjusts the memory charged for this stream's state to the given size.
     *
     * @throws RegistryException OVERLOADED if the caller's budget does not allow it; the stream must then end
     */
    public synchronized void setStateBytes(long bytes) {
        if (bytes > stateBytes) {
            chargeExactly(Resource.MEMORY, bytes - stateBytes);
        } else {
            refund(Resource.MEMORY, stateBytes - bytes);
        }
        stateBytes = bytes;
    }

    /**
     * Charges memory that the call needs until it ends.
     *
     * @throws RegistryException OVERLOADED if the caller's budget does not allow it
     */
    public void chargeMemory(long bytes) {
        charge(Resource.MEMORY, bytes);
    }

    synchronized CompletableFuture<Void> takeTurn(long remainingMs) {
        releaseTurn();
        TurnQueue queue = closed ? null : queue();
        if (queue == null) {
            return NO_WAIT;
        }
        turn = queue.join(account.identity);
        return turn.whenStarted(remainingMs);
    }

    private @Nullable TurnQueue queue() {
        // A call that is normally small queues like a list if this caller recently got a large response from the RPC.
        return switch (readKind) {
            case LIST -> admission.listQueue;
            case SCAN, BACKUP -> admission.scanQueue;
            case METRICS -> admission.metricsQueue;
            case SMALL -> account.hadLargeResponse(method, admission.nanoTime.getAsLong()) ? admission.listQueue : null;
            case HEALTH, KEEP_ALIVE, ADMINISTRATION, WATCH, XDS_STREAM, PROBE_STREAM -> null;
        };
    }

    /** Moves the call's next turn from one queue to another. Returns false if it is not in the first. */
    synchronized boolean requeue(CallKind from, CallKind to) {
        if (readKind != from) {
            return false;
        }
        readKind = to;
        recordLargeResponse();
        return true;
    }

    synchronized boolean delaysOthers() {
        TurnQueue queue = queue();
        return queue != null && queue.waiting() > 0;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    synchronized void releaseTurn() {
        if (turn != null) {
            turn.close();
            turn = null;
        }
    }

    /** Charges bytes of a plain route's response, or throws OVERLOADED. */
    void chargeResponse(long bytes) {
        if (!tryCharge(Resource.RESPONSES, bytes)) {
            // Makes room for the retry.
            admission.stalledStreams.closeStalled();
            throw refusal(Resource.RESPONSES);
        }
    }

    void recordLargeResponse() {
        account.recordLargeResponse(method, admission.nanoTime.getAsLong());
    }

    /** Like {@link #tryCharge}, but throws OVERLOADED on failure. */
    void charge(Resource resource, long amount) {
        if (!tryCharge(resource, amount)) {
            throw refusal(resource);
        }
    }

    /** Tries to charge the amount, capped at 3/4 of the shared pool so that even an oversized message can fit. */
    boolean tryCharge(Resource resource, long amount) {
        long sharedPoolSize = admission.limits.get().size(resource, Pool.SHARED);
        return tryChargeExactly(resource, Math.min(amount, sharedPoolSize - sharedPoolSize / 4));
    }

    private void chargeExactly(Resource resource, long amount) {
        if (!tryChargeExactly(resource, amount)) {
            throw refusal(resource);
        }
    }

    private synchronized boolean tryChargeExactly(Resource resource, long amount) {
        if (closed) {
            return true;
        }
        AdmissionLimits limits = admission.limits.get();
        for (Pool pool : POOLS) {
            if (mayUse(pool) && account.tryCharge(resource, pool, amount, limits)) {
                chargedAmounts[pool.slot(resource)] += amount;
                return true;
            }
        }
        // The transport's pool of streams bounds the health checks that find no room here.
        return kind == CallKind.HEALTH;
    }

    /** Charges memory that is already allocated, even if that exceeds the limit. */
    synchronized void overdraw(Resource resource, long amount) {
        if (!tryChargeExactly(resource, amount)) {
            Pool pool = poolWithRoom(resource);
            int slot = (pool == null ? Pool.SHARED : pool).slot(resource);
            account.add(slot, amount);
            chargedAmounts[slot] += amount;
        }
    }

    synchronized long held(Resource resource) {
        return POOLS.stream()
                .mapToLong(pool -> chargedAmounts[pool.slot(resource)])
                .sum();
    }

    /** Returns the size of the shared pool of unsent responses. */
    long unsentBytesMax() {
        return admission.limits.get().unsentBytesMax();
    }

    boolean hasRoom(Resource resource) {
        return poolWithRoom(resource) != null;
    }

    private @Nullable Pool poolWithRoom(Resource resource) {
        AdmissionLimits limits = admission.limits.get();
        for (Pool pool : POOLS) {
            if (mayUse(pool) && account.hasRoom(resource, pool, 1, limits)) {
                return pool;
            }
        }
        return null;
    }

    private boolean mayUse(Pool pool) {
        if (account.isAnonymous) {
            return pool == Pool.RESERVE;
        }
        return pool != Pool.PRIORITY || kind.hasPriority() || isAdministrator.getAsBoolean();
    }

    RegistryException refusal(Resource resource) {
        return admission.refusal(account, resource);
    }

    /** Refunds up to the given amount, to the reserves first. */
    synchronized void refund(Resource resource, long amount) {
        long remaining = amount;
        for (int i = POOLS.size() - 1; i >= 0 && remaining > 0; i--) {
            remaining -= refund(POOLS.get(i).slot(resource), remaining);
        }
    }

    private long refund(int slot, long amountMax) {
        long amount = Math.min(amountMax, chargedAmounts[slot]);
        if (amount > 0) {
            chargedAmounts[slot] -= amount;
            account.add(slot, -amount);
        }
        return amount;
    }

    /** Releases everything. Idempotent. */
    @Override
    public synchronized void close() {
        closed = true;
        releaseTurn();
        for (int slot = 0; slot < chargedAmounts.length; slot++) {
            refund(slot, Long.MAX_VALUE);
        }
    }
}
