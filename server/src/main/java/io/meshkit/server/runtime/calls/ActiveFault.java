package io.meshkit.server.runtime.calls;

import com.google.protobuf.util.Durations;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ChaosStatus;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentPlan;
import io.meshkit.v1.ExperimentServiceGrpc;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeState;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.NegotiatedTransport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The fault that a chaos experiment is currently injecting into this node: delaying calls, dropping a percentage of
 * them, or rejecting one transport. It intercepts client calls, and is also consulted for Raft traffic.
 *
 * <p>Each use checks the monotonic clock, so the fault ends on time without any message or thread. Thread-safe.
 */
public final class ActiveFault implements ServerInterceptor {
    /**
     * After one stream message was delayed, the messages queued behind it pass without a delay for this long. Otherwise
     * their delays would add up.
     */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final BooleanSupplier enabled;
    private final LongSupplier nanoClock;
    private volatile Fault fault =
            new Fault(Experiment.getDefaultInstance(), 0, new CountDownLatch(0), new LongAdder());
    private volatile long burstEndNanos;

    /**
     * An injected fault.
     *
     * @param lifted released when the fault is ended early, which wakes delayed calls
     * @param effects counts the calls that were delayed, dropped or rejected
     */
    private record Fault(Experiment experiment, long endNanos, CountDownLatch lifted, LongAdder effects) {}

    public ActiveFault(BooleanSupplier enabled, LongSupplier nanoClock) {
        this.enabled = enabled;
        this.nanoClock = nanoClock;
        this.burstEndNanos = nanoClock.getAsLong();
    }

    public void begin(Experiment experiment, long durationMs) {
        fault = new Fault(
                experiment,
                nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(durationMs),
                new CountDownLatch(1),
                new LongAdder());
    }

    public void lift() {
        fault.lifted().countDown();
    }

    public void countEffect() {
        fault.effects().increment();
    }

    public boolean isEnabled() {
        return enabled.getAsBoolean();
    }

    public boolean isActive() {
        return fault.lifted().getCount() > 0 && nanoClock.getAsLong() - fault.endNanos() < 0 && enabled.getAsBoolean();
    }

    /** Returns this node's experiment status, or empty if {@code chaos.enabled} is off. */
    public Optional<ChaosStatus> status(List<ProbeResult> probes) {
        // Probes tagged "steady" are the health checks that must keep passing during an experiment.
        List<String> failingProbes = probes.stream()
                .filter(probe -> probe.containsTags("steady") && probe.getState() == ProbeState.PROBE_STATE_FAILING)
                .map(ProbeResult::getProbe)
                .toList();
        return enabled.getAsBoolean()
                ? Optional.of(ChaosStatus.newBuilder()
                        .setExperiment(fault.experiment().getNumber())
                        .setActive(isActive())
                        .setEffects(fault.effects().sum())
                        .addAllUnsteadyProbes(failingProbes)
                        .build())
                : Optional.empty();
    }

    /** Applies the fault to a call of a client or member. May block, and returns false to drop the call. */
    public boolean applyToCall() {
        if (!isActive()) {
            return true;
        }
        ExperimentPlan plan = fault.experiment().getPlan();
        if (plan.hasDelay()) {
            delay(Durations.toNanos(plan.getDelay()));
        }
        // The plan's percent is the share of calls to drop.
        return !countIfAffected(ThreadLocalRandom.current().nextInt(100) < plan.getPercent());
    }

    /** Like {@link #applyToCall}, for a message on a Raft stream. */
    public boolean applyToStreamMessage() {
        if (!isActive() || !fault.experiment().getPlan().hasDelay()) {
            return applyToCall();
        }
        if (nanoClock.getAsLong() - burstEndNanos >= 0) {
            applyToCall();
            burstEndNanos = nanoClock.getAsLong() + BURST_NANOS;
        }
        return true;
    }

    /** Returns true if the fault rejects the transport, named as by {@link NegotiatedTransport#transportName}. */
    public boolean refuses(String transport) {
        return countIfAffected(
                isActive() && fault.experiment().getPlan().getTransport().equals(transport));
    }

    private boolean countIfAffected(boolean isAffected) {
        if (isAffected) {
            countEffect();
        }
        return isAffected;
    }

    private void delay(long delayNanos) {
        countEffect();
        try {
            var unused = fault.lifted()
                    .await(Math.min(delayNanos, fault.endNanos() - nanoClock.getAsLong()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Applies the fault to all calls except those that observe or stop an experiment. */
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (isActive()
                && !ExperimentServiceGrpc.SERVICE_NAME.equals(
                        call.getMethodDescriptor().getServiceName())) {
            NegotiatedTransport transport = call.getAttributes().get(NegotiatedTransport.KEY);
            if ((transport != null && refuses(transport.transportName())) || !applyToCall()) {
                return GrpcErrors.refuse(
                        call,
                        RegistryException.of(
                                ErrorCode.NO_LEADER,
                                "the call was deliberately refused by chaos experiment "
                                        + fault.experiment().getNumber(),
                                "Retry on another node. To see when the experiment ends, run: omnirelay mesh"
                                        + " experiments status"));
            }
        }
        return next.startCall(call, headers);
    }
}
