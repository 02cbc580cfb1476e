package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Loop;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RenewTokenRequest;
import io.meshkit.v1.TokenMutationResponse;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.internal.secrets.Tokens;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Renews a client's bearer token in the background, and warns before a credential that it cannot renew expires
 * (docs/adr/access.md). Obtain it from {@link MeshKitClient#credential()}.
 *
 * <p>Each check starts with the {@code WhoAmI} RPC, which every server version allows to every caller. A renewal
 * follows only if the response says that the token is renewable. Thread-safe.
 */
public final class CredentialMonitor implements BackgroundTask {
    /** The delay before the first check of a registry-issued token. Most CLI commands exit sooner, and skip it. */
    private static final long FIRST_TOKEN_CHECK_MS = 2_000;
    /** The delay before the first check of any other credential, which cannot be renewed and so is less urgent. */
    private static final long FIRST_CHECK_MS = 60_000;

    private static final long INTERVAL_MIN_MS = 200;
    private static final long INTERVAL_MAX_MS = TimeUnit.MINUTES.toMillis(10);
    private static final long RETRY_MS = 10_000;
    /** The delay after the credential is rejected. It is long because every rejection is audited. */
    private static final long AFTER_REFUSAL_MS = TimeUnit.HOURS.toMillis(1);

    private static final long WARNING_INTERVAL_MAX_MS = TimeUnit.DAYS.toMillis(1);

    private final CallDispatcher dispatcher;
    private final Supervision supervision;
    private final Loop loop;
    /** Spreads the renewal times of clients that share a token. */
    private final double jitter = ThreadLocalRandom.current().nextDouble();

    private final CountDownLatch firstCheck = new CountDownLatch(1);
    private volatile @Nullable Path certificate;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean credentialRejected;

    private @Nullable CredentialExpiry expiry;
    /** How far the registry's clock is ahead of this machine's. */
    private Duration clockOffset = Duration.ZERO;

    private Instant nextWarning = Instant.MIN;

    CredentialMonitor(CallDispatcher dispatcher, Supervision supervision) {
        this.dispatcher = dispatcher;
        this.supervision = supervision;
        this.loop = new Loop(supervision, new Checks());
        supervision.succeeded();
    }

    /** Returns whether the checks and renewals work. {@link #status} says when the credential expires. */
    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    void setCertificateFile(@Nullable Path file) {
        certificate = file;
    }

    /** Records that the credential is about to be used. The first use starts the checks. */
    void recordUse(@Nullable String token) {
        if (!started.get() && started.compareAndSet(false, true)) {
            boolean isIssued = token != null && token.startsWith(Tokens.ISSUED_PREFIX);
            loop.wakeWithin(Duration.ofMillis(isIssued ? FIRST_TOKEN_CHECK_MS : FIRST_CHECK_MS));
        }
    }

    /** Records a successful call. After a rejection, this means that the credential was replaced. */
    void recordSuccess() {
        if (credentialRejected) {
            credentialRejected = false;
            supervision.succeeded();
            loop.retryWithin(Duration.ofMillis(RETRY_MS));
        }
    }

    /** Returns when the client's access expires, without a call. Empty until the first check has succeeded. */
    public synchronized Optional<CredentialStatus> status() {
        return expiry == null ? Optional.empty() : Optional.of(expiry.status(now()));
    }

    /**
     * Starts a check in the background, which renews the token if that is due. The checks start by themselves a few
     * seconds after the first call, so only programs that end sooner, or make no calls, need this method.
     */
    public void checkNow() {
        if (!dispatcher.isFake() && !dispatcher.isClosed()) {
            started.set(true);
            loop.retryWithin(Duration.ZERO);
        }
    }

    /**
     * Waits until the first check has succeeded or failed, or the timeout has passed. A short program calls this after
     * {@link #checkNow}, because closing the client would cancel the renewal.
     */
    public void awaitFirstCheck(Duration timeout) throws InterruptedException {
        if (!dispatcher.isFake()) {
            var unused = firstCheck.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private final class Checks implements Loop.Task {
        @Override
        public Duration step() {
            WhoAmIResponse identity = dispatcher
                    .callAnyRegion(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                    .join();
            Instant renewAt = updateExpiry(identity).renewAt(jitter);
            if (renewAt != null && !now().isBefore(renewAt)) {
                renew(identity);
            }
            credentialRejected = false;
            supervision.succeeded();
            publishResult();
            return Duration.ofMillis(intervalMs(false));
        }

        @Override
        public Duration onFailure(RegistryException problem, Duration backoff) {
            boolean isRejected = problem.code() == ErrorCode.UNAUTHENTICATED;
            credentialRejected = isRejected;
            publishResult();
            return Duration.ofMillis(isRejected ? AFTER_REFUSAL_MS : intervalMs(true));
        }
    }

    private void renew(WhoAmIResponse identity) {
        TokenMutationResponse renewed = dispatcher
                .callAnyRegion(AccessServiceGrpc.getRenewTokenMethod(), RenewTokenRequest.getDefaultInstance())
                .join();
        var unused = updateExpiry(identity.toBuilder()
                .clearTime()
                .setExpiresAt(renewed.getToken().getExpiresAt())
                .build());
    }

    private synchronized CredentialExpiry updateExpiry(WhoAmIResponse identity) {
        if (identity.hasTime()) {
            clockOffset = Duration.between(Instant.now(), CredentialExpiry.instant(identity.getTime()));
        }
        // If the server reports no lifetime and the expiry is unchanged, keeps the earlier estimate of the lifetime.
        expiry = expiry != null
                        && !identity.hasLifetime()
                        && expiry.caller().getExpiresAt().equals(identity.getExpiresAt())
                ? new CredentialExpiry(identity, expiry.lifetime())
                : new CredentialExpiry(identity, lifetime(identity));
        return expiry;
    }

    /** Returns the credential's total lifetime as reported, or as estimated locally; null if it is unknown. */
    private @Nullable Duration lifetime(WhoAmIResponse identity) {
        if (identity.hasLifetime()) {
            return Duration.ofSeconds(
                    identity.getLifetime().getSeconds(), identity.getLifetime().getNanos());
        }
        Path file = certificate;
        if (file != null && identity.getMethod().equals("mtls")) {
            try {
                return Pem.certificates(TextFiles.readPem(file)).stream()
                        .findFirst()
                        .map(clientCertificate -> Duration.between(
                                clientCertificate.getNotBefore().toInstant(),
                                clientCertificate.getNotAfter().toInstant()))
                        .orElse(null);
            } catch (IOException | CertificateException e) {
                return null;
            }
        }
        // A JWT with less than a day left is probably short-lived and replaced regularly by the token supplier, so its
        // remaining time serves as an estimate of its lifetime.
        Duration remainingTime = Duration.between(now(), CredentialExpiry.instant(identity.getExpiresAt()));
        return identity.hasExpiresAt() && remainingTime.toDays() < 1 ? remainingTime : null;
    }

    /** Warns of the expiry if that is due, and ends the wait for the first check. */
    private void publishResult() {
        String warning = dueWarning();
        if (warning != null && !dispatcher.isClosed()) {
            // The logger is not a field, so that a short command does not pay for initializing the logging.
            LoggerFactory.getLogger(MeshKitClient.class).warn("{}", warning);
            dispatcher.observer().credentialExpiring(warning);
        }
        dispatcher.observer().afterEvents(firstCheck::countDown);
    }

    /** Returns the delay until the next check: no later than the renewal time or a third of the remaining validity. */
    private synchronized long intervalMs(boolean failed) {
        long intervalMs = failed ? RETRY_MS : INTERVAL_MAX_MS;
        Instant renewAt = expiry == null || failed ? null : expiry.renewAt(jitter);
        if (renewAt != null) {
            intervalMs = Math.min(intervalMs, Duration.between(now(), renewAt).toMillis() + 1);
        }
        long remainingMs = remainingMs();
        return Math.max(INTERVAL_MIN_MS, Math.min(intervalMs, remainingMs > 0 ? remainingMs / 3 : RETRY_MS));
    }

    /**
     * Returns the expiry warning if one is due, otherwise null. It is due daily, and more often in the last two days.
     */
    private synchronized @Nullable String dueWarning() {
        String warning = status().map(CredentialStatus::warning).orElse(null);
        if (warning == null || now().isBefore(nextWarning)) {
            return null;
        }
        // A JWT may come close to expiry many times a day before its supplier replaces it, so warn only daily.
        boolean daily = expiry != null && expiry.caller().getMethod().equals("jwt");
        long pauseMs = daily ? WARNING_INTERVAL_MAX_MS : Math.min(WARNING_INTERVAL_MAX_MS, remainingMs() / 2);
        nextWarning = now().plusMillis(Math.max(INTERVAL_MAX_MS, pauseMs));
        return warning;
    }

    private long remainingMs() {
        return status().map(CredentialStatus::expiresAt)
                .map(end -> Duration.between(now(), end).toMillis())
                .orElse(Long.MAX_VALUE);
    }

    private synchronized Instant now() {
        return Instant.now().plus(clockOffset);
    }
}
