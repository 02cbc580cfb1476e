package io.meshkit.client.internal.shards;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.ErrorDetail.Applied;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries a shard worker's mutations until their outcome is known, without an overall deadline. A mutation whose
 * response was lost may have been applied, so it is resent with the same request id, for which the registry replays the
 * original response. Outcomes are delivered on the worker's event loop.
 *
 * @param timeout the timeout of each individual call
 */
public record IdempotentRetry(
        OwnerContext context, WorkerEventLoop eventLoop, Supervision supervision, Duration timeout) {
    /** Receives either the response, or the definite rejection of a mutation that was not applied. */
    @FunctionalInterface
    interface Outcome<R> {
        void accept(@Nullable R response, @Nullable RegistryException rejection);
    }

    /**
     * Sends the request, which must have a request id, until its outcome is known.
     *
     * @param isStillNeeded checked before each retry; if it is false, retrying stops and no outcome is reported
     */
    <Q extends Message, R extends Message> void send(
            MethodDescriptor<Q, R> method, Q request, BooleanSupplier isStillNeeded, Outcome<R> outcome) {
        send(method, request, isStillNeeded, outcome, supervision.part());
    }

    private <Q extends Message, R extends Message> void send(
            MethodDescriptor<Q, R> method,
            Q request,
            BooleanSupplier isStillNeeded,
            Outcome<R> outcome,
            Supervision part) {
        var unused = context.call(method, request, timeout)
                .whenComplete((response, failure) -> eventLoop.execute(() -> {
                    RegistryException error = failure == null ? null : Problems.of(failure);
                    if (error == null || isRejection(error)) {
                        part.close();
                        outcome.accept(response, error);
                    } else if (isStillNeeded.getAsBoolean()) {
                        part.retry(
                                error,
                                () -> eventLoop.execute(() -> send(method, request, isStillNeeded, outcome, part)));
                    } else {
                        part.close();
                    }
                }));
    }

    private static boolean isRejection(RegistryException failure) {
        return failure.detail().getApplied() == Applied.APPLIED_NO
                && !failure.code().retryable();
    }
}
