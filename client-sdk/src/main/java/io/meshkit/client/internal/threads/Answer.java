package io.meshkit.client.internal.threads;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Waits for the asynchronous form of a method, for the blocking one. */
public final class Answer {
    private Answer() {}

    /**
     * @throws RegistryException             as the future fails, and DEADLINE_EXCEEDED if the thread is interrupted, which
     *     cancels the call
     * @throws UnsupportedOperationException of a fake that has no answer set
     */
    public static <T> T of(CompletableFuture<T> future) {
        try {
            if (Thread.interrupted()) {
                // Else it would depend on how quick the answer is whether the thread notices.
                throw new InterruptedException();
            }
            return future.get();
        } catch (ExecutionException e) {
            // Of its own, so that it shows who called.
            if (e.getCause() instanceof RegistryException failure) {
                throw new RegistryException(failure.detail(), failure);
            }
            if (e.getCause() instanceof UnsupportedOperationException fake) {
                throw new UnsupportedOperationException(fake.getMessage(), fake);
            }
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            future.cancel(true);
            Thread.currentThread().interrupt();
            throw RegistryException.of(ErrorCode.DEADLINE_EXCEEDED, "interrupted while waiting for an answer", "", e);
        }
    }
}
