package io.meshkit.client.internal.threads;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Implements the SDK's blocking methods by waiting for the future of their asynchronous counterparts. */
public final class Blocking {
    private Blocking() {}

    /**
     * Waits for the future and returns its result.
     *
     * @throws RegistryException if the future fails with one, or if the thread is interrupted, which cancels the call;
     *     see {@link RegistryException#isInterrupt}
     * @throws UnsupportedOperationException if a test fake has no response configured
     */
    public static <T> T await(CompletableFuture<T> future) {
        try {
            if (Thread.interrupted()) {
                // Check first, because get() ignores an interrupt if the future is already complete.
                throw new InterruptedException();
            }
            return future.get();
        } catch (ExecutionException e) {
            // Throw a new exception, so that the stack trace shows the caller.
            if (e.getCause() instanceof RegistryException failure) {
                throw new RegistryException(failure.detail(), failure);
            }
            if (e.getCause() instanceof UnsupportedOperationException unsupported) {
                throw new UnsupportedOperationException(unsupported.getMessage(), unsupported);
            }
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            future.cancel(true);
            throw interrupted("a response", e);
        }
    }

    /** Restores the interrupt flag, and returns the exception for a method that cannot throw the original one. */
    public static RegistryException interrupted(String awaited, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "the thread was interrupted while it waited for " + awaited,
                "Stop the work, or clear the thread's interrupt flag before the next call.",
                cause);
    }

    /**
     * Waits until the future has succeeded or failed, or the timeout has passed. An interrupt does not end the wait,
     * and stays set, because threads are usually interrupted just before they close what they hold.
     */
    public static void awaitUninterruptibly(CompletableFuture<?> future, Duration timeout) {
        long endNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        boolean interrupted = false;
        while (true) {
            try {
                future.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (ExecutionException | CancellationException | TimeoutException e) {
                break;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
