package io.meshkit.client.internal.shards;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail.Applied;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes mutations until their outcome is certain. A call whose answer was lost may have been applied; asked again under the
 * same request id, the registry repeats its answer.
 */
public final class IdempotentRetry {
    private static final Logger LOG = LoggerFactory.getLogger(ShardSlots.LOGGER);

    private static final int FAILURES_TO_WARN = 3;

    private final OwnerContext context;
    private final Steps steps;
    private final Duration within;

    /** How a mutation has ended: with an answer, or refused and not applied. Exactly one is there. */
    @FunctionalInterface
    interface Outcome<R> {
        void is(@Nullable R answer, @Nullable RegistryException refusal);
    }

    /** @param within for each call */
    public IdempotentRetry(OwnerContext context, Steps steps, Duration within) {
        this.context = context;
        this.steps = steps;
        this.within = within;
    }

    /**
     * @param request with a request id
     * @param needed  false: an uncertain outcome does not matter any more, and is not reported
     * @param outcome is notified as a step
     */
    <Q extends Message, R extends Message> void ask(
            MethodDescriptor<Q, R> method, Q request, BooleanSupplier needed, Outcome<R> outcome) {
        ask(method, request, needed, outcome, 0);
    }

    private <Q extends Message, R extends Message> void ask(
            MethodDescriptor<Q, R> method, Q request, BooleanSupplier needed, Outcome<R> outcome, int failures) {
        var unused = context.call(method, request, within)
                .whenComplete((answer, failure) -> steps.execute(() -> {
                    RegistryException met = failure == null ? null : cause(failure);
                    if (met == null || isRefusal(met)) {
                        outcome.is(answer, met);
                    } else if (needed.getAsBoolean()) {
                        logRetry(method.getBareMethodName(), failures, met);
                        steps.later(
                                () -> ask(method, request, needed, outcome, failures + 1),
                                context.backoffNanos(Math.min(failures, 62)));
                    }
                }));
    }

    private static void logRetry(@Nullable String method, int failures, RegistryException met) {
        if (failures == FAILURES_TO_WARN) {
            LOG.warn("the outcome of {} is still unknown; retrying", method, met);
        } else {
            LOG.debug("the outcome of {} is still unknown", method, met);
        }
    }

    private static boolean isRefusal(RegistryException failure) {
        return failure.detail().getApplied() == Applied.APPLIED_NO
                && !failure.code().retryable();
    }

    /** What is no answer of a registry, as a token file that cannot be read, counts as a passing trouble. */
    static RegistryException cause(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RegistryException known
                ? known
                : RegistryException.of(ErrorCode.INTERNAL, "the call failed: " + cause, "", cause);
    }
}
