package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.adapters.Reference;
import io.omnirelay.cli.ops.plan.Change.Phase;
import io.omnirelay.cli.ops.plan.Change.Step;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a {@link Plan}, with several steps in flight at once. It skips records whose dependencies have failed, and
 * stops when the registry is unavailable. Not thread-safe, except for {@link #stop}.
 *
 * <p>An interrupted run can be repeated with the same {@link ImportId}, and applies each change at most once.
 */
public final class PlanRun {
    /** Errors that stop the run, because the call was already retried for its whole timeout. */
    private static final Set<ErrorCode> UNAVAILABLE_CODES = EnumSet.of(
            ErrorCode.NO_LEADER, ErrorCode.NO_QUORUM, ErrorCode.LEADERSHIP_LOST, ErrorCode.DEADLINE_EXCEEDED);

    private static final Set<ErrorCode> CONFLICT_CODES =
            EnumSet.of(ErrorCode.REVISION_MISMATCH, ErrorCode.ALREADY_EXISTS);

    /** The number of attempts to update a record that is changed concurrently. */
    private static final int ATTEMPTS_MAX = 5;

    private final RecordClient client;
    private final Planner planner;
    private final MutationOptions options;
    private final ImportId importId;
    private final int concurrency;
    private final ImportSummary summary;
    private final Consumer<ImportResult> onResult;
    private final CompletableFuture<Void> stopSignal = new CompletableFuture<>();

    /** The records whose remaining steps, and whose dependent records, are not sent. */
    private final Set<Reference> failed = new HashSet<>();

    /** The records that were decided again, and have then got their state at once. */
    private final Set<Reference> finished = ConcurrentHashMap.newKeySet();

    private boolean isUnavailable;
    private boolean wasBatchRefused;

    /** @param onResult receives each record's result, on the thread that runs the plan */
    public PlanRun(
            RecordClient client,
            Planner planner,
            MutationOptions options,
            ImportId importId,
            int concurrency,
            ImportSummary summary,
            Consumer<ImportResult> onResult) {
        this.client = client;
        this.planner = planner;
        this.options = options;
        this.importId = importId;
        this.concurrency = concurrency;
        this.summary = summary;
        this.onResult = onResult;
    }

    /** @param set null unless the records are applied as a named set */
    public void run(Plan plan, @Nullable NamedSet set) {
        List<Step> steps = plan.steps();
        for (int from = 0, to; from < steps.size() && !endedEarly(); from = to) {
            Step first = steps.get(from);
            for (to = from + 1; to < steps.size() && steps.get(to).isInGroupOf(first); to++) {}
            if (first.phase() != Phase.REMOVE || Objects.requireNonNull(set).mayPrune(summary, onResult)) {
                runGroup(steps.subList(from, to));
            }
        }
    }

    private void runGroup(List<Step> group) {
        // Clusters may depend on one another.
        boolean isConcurrent =
                group.size() > 1 && concurrency > 1 && group.getFirst().change().kind() != RecordAdapters.CLUSTER;
        List<Step> overtaken = new ArrayList<>();
        send(createInBatches(group), isConcurrent ? concurrency : 1, "", isConcurrent ? overtaken : null);
        send(overtaken, 1, "-again", null);
    }

    /** Sends the creations that fill a batch, and returns the steps that are left to be sent one by one. */
    private List<Step> createInBatches(List<Step> group) {
        if (Math.min(group.size(), concurrency) < CreationBatch.SIZE
                || !client.mayBatch(group.getFirst().change().kind())) {
            return group;
        }
        Set<Step> reported = Collections.newSetFromMap(new IdentityHashMap<>());
        OrderedCalls calls = new OrderedCalls();
        CreationBatch batch = new CreationBatch();
        for (Step step : group) {
            calls.awaitFewerThan(concurrency / CreationBatch.SIZE);
            if (endedEarly() || wasBatchRefused) {
                break;
            }
            if (!dependsOnFailed(step.change())) {
                batch.offer(step);
            }
            if (batch.isFull()) {
                Message request = batch.request();
                List<Step> steps = batch.steps();
                calls.add(
                        client.send(request, optionsOf(request, "", "")).thenApply(_ -> Optional.<ImportResult>empty()),
                        call -> reported.addAll(reportBatch(steps, call)));
                batch = new CreationBatch();
            }
        }
        calls.awaitAll();
        return group.stream().filter(step -> !reported.contains(step)).toList();
    }

    /**
     * Returns the steps whose results it has reported. A refused batch has changed nothing, and its error is not that of
     * each record. Its steps are therefore sent again by themselves, as are all later ones.
     */
    private List<Step> reportBatch(List<Step> steps, CompletableFuture<Optional<ImportResult>> call) {
        ImportResult first = await(steps.getFirst().change(), call);
        if (first.outcome() == Outcome.FAILED && !showsUnavailability(first)) {
            wasBatchRefused = true;
            return List.of();
        }
        steps.forEach(step -> report(step, await(step.change(), call)));
        return steps;
    }

    private boolean dependsOnFailed(Change change) {
        return !failed.isEmpty() && change.newReferences().stream().anyMatch(failed::contains);
    }

    private static boolean showsUnavailability(ImportResult result) {
        return UNAVAILABLE_CODES.stream().anyMatch(result::hasCode);
    }

    /** @param refused if set, receives the steps that may have failed only because they arrived out of order */
    private void send(List<Step> steps, int limit, String idSuffix, @Nullable List<Step> refused) {
        OrderedCalls calls = new OrderedCalls();
        for (Step step : steps) {
            Change change = step.change();
            if (step.isFollowUp() && (failed.contains(change.reference()) || finished.contains(change.reference()))) {
                continue;
            }
            List<Message> requests = step.requests();
            calls.awaitFewerThan(requests.isEmpty() ? limit : OrderedCalls.limit(requests.getFirst(), limit));
            if (endedEarly()) {
                break;
            }
            if (dependsOnFailed(change)) {
                report(step, change.result(Outcome.NOT_TRIED));
                continue;
            }
            calls.add(send(step, requests, idSuffix, 1), call -> {
                ImportResult result = await(change, call);
                if (refused != null
                        && (result.hasCode(ErrorCode.PRECONDITION_FAILED)
                                || result.hasCode(ErrorCode.LIMIT_EXCEEDED))) {
                    refused.add(step);
                } else {
                    report(step, result);
                }
            });
        }
        calls.awaitAll();
    }

    /** The future has the result if that differs from the plan's. */
    private CompletableFuture<Optional<ImportResult>> send(
            Step step, List<Message> requests, String idSuffix, int attempt) {
        Change change = step.change();
        Supplier<Message> stored = change.stored();
        // A decision holds only for the version that was read, which may be minutes old.
        String etag = stored != null && !step.isFollowUp() ? Etags.etagOf(RecordAdapter.meta(stored.get())) : "";
        CompletableFuture<?> chain = CompletableFuture.completedFuture(null);
        for (Message request : requests) {
            MutationOptions requestOptions = optionsOf(request, etag, idSuffix);
            chain = chain.thenCompose(previous -> client.send(request, requestOptions));
            // The first request changes the etag.
            etag = "";
        }
        Supplier<Message> file = change.file();
        return chain.thenApply(last -> Optional.<ImportResult>empty()).exceptionallyCompose(failure -> {
            ErrorCode code = ErrorCode.ofName(RecordClient.detail(failure).getCode());
            if (file == null && code == ErrorCode.NOT_FOUND) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            return file != null && !step.isFollowUp() && CONFLICT_CODES.contains(code) && attempt < ATTEMPTS_MAX
                    ? planner.decideAgain(change.kind(), file.get())
                            .thenCompose(decision -> sendAgain(change, decision, idSuffix, attempt + 1))
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletableFuture<Optional<ImportResult>> sendAgain(
            Change planned, Planner.Decision decision, String idSuffix, int attempt) {
        finished.add(planned.reference());
        Change change = decision.change();
        if (change == null) {
            return CompletableFuture.completedFuture(Optional.ofNullable(decision.result()));
        }
        return send(
                        new Step(change, Phase.WRITE),
                        change.steps().flatMap(step -> step.requests().stream()).toList(),
                        idSuffix,
                        attempt)
                .thenApply(result -> result.or(() -> Optional.of(change.result(change.outcome()))));
    }

    private MutationOptions optionsOf(Message request, String etag, String idSuffix) {
        return options.toBuilder()
                .mergeFrom(Requests.options(request))
                .setIfMatch(etag)
                .setRequestId(importId.requestId(request, etag) + idSuffix)
                .build();
    }

    private ImportResult await(Change change, CompletableFuture<Optional<ImportResult>> call) {
        var unused = CompletableFuture.anyOf(call.exceptionally(failure -> Optional.empty()), stopSignal)
                .join();
        try {
            return call.isDone()
                    ? RecordClient.await(call).orElseGet(() -> change.result(change.outcome()))
                    : change.result(Outcome.UNANSWERED);
        } catch (RegistryException e) {
            return change.failed(e.detail());
        }
    }

    private void report(Step step, ImportResult result) {
        isUnavailable |= showsUnavailability(result);
        if (result.outcome() == Outcome.FAILED || result.outcome() == Outcome.NOT_TRIED) {
            failed.add(step.change().reference());
        }
        if (!step.isFollowUp()) {
            onResult.accept(result);
        } else if (result.outcome() == Outcome.FAILED) {
            summary.forget(step.change().outcome());
            onResult.accept(result);
        }
    }

    /** Stops the run; results that are already known are still reported. May be called from any thread. */
    public void stop() {
        stopSignal.complete(null);
    }

    /** Returns true if the run was stopped or the registry became unavailable. */
    public boolean endedEarly() {
        return isUnavailable || stopSignal.isDone();
    }
}
