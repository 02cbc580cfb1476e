package io.meshkit.server.admission;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.options.Scope;
import io.meshkit.v1.AdmissionCapacity;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Admits calls, or says when to try again. Thread: any number. */
public final class Admission {
    /** Identities tracked at a time; beyond that, idle ones are dropped, which costs them nothing. */
    static final int IDENTITIES_MAX = 10_000;

    /** The retry delay where no rate says when there is room. */
    private static final long CONCURRENCY_RETRY_MS = 50;

    /** So many {@link Overdue} calls of an identity are still served, so that a flood does not cause refusals for others. */
    static final int OVERDUE_PER_SECOND = 10;

    private static final long OVERDUE_RETRY_MS = 1_000;

    private final Supplier<AdmissionLimits> limits;
    private final LongSupplier nanoTime;
    private final Refusals refusals;
    private final Map<String, Identity> identities = new ConcurrentHashMap<>();
    private final AtomicInteger calls = new AtomicInteger();

    /** How admission treats a call. */
    public enum Kind {
        ORDINARY,
        /** A stream without an end: counts towards the rate, but not as a call being answered. */
        WATCH,
        /** A keep-alive or administration: no rate, and a reserved share of the calls. */
        RESERVED;

        private static final String KEEP_ALIVE = "meshkit.v1.LeaseService/KeepAlive";

        /** @param scopes by full method name */
        static Kind of(MethodDescriptor<?, ?> method, Map<String, Scope> scopes) {
            if (isKeepAlive(method) || scopes.get(method.getFullMethodName()) == Scope.SCOPE_ADMIN) {
                return RESERVED;
            }
            return method.getType().serverSendsOneMessage() ? ORDINARY : WATCH;
        }

        static boolean isKeepAlive(MethodDescriptor<?, ?> method) {
            return method.getFullMethodName().equals(KEEP_ALIVE);
        }
    }

    /** One admitted call. Closing it again does nothing. */
    public interface Permit extends AutoCloseable {
        @Override
        void close();
    }

    /** @param limits that the bucket was made for */
    private record Rate(AdmissionLimits limits, @Nullable TokenBucket bucket) {
        static Rate of(AdmissionLimits limits, long nowNanos) {
            return new Rate(
                    limits,
                    limits.identityOpsPerSecond() == 0
                            ? null
                            : new TokenBucket(limits.identityOpsPerSecond(), limits.identityBurstOps(), nowNanos));
        }

        /** @return 0, or the nanoseconds until there is room */
        long take(long nowNanos) {
            return bucket == null ? 0 : bucket.take(nowNanos);
        }
    }

    private static final class Identity {
        final AtomicInteger calls = new AtomicInteger();
        final TokenBucket overdue;
        volatile Rate rate;

        Identity(AdmissionLimits limits, long nowNanos) {
            this.overdue = new TokenBucket(OVERDUE_PER_SECOND, OVERDUE_PER_SECOND, nowNanos);
            this.rate = Rate.of(limits, nowNanos);
        }

        /** Changed limits begin with a full bucket. */
        Rate rate(AdmissionLimits limits, long nowNanos) {
            Rate known = rate;
            if (!known.limits().equals(limits)) {
                known = Rate.of(limits, nowNanos);
                rate = known;
            }
            return known;
        }
    }

    public Admission(Supplier<AdmissionLimits> limits, LongSupplier nanoTime, MetricRegistry metrics) {
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.refusals = new Refusals(metrics);
        metrics.register("meshkit_admission_calls", (Gauge<Integer>) calls::get);
        metrics.register("meshkit_admission_identities", (Gauge<Integer>) identities::size);
    }

    /**
     * @param principal authenticated
     * @return to be closed when the call is over
     * @throws RegistryException OVERLOADED with the time after which to try again; nothing was counted
     */
    public Permit admit(String principal, Kind kind) {
        AdmissionLimits now = limits.get();
        Identity identity = identities.computeIfAbsent(principal, name -> identity(now));
        if (kind != Kind.RESERVED) {
            long nanos = nanoTime.getAsLong();
            if (Overdue.isCurrentTask() && identity.overdue.take(nanos) > 0) {
                throw refusals.jittered("cpu", "too many calls are waiting for the CPU of this node", OVERDUE_RETRY_MS);
            }
            long waitNanos = identity.rate(now, nanos).take(nanos);
            if (waitNanos > 0) {
                throw refusals.of(
                        "rate",
                        principal + " makes more than " + now.identityOpsPerSecond() + " calls per second",
                        1 + TimeUnit.NANOSECONDS.toMillis(waitNanos));
            }
        }
        if (kind == Kind.WATCH) {
            return () -> {};
        }
        int identityMax = kind == Kind.RESERVED ? now.identityCallsWithReserveMax() : now.identityCallsMax();
        take(identity.calls, identityMax, "identity", principal + " has " + identityMax + " calls in flight");
        try {
            take(
                    calls,
                    kind == Kind.RESERVED ? now.callsMax() : now.ordinaryCallsMax(),
                    "node",
                    "this node has reached its limit of calls in flight");
        } catch (RegistryException e) {
            identity.calls.decrementAndGet();
            throw e;
        }
        AtomicBoolean over = new AtomicBoolean();
        return () -> {
            if (over.compareAndSet(false, true)) {
                calls.decrementAndGet();
                identity.calls.decrementAndGet();
            }
        };
    }

    /** The calls in flight now, and the limits. */
    public AdmissionCapacity capacity() {
        AdmissionLimits now = limits.get();
        return AdmissionCapacity.newBuilder()
                .setCalls(calls.get())
                .setCallsMax(now.callsMax())
                .setOrdinaryCallsMax(now.ordinaryCallsMax())
                .setIdentityCallsMax(now.identityCallsMax())
                .setIdentityOpsPerSecond(now.identityOpsPerSecond())
                .setIdentities(identities.size())
                .build();
    }

    private void take(AtomicInteger count, int max, String limit, String message) {
        if (count.incrementAndGet() > max) {
            count.decrementAndGet();
            throw refusals.jittered(limit, message, CONCURRENCY_RETRY_MS);
        }
    }

    private Identity identity(AdmissionLimits now) {
        long nanos = nanoTime.getAsLong();
        if (identities.size() >= IDENTITIES_MAX) {
            identities.values().removeIf(known -> known.calls.get() == 0 && isIdle(known.rate, nanos));
        }
        return new Identity(now, nanos);
    }

    private static boolean isIdle(Rate rate, long nowNanos) {
        return rate.bucket() == null || rate.bucket().isFull(nowNanos);
    }
}
