package io.meshkit.server.runtime.calls;

import io.grpc.Context;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.storage.CorruptionException;
import io.meshkit.v1.CommandOutcome;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Blocks the calling (virtual) thread on a future until it completes, the deadline passes, or the client cancels the
 * gRPC call. All failures are converted to {@link RegistryException}.
 */
public final class Waits {
    /** The hint for errors after which the call may be retried. It suits both reads and mutations. */
    public static final String RETRY_HINT = "Retry, with the same request id if the call was a mutation.";

    private Waits() {}

    /**
     * Returns the future's result.
     *
     * @throws RegistryException if the future fails; DEADLINE_EXCEEDED on a timeout or cancellation
     */
    public static <T> T await(CompletableFuture<T> future, Deadline deadline) {
        Context context = Context.current();
        CompletableFuture<T> waiter = future.copy();
        Context.CancellationListener listener = cancelled -> waiter.cancel(false);
        context.addListener(listener, Runnable::run);
        try {
            // If gRPC's own timer cancels the context by the deadline, wait without a timeout to save a second timer.
            return contextExpiresBy(context, deadline)
                    ? waiter.get()
                    : waiter.get(Math.max(1, deadline.remainingMs()), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw deadlineExceeded("the request did not complete within its deadline");
        } catch (CancellationException e) {
            throw deadlineExceeded(
                    deadline.passed()
                            ? "the request did not complete within its deadline"
                            : "the caller has disconnected");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw deadlineExceeded("the node is shutting down");
        } catch (ExecutionException e) {
            throw asRegistryException(e.getCause() == null ? e : e.getCause());
        } finally {
            context.removeListener(listener);
        }
    }

    /**
     * Waits for a proposal to be applied.
     *
     * @throws RegistryException if the command is rejected, or as {@link #await} does
     */
    public static void awaitAccepted(CompletableFuture<CommandOutcome> proposal, Deadline deadline) {
        CommandOutcome outcome = await(proposal, deadline);
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
    }

    /** Unwraps a future's failure. Anything but a RegistryException becomes CORRUPTION or INTERNAL. */
    public static RegistryException asRegistryException(Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        if (cause instanceof RegistryException registryException) {
            return registryException;
        }
        if (CorruptionException.findIn(cause).isPresent()) {
            return RegistryException.of(
                    ErrorCode.CORRUPTION,
                    "this node's data is corrupted, and it has stopped serving",
                    "Use another node. For details, run: omnirelay quorum status",
                    cause);
        }
        return RegistryException.of(
                ErrorCode.INTERNAL, "the request failed unexpectedly", "See the node's log.", cause);
    }

    /** Returns true if the gRPC context's own deadline is no later than {@code deadline}, to the millisecond. */
    private static boolean contextExpiresBy(Context context, Deadline deadline) {
        io.grpc.Deadline grpcDeadline = context.getDeadline();
        return grpcDeadline != null && deadline.remainingMs() >= grpcDeadline.timeRemaining(TimeUnit.MILLISECONDS);
    }

    private static RegistryException deadlineExceeded(String message) {
        return RegistryException.of(ErrorCode.DEADLINE_EXCEEDED, message, RETRY_HINT);
    }
}
