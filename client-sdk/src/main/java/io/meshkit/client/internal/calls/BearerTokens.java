package io.meshkit.client.internal.calls;

import io.grpc.Metadata;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.TaskErrors;
import io.meshkit.client.internal.threads.ApplicationCode.Registered;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.client.internal.threads.Scheduler;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gets the bearer token for each attempt from the application's supplier. The first attempt of an application's call
 * runs the supplier on the caller's thread, and fails if it does. All other attempts run it on another thread, and use
 * the last token if it fails or is slow, so that the supplier cannot stop keep-alives and watches. An expired JWT
 * is never used in this way, because a watch would end at its refusal. Thread-safe.
 */
public final class BearerTokens {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** How long an attempt waits for the supplier if there is an earlier token. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** After this time, a supplier that has not returned is called again on another thread. */
    private static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int THREADS_MAX = 4;
    private static final int TOKEN_BYTES_MAX = 65_536;

    private static final Pattern JWT_EXPIRY = Pattern.compile("\"exp\"\\s*:\\s*(\\d{1,12})");

    private record Token(String text, long fetchedNanos) {
        boolean isExpiredJwt() {
            String[] parts = text.split("\\.", -1);
            try {
                Matcher expiry = JWT_EXPIRY.matcher(
                        parts.length == 3
                                ? new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8)
                                : "");
                return expiry.find() && Long.parseLong(expiry.group(1)) * 1000 <= System.currentTimeMillis();
            } catch (IllegalArgumentException e) {
                return false;
            }
        }
    }

    private final @Nullable Supplier<String> supplier;
    private final @Nullable Callback callback;
    private final Scheduler scheduler;
    private final Consumer<@Nullable String> onUse;
    private volatile @Nullable Token last;

    /** The result of the background calls of the supplier, which all waiting attempts share. */
    private @Nullable CompletableFuture<String> pending;

    private long pendingSinceNanos;
    private int threads;
    private boolean closed;

    /**
     * Creates the source of tokens.
     *
     * @param supplier null if the client has no token
     * @param supervision receives the supplier's failures
     * @param onUse receives each token that is about to be used, or null if there is none
     */
    public BearerTokens(
            @Nullable Registered<Supplier<String>> supplier,
            Supervision supervision,
            Scheduler scheduler,
            Consumer<@Nullable String> onUse) {
        this.supplier = supplier == null ? null : supplier.value();
        this.callback = supplier == null ? null : supervision.callback("the token supplier", supplier.origin());
        this.scheduler = scheduler;
        this.onUse = onUse;
    }

    /** Calls the supplier on the current thread. The future is complete, and fails with what the supplier threw. */
    public CompletableFuture<Metadata> fetchOnCallerThread() {
        if (supplier == null) {
            onUse.accept(null);
            return CompletableFuture.completedFuture(new Metadata());
        }
        return callSupplier().thenApply(BearerTokens::headers);
    }

    /** Returns headers with a fresh token if the supplier provides one quickly, and otherwise with the last one. */
    public CompletableFuture<Metadata> fetch() {
        return supplier == null ? fetchOnCallerThread() : fetchInBackground().thenApply(BearerTokens::headers);
    }

    /** Like {@link #fetch}, but reuses the token of a recent call. */
    public CompletableFuture<Metadata> recent() {
        Token token = last;
        return token != null && System.nanoTime() - token.fetchedNanos() < REUSE_NANOS
                ? CompletableFuture.completedFuture(headers(token.text()))
                : fetch();
    }

    /** Returns headers with the last token, or without a credential if there is none. */
    public Metadata last() {
        Token token = last;
        return token == null ? new Metadata() : headers(token.text());
    }

    private CompletableFuture<String> fetchInBackground() {
        CompletableFuture<String> result;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(closedError());
            }
            long now = System.nanoTime();
            if (pending != null && (now - pendingSinceNanos < HUNG_NANOS || threads >= THREADS_MAX)) {
                // If the wait for that call is over, an application's call may have fetched a newer token since.
                Token token = last;
                if (!pending.isDone() || token == null) {
                    return pending;
                }
                return token.isExpiredJwt()
                        ? CompletableFuture.failedFuture(RegistryException.of(
                                ErrorCode.NO_QUORUM,
                                "the token has expired, and the token supplier has not yet returned a new one",
                                "Check the issuer of the tokens."))
                        : CompletableFuture.completedFuture(token.text());
            }
            result = pending == null || pending.isDone() ? new CompletableFuture<>() : pending;
            pending = result;
            pendingSinceNanos = now;
            threads++;
        }
        ClientThreads.BACKGROUND.execute(() -> runSupplier(result));
        scheduler.schedule(() -> completeWithLast(result), WAIT_NANOS);
        return result;
    }

    private void runSupplier(CompletableFuture<String> result) {
        CompletableFuture<String> outcome = callSupplier();
        var unusedFlag = Thread.interrupted();
        synchronized (this) {
            threads--;
            if (pending == result) {
                pending = null;
            }
        }
        var unused = outcome.whenComplete((text, failure) -> {
            // A token file is empty for a moment while it is being rewritten.
            if (failure != null || text.isBlank()) {
                completeWithLast(result);
            }
            if (failure == null) {
                result.complete(text);
            } else {
                result.completeExceptionally(TaskErrors.thrownBy("the token supplier", failure));
            }
        });
    }

    private void completeWithLast(CompletableFuture<String> result) {
        Token token = last;
        if (token != null && !result.isDone() && !token.isExpiredJwt()) {
            result.complete(token.text());
        }
    }

    private CompletableFuture<String> callSupplier() {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Throwable thrown = Objects.requireNonNull(callback).invokeOnCallerThread(() -> {
            String text = Objects.requireNonNull(
                            Objects.requireNonNull(supplier).get(), "the token is null")
                    .strip();
            if (text.length() > TOKEN_BYTES_MAX) {
                throw RegistryException.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the token has " + text.length() + " bytes, which is more than any registry accepts",
                        "Check that the file holds only the token. If it is a JWT, have its issuer include fewer groups.");
            }
            if (!text.isBlank()) {
                last = new Token(text, System.nanoTime());
            }
            onUse.accept(text);
            outcome.complete(text);
        });
        return thrown == null ? outcome : CompletableFuture.failedFuture(thrown);
    }

    private static Metadata headers(String token) {
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Bearer " + token);
        return headers;
    }

    private static RegistryException closedError() {
        return new RegistryException(CallErrors.closedBeforeStart().detail());
    }

    /** Fails the attempts that are waiting for the supplier. */
    public void close() {
        CompletableFuture<String> waiting;
        synchronized (this) {
            closed = true;
            waiting = pending;
        }
        if (waiting != null) {
            waiting.completeExceptionally(closedError());
        }
    }
}
