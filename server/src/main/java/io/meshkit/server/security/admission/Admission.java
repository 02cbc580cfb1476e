package io.meshkit.server.security.admission;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.RegistryException;
import io.meshkit.options.Scope;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.v1.AdmissionCapacity;
import io.omnirelay.transport.internal.connections.ConnectionSlot;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission control, which protects a node from overload by its clients. It has an {@link Account} for each
 * authenticated identity, and admits a call only if the identity is within its rate limit and the node has room for the
 * call and its memory. An admitted call gets a {@link Permit}; any other fails with OVERLOADED and a retry delay.
 * Thread-safe.
 */
public final class Admission {
    /** When this many identities are tracked, the accounts of idle ones are dropped. */
    static final int IDENTITIES_MAX = 10_000;

    /** The estimated fixed heap cost of a call: its transport state, interceptors, and thread or watcher. */
    static final int CALL_BYTES = 3 << 10;

    private static final long OVERDUE_RETRY_MS = 1_000;

    /** The source of a DNS query can be forged, so the addresses share a fixed number of accounts. */
    private static final int DNS_ACCOUNTS = 256;

    final Supplier<AdmissionLimits> limits;
    final LongSupplier nanoTime;
    final TurnQueue listQueue;

    /** Queues full scans separately, so that lists do not wait behind them for seconds. */
    final TurnQueue scanQueue;

    /** Queues scrapes separately, so that a node can be observed while its reads are slow. */
    final TurnQueue metricsQueue;

    final StalledStreams stalledStreams;
    private final Account anonymousAccount;
    private final Account healthAccount;
    private final Map<Integer, Account> dnsAccounts = new ConcurrentHashMap<>();

    private final Refusals refusals;
    private final Counter refusedWatches;
    private final Map<String, Account> accounts = new ConcurrentHashMap<>();
    private final AtomicLongArray totals = new AtomicLongArray(Pool.SLOTS);

    public Admission(Supplier<AdmissionLimits> limits, LongSupplier nanoTime, MetricRegistry metrics) {
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.stalledStreams = new StalledStreams(nanoTime);
        this.refusals = new Refusals(metrics);
        this.refusedWatches = metrics.counter("meshkit_watch_refused_total");
        this.listQueue = TurnQueue.ofLists(() -> limits.get().listsMax(), nanoTime, metrics);
        this.scanQueue = TurnQueue.ofLists(() -> limits.get().listsMax(), nanoTime, metrics);
        this.metricsQueue = TurnQueue.ofLists(() -> limits.get().listsMax(), nanoTime, metrics);
        this.anonymousAccount = newAnonymousAccount("the group of callers without a credential");
        this.healthAccount = newAnonymousAccount("the group of health checkers");
        metrics.registerGauge("meshkit_admission_calls", () -> totalWithoutScrape(Resource.CALLS));
        metrics.registerGauge("meshkit_admission_identities", accounts::size);
        metrics.registerGauge(
                "meshkit_admission_lists_waiting",
                () -> listQueue.waiting() + scanQueue.waiting() + metricsQueue.waiting());
        metrics.registerGauge("meshkit_admission_memory_bytes", () -> totalWithoutScrape(Resource.MEMORY));
        metrics.registerGauge(
                "meshkit_admission_memory_bytes_max", () -> limits.get().memoryBytesMax());
        metrics.registerGauge("meshkit_admission_unsent_bytes", () -> total(Resource.RESPONSES));
        metrics.registerGauge(
                "meshkit_admission_unsent_bytes_max", () -> limits.get().unsentBytesMax());
    }

    /**
     * Admits a call and charges its fixed costs.
     *
     * @param identity the authenticated principal's name
     * @param isAdministrator whether the caller may use the capacity reserved for administrators; evaluated only when
     *     all other capacity is used
     * @return a permit that must be closed when the call ends
     * @throws RegistryException OVERLOADED with a retry delay; nothing was charged
     */
    public Permit admit(String identity, BooleanSupplier isAdministrator, String method, CallKind kind) {
        return admit(account(identity, limits.get()), isAdministrator, method, kind);
    }

    /**
     * Admits a call, and tells its connection who is using it.
     *
     * @param principal null if the call needs no credential
     */
    Permit admit(
            @Nullable Principal principal,
            @Nullable ConnectionSlot connection,
            String method,
            CallKind kind,
            InstantSource clock) {
        if (principal == null) {
            if (connection != null) {
                connection.onAnonymousCall();
            }
            return admit(kind == CallKind.HEALTH ? healthAccount : anonymousAccount, () -> false, method, kind);
        }
        if (connection != null) {
            connection.onCall(principal.name());
        }
        return admit(principal.name(), () -> principal.holds(Scope.SCOPE_ADMIN, clock.millis()), method, kind);
    }

    private Permit admit(Account account, BooleanSupplier isAdministrator, String method, CallKind kind) {
        AdmissionLimits currentLimits = limits.get();
        // Priority calls, such as lease keep-alives, are exempt from the rate limit.
        if (!kind.hasPriority()) {
            checkRate(account, currentLimits);
        }
        Permit permit = new Permit(this, account, method, kind, isAdministrator);
        try {
            permit.charge(kind.resource, 1);
            int callsMax =
                    kind.hasPriority() ? currentLimits.identityCallsWithReserveMax() : currentLimits.identityCallsMax();
            if (!kind.isStream() && account.held(Resource.CALLS) > callsMax) {
                throw refusals.counted(
                        "identity",
                        TurnQueue.overloaded(
                                account.identity + " has reached its limit of " + callsMax + " calls in flight",
                                "Retry with fewer concurrent calls, or raise admission.identity-calls-max.",
                                TurnQueue.withJitter(Resource.CALLS.retryMs)));
            }
            permit.charge(Resource.MEMORY, CALL_BYTES);
        } catch (RegistryException e) {
            permit.close();
            throw e;
        }
        return permit;
    }

    /** Charges a DNS query to the rate of its address. It needs no permit, because it is answered without waiting. */
    public boolean tryAdmitDnsQuery(InetAddress client) {
        Account account = dnsAccounts.computeIfAbsent(
                Math.floorMod(Arrays.hashCode(client.getAddress()), DNS_ACCOUNTS),
                number -> newAnonymousAccount("a DNS client"));
        if (account.takeFromRate(limits.get(), nanoTime.getAsLong()) > 0) {
            refusals.count("rate");
            return false;
        }
        return true;
    }

    private Account newAnonymousAccount(String name) {
        return new Account(name, true, totals, limits.get(), nanoTime.getAsLong());
    }

    /** Leaves out the call that reads the gauge, so that an idle node reports 0. */
    private long totalWithoutScrape(Resource resource) {
        Permit scrape = Permit.KEY.get();
        return total(resource) - (scrape == null ? 0 : scrape.held(resource));
    }

    private void checkRate(Account account, AdmissionLimits currentLimits) {
        long nanos = nanoTime.getAsLong();
        // The node is short of CPU if this call waited too long to start. Each identity may have a few such calls;
        // take() returns a positive wait once that allowance is used up.
        if (Overdue.isCurrentTask() && account.overdueAllowance.take(nanos) > 0) {
            throw refusals.counted(
                    "cpu",
                    TurnQueue.overloaded(
                            "too many calls are waiting for the CPU of this node",
                            TurnQueue.BACK_OFF_HINT,
                            TurnQueue.withJitter(OVERDUE_RETRY_MS)));
        }
        long waitNanos = account.takeFromRate(currentLimits, nanos);
        if (waitNanos > 0) {
            long retryMs = 1 + TimeUnit.NANOSECONDS.toMillis(waitNanos);
            throw refusals.counted(
                    "rate",
                    TurnQueue.overloaded(
                            account.identity + " has exceeded its limit of " + currentLimits.identityOpsPerSecond()
                                    + " calls per second",
                            "Retry at a lower rate, or raise admission.identity-ops-per-second.",
                            retryMs));
        }
    }

    /** Creates the error for an identity that has exhausted a resource. It does not name other identities. */
    RegistryException refusal(Account account, Resource resource) {
        if (resource == Resource.WATCHES) {
            refusedWatches.inc();
        }
        long percent = 100 * account.held(resource) / Math.max(1, total(resource));
        return refusals.counted(
                resource.label,
                TurnQueue.overloaded(
                        "this node has reached its limit of " + resource.description + ", and " + account.identity
                                + " holds " + Math.min(100, percent) + "% of that",
                        "Retry after the suggested delay. " + resource.hint,
                        TurnQueue.withJitter(resource.retryMs)));
    }

    /** Returns the amount that all identities together hold. */
    long total(Resource resource) {
        return Account.sum(totals, resource);
    }

    /** Returns the number of calls in flight and the current limits. */
    public AdmissionCapacity capacity() {
        AdmissionLimits currentLimits = limits.get();
        return AdmissionCapacity.newBuilder()
                .setCalls(total(Resource.CALLS))
                .setCallsMax(currentLimits.callsMax())
                .setOrdinaryCallsMax(currentLimits.ordinaryCallsMax())
                .setIdentityCallsMax(currentLimits.identityCallsMax())
                .setIdentityOpsPerSecond(currentLimits.identityOpsPerSecond())
                .setIdentities(accounts.size())
                .build();
    }

    private Account account(String identity, AdmissionLimits currentLimits) {
        Account existingAccount = accounts.get(identity);
        if (existingAccount != null) {
            return existingAccount;
        }
        long nanos = nanoTime.getAsLong();
        if (accounts.size() >= IDENTITIES_MAX) {
            accounts.values().removeIf(account -> account.isIdle(nanos));
        }
        return accounts.computeIfAbsent(identity, name -> new Account(name, false, totals, currentLimits, nanos));
    }
}
