package io.meshkit.client.internal.config;

import com.google.protobuf.Duration;
import io.meshkit.api.ConfigReportLimits;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.TaskStatus;
import io.meshkit.client.internal.calls.Failures;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ReportConfigRequest;
import io.meshkit.v1.ReportConfigResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's config reports to the registry. A report says which version of a config document this instance has
 * applied or rejected, and expires unless it is repeated. All reports are sent together, shortly after a change and
 * then at the interval that the registry requests. Only one call is in flight at a time, so that reports arrive in
 * order. Thread-safe.
 */
public final class ReportSender {

    /** Changes within this time are sent in one call. */
    private static final long LINGER_MS = 50;

    private static final long PAUSE_MIN_MS = 1_000;
    private static final long PAUSE_MAX_MS = 30_000;

    /** The delay after a credential is rejected. It is long because each such call is audited as a denial. */
    private static final long REFUSED_PAUSE_MS = 600_000;

    /** The delay once another call has shown that a rejected credential was replaced. */
    private static final long NEW_CREDENTIAL_PAUSE_MS = 5_000;

    private record Key(long reporter, String document) {}

    /** A report and the time at which its versions last changed. */
    private record Item(ConfigReport report, long sinceNanos) {
        boolean isRemoval() {
            return !report.hasApplied() && !report.hasRejected();
        }
    }

    private final Function<ReportConfigRequest, CompletableFuture<ReportConfigResponse>> call;
    private final Supervision supervision;
    private final Supervision capacity;
    private volatile boolean awaitingNewCredential;

    // Guarded by this.
    private final Map<Key, Item> items = new LinkedHashMap<>();
    private CompletableFuture<?> currentSend = CompletableFuture.completedFuture(null);
    /** The id of the most recently started timer, which is the only one that may send. */
    private long latestTimerId;

    private boolean hasChanged;
    private boolean hasSent;
    private boolean credentialRejected;

    private boolean closed;
    /** The maximum random delay, set by the registry, that is added before a change is sent. */
    private long jitterMs;
    /** The current retry delay, which is 0 unless the last send failed. */
    private long pauseMs;

    public ReportSender(
            Function<ReportConfigRequest, CompletableFuture<ReportConfigResponse>> call, Supervision supervision) {
        this.call = call;
        this.supervision = supervision;
        this.capacity = supervision.part();
        supervision.succeeded();
    }

    public TaskStatus status() {
        return supervision.status();
    }

    /** Records that a node has accepted the credential, which ends the long pause after it was rejected. */
    public void onAuthenticated() {
        if (awaitingNewCredential) {
            synchronized (this) {
                if (awaitingNewCredential && currentSend.isDone()) {
                    awaitingNewCredential = false;
                    sendIn(NEW_CREDENTIAL_PAUSE_MS);
                }
            }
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
            pauseMs = 0;
            hasChanged = false;
        } else if (!isNew) {
            return;
        }
        if (!hasChanged && currentSend.isDone() && pauseMs == 0) {
            sendSoon();
        }
        hasChanged = true;
    }

    /** Removes all reports from the registry. After a failed call they are left to expire, unless a release would take that for a crash. */
    public CompletableFuture<?> close() {
        CompletableFuture<?> pendingSend;
        List<Item> removals;
        synchronized (this) {
            boolean shouldSendRemovals = !closed
                    && hasSent
                    && (pauseMs == 0
                            || items.values().stream()
                                    .anyMatch(item -> item.report().getReleaseRevision() > 0));
            closed = true;
            if (!shouldSendRemovals) {
                return CompletableFuture.completedFuture(null);
            }
            pendingSend = currentSend;
            removals = items.values().stream().map(ReportSender::removalOf).toList();
        }
        return pendingSend.thenCompose(_ -> send(removals));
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

    private void sendSoon() {
        sendIn(LINGER_MS + ThreadLocalRandom.current().nextLong(jitterMs + 1));
    }

    private void sendIn(long delayMs) {
        long timerId = ++latestTimerId;
        supervision.schedule(() -> sendAll(timerId), TimeUnit.MILLISECONDS.toNanos(delayMs));
    }

    private void sendAll(long timerId) {
        List<Item> itemsToSend;
        CompletableFuture<Void> sendFuture = new CompletableFuture<>();
        synchronized (this) {
            if (closed || timerId != latestTimerId) {
                return;
            }
            itemsToSend = new ArrayList<>(items.values());
            hasChanged = false;
            hasSent = true;
            awaitingNewCredential = false;
            currentSend = sendFuture;
        }
        var unused = send(itemsToSend)
                .whenComplete((response, failure) -> onSendComplete(sendFuture, itemsToSend, response, failure));
    }

    private CompletableFuture<ReportConfigResponse> send(List<Item> itemsToSend) {
        var result = CompletableFuture.completedFuture(ReportConfigResponse.getDefaultInstance());
        for (int from = 0; from < itemsToSend.size(); from += ConfigReportLimits.REPORTS_MAX) {
            List<Item> batch =
                    itemsToSend.subList(from, Math.min(itemsToSend.size(), from + ConfigReportLimits.REPORTS_MAX));
            result =
                    result.thenCompose(earlier -> call.apply(requestOf(batch)).thenApply(next -> merge(earlier, next)));
        }
        return result;
    }

    /** Only some batches may have a document with a release, and the shortest interval counts for all. */
    private static ReportConfigResponse merge(ReportConfigResponse earlier, ReportConfigResponse next) {
        boolean isShorter = earlier.hasInterval() && millis(earlier.getInterval()) < millis(next.getInterval());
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

    private synchronized void onSendComplete(
            CompletableFuture<Void> completion,
            List<Item> sent,
            @Nullable ReportConfigResponse response,
            @Nullable Throwable failure) {
        completion.complete(null);
        if (response == null) {
            RegistryException problem = Problems.of(Objects.requireNonNull(failure));
            supervision.failed(problem);
            credentialRejected = Failures.isCredentialError(problem.code());
            awaitingNewCredential = problem.code() == ErrorCode.UNAUTHENTICATED;
            pauseMs = credentialRejected ? REFUSED_PAUSE_MS : Math.clamp(2 * pauseMs, PAUSE_MIN_MS, PAUSE_MAX_MS);
            sendIn(withJitter(pauseMs));
            return;
        }
        // A removal is repeated until it has arrived, because a release takes a report that is left over for a crash.
        sent.stream().filter(Item::isRemoval).forEach(item -> items.remove(keyOf(item.report()), item));
        pauseMs = 0;
        credentialRejected = false;
        jitterMs = Math.max(0, millis(response.getJitter()));
        supervision.succeeded();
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
        if (hasChanged) {
            sendSoon();
        } else if (!items.isEmpty()) {
            sendIn(withJitter(Math.max(PAUSE_MIN_MS, millis(response.getInterval()))));
        }
    }

    /** Shortens the time by up to a fifth, so that instances that started together drift apart. */
    private static long withJitter(long ms) {
        return ms - ThreadLocalRandom.current().nextLong(ms / 5 + 1);
    }

    private static long millis(Duration duration) {
        return duration.getSeconds() * 1_000 + duration.getNanos() / 1_000_000;
    }
}
