package io.meshkit.client.internal.config;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ConfigReportLimits;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.RetryPolicy;
import io.meshkit.client.TaskStatus;
import io.meshkit.client.internal.calls.Failures;
import io.meshkit.client.internal.supervision.Backoff;
import io.meshkit.client.internal.supervision.Loop;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ReportConfigRequest;
import io.meshkit.v1.ReportConfigResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends a client's config reports to the registry. A report says which version of a config document this instance has
 * applied or rejected, and expires unless it is repeated. All reports are sent together, shortly after a change and
 * then at the interval that the registry requests. Only one call is in flight at a time, so that reports arrive in
 * order. Thread-safe.
 */
public final class ReportSender {

    /** Changes within this time are sent in one call. */
    private static final long LINGER_MS = 50;

    private static final long INTERVAL_MIN_MS = 1_000;

    /** Reports are not urgent, and a whole fleet sends them, so they back off further than calls do. */
    private static final RetryPolicy BACKOFF =
            new RetryPolicy(Duration.ofSeconds(1), Duration.ofSeconds(30), RetryPolicy.DEFAULT.attemptTimeout());

    /** The delay after a credential is rejected. It is long because each such call is audited as a denial. */
    private static final long REFUSED_PAUSE_MS = 600_000;

    /** The delay once another call has shown that a rejected credential was replaced. */
    private static final Duration NEW_CREDENTIAL_PAUSE = Duration.ofSeconds(5);

    private record Key(long reporter, String document) {}

    /** A report and the time at which its versions last changed. */
    private record Item(ConfigReport report, long sinceNanos) {
        boolean isRemoval() {
            return !report.hasApplied() && !report.hasRejected();
        }
    }

    private final Function<ReportConfigRequest, ReportConfigResponse> call;
    private final Supervision supervision;
    private final Supervision capacity;
    private final Loop loop;
    private final AtomicBoolean awaitingNewCredential = new AtomicBoolean();

    // Guarded by this.
    private final Map<Key, Item> items = new LinkedHashMap<>();
    private boolean hasChanged;
    private boolean hasSent;
    private boolean credentialRejected;
    private boolean closed;

    /** The maximum random delay, set by the registry, that is added before a change is sent. */
    private long jitterMs;

    /** The number of calls that have failed in a row. */
    private int failures;

    /** @param call sends one request, and waits for the response */
    public ReportSender(Function<ReportConfigRequest, ReportConfigResponse> call, Supervision supervision) {
        this.call = call;
        this.supervision = supervision;
        this.capacity = supervision.part();
        this.loop = new Loop(supervision, new Reports());
        supervision.succeeded();
    }

    public TaskStatus status() {
        return supervision.status();
    }

    /** Records that a node has accepted the credential, which ends the long pause after it was rejected. */
    public void onAuthenticated() {
        if (awaitingNewCredential.get() && awaitingNewCredential.compareAndSet(true, false)) {
            loop.retryWithin(NEW_CREDENTIAL_PAUSE);
        }
    }

    /** Replaces the reporter's report about the document. A report without a version removes it. */
    public synchronized void put(ConfigReport report) {
        Key key = keyOf(report);
        Item previousItem = items.get(key);
        boolean hasSameVersions = previousItem != null
                && previousItem.report().getApplied().equals(report.getApplied())
                && previousItem.report().getRejected().equals(report.getRejected());
        Item item = new Item(
                withCauseOfRemoval(report),
                previousItem != null && hasSameVersions ? previousItem.sinceNanos() : System.nanoTime());
        boolean isNew = previousItem == null
                ? !item.isRemoval()
                : !previousItem.report().equals(report);
        if (isNew) {
            items.put(key, item);
        }
        if (credentialRejected && !item.isRemoval()) {
            // The application has read a document, so its credential works again.
            credentialRejected = false;
            failures = 0;
            hasChanged = true;
            loop.retryWithin(lingerTime());
        } else if (isNew && !hasChanged) {
            hasChanged = true;
            loop.wakeWithin(lingerTime());
        }
    }

    /**
     * Removes all reports from the registry. After a failed call they are left to expire, unless a release would take
     * that for a crash.
     */
    public synchronized CompletableFuture<?> close() {
        boolean isInRelease =
                items.values().stream().anyMatch(item -> item.report().getReleaseRevision() > 0);
        boolean shouldSendRemovals = !closed && hasSent && (failures == 0 || isInRelease);
        closed = true;
        if (!shouldSendRemovals) {
            return CompletableFuture.completedFuture(null);
        }
        List<Item> removals =
                items.values().stream().map(ReportSender::removalOf).toList();
        return loop.currentStep().thenApplyAsync(_ -> send(removals), ClientThreads.BACKGROUND);
    }

    private static Key keyOf(ConfigReport report) {
        return new Key(report.getReporterId(), report.getName());
    }

    private static Item removalOf(Item item) {
        return new Item(
                withCauseOfRemoval(item.report().toBuilder()
                        .clearApplied()
                        .clearRejected()
                        .clearReason()
                        .build()),
                item.sinceNanos());
    }

    /** Shutdown hooks run after {@code System.exit} as they do after a signal, but for a release only a signal is a clean stop. */
    private static ConfigReport withCauseOfRemoval(ConfigReport report) {
        if (report.hasApplied() || report.hasRejected() || report.getReleaseRevision() == 0) {
            return report;
        }
        boolean isExiting = Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
        return report.toBuilder().setExited(isExiting).build();
    }

    private Duration lingerTime() {
        return Duration.ofMillis(LINGER_MS + ThreadLocalRandom.current().nextLong(jitterMs + 1));
    }

    private final class Reports implements Loop.Task {
        @Override
        public Duration step() {
            List<Item> sent;
            synchronized (ReportSender.this) {
                if (closed) {
                    return Loop.UNTIL_WOKEN;
                }
                sent = List.copyOf(items.values());
                hasChanged = false;
                hasSent = true;
            }
            awaitingNewCredential.set(false);
            ReportConfigResponse response = send(sent);
            reportCapacity(response);
            synchronized (ReportSender.this) {
                // A removal is repeated until it has arrived, because a release takes a leftover report for a crash.
                sent.stream().filter(Item::isRemoval).forEach(item -> items.remove(keyOf(item.report()), item));
                failures = 0;
                credentialRejected = false;
                jitterMs = Math.max(0, Durations.toMillis(response.getJitter()));
                return items.isEmpty()
                        ? Loop.UNTIL_WOKEN
                        : withJitter(Math.max(INTERVAL_MIN_MS, Durations.toMillis(response.getInterval())));
            }
        }

        @Override
        public Duration onFailure(RegistryException problem, Duration backoff) {
            synchronized (ReportSender.this) {
                int round = failures++;
                credentialRejected = Failures.isCredentialError(problem.code());
                awaitingNewCredential.set(problem.code() == ErrorCode.UNAUTHENTICATED);
                return credentialRejected
                        ? withJitter(REFUSED_PAUSE_MS)
                        : Duration.ofNanos(Backoff.nanos(BACKOFF, round));
            }
        }
    }

    private ReportConfigResponse send(List<Item> itemsToSend) {
        ReportConfigResponse result = ReportConfigResponse.getDefaultInstance();
        for (int from = 0; from < itemsToSend.size(); from += ConfigReportLimits.REPORTS_MAX) {
            int to = Math.min(itemsToSend.size(), from + ConfigReportLimits.REPORTS_MAX);
            result = merge(result, call.apply(requestOf(itemsToSend.subList(from, to))));
        }
        return result;
    }

    /** Only some batches may have a document with a release, and the shortest interval counts for all. */
    private static ReportConfigResponse merge(ReportConfigResponse earlier, ReportConfigResponse next) {
        boolean isShorter = earlier.hasInterval() && Durations.compare(earlier.getInterval(), next.getInterval()) < 0;
        return (isShorter ? earlier : next)
                .toBuilder()
                        .setDropped(earlier.getDropped() + next.getDropped())
                        .build();
    }

    private static ReportConfigRequest requestOf(List<Item> batch) {
        ReportConfigRequest.Builder request = ReportConfigRequest.newBuilder();
        for (Item item : batch) {
            long ageMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - item.sinceNanos());
            request.addReports(item.report().toBuilder().setAge(RegistryException.millis(ageMs)));
        }
        return request.build();
    }

    private void reportCapacity(ReportConfigResponse response) {
        if (response.getDropped() > 0) {
            capacity.degraded(RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "config updates still arrive, but 'omnirelay mesh config status' omits this instance: the registry"
                            + " has reached its limit of tracked config versions, in total or for this principal",
                    "Close each LiveConfig and ConfigReporter that is no longer used. If applications share this"
                            + " principal, give each its own."));
        } else {
            capacity.succeeded();
        }
    }

    /** Shortens the time by up to a fifth, so that instances that started together drift apart. */
    private static Duration withJitter(long ms) {
        return Duration.ofMillis(ms - ThreadLocalRandom.current().nextLong(ms / 5 + 1));
    }
}
