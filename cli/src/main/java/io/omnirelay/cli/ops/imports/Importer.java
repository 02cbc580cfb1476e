package io.omnirelay.cli.ops.imports;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordMeta;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.file.StorableConfig;
import io.omnirelay.cli.ops.imports.ImportResult.Outcome;
import io.omnirelay.cli.ops.imports.WriteRules.Plan;
import io.omnirelay.cli.output.Json;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.transport.internal.DeterministicBytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Imports one record at a time for {@code mesh import}: it creates the record, or compares it with the existing one and
 * then fails, skips or updates it. A record's lifecycle state, such as a peer being drained, is set by separate
 * requests (state changes). A {@link RecordAdapter} builds the requests for each kind of record.
 *
 * <p>Each request id is derived from the import id and the request. An interrupted import can therefore be repeated
 * with the same id, and applies each change at most once. Call it from one thread at a time; its futures complete on
 * any thread.
 */
public final class Importer {
    /** The number of attempts to update a record that is changed concurrently. */
    private static final int UPDATE_ATTEMPTS_MAX = 5;

    /** What to do with a record that exists and differs. */
    public enum OnExisting {
        FAIL,
        SKIP,
        UPDATE
    }

    /**
     * The result of writing a record's fields, before its final state is set.
     *
     * @param deferredRequests the state changes to send, in order, once the records that depend on it exist
     */
    record WriteResult(ImportResult result, List<Message> deferredRequests) {}

    private final RecordClient recordClient;
    private final MutationOptions options;
    private final String importId;
    private final OnExisting onExisting;
    private final WriteRules rules;
    private final Consumer<Message> precondition;
    private final ImportDryRun dryRun = new ImportDryRun();

    /**
     * @param options the reason, change ticket and dry-run flag for every change
     * @param precondition throws a {@link RegistryException} for a record that must not be sent
     */
    public Importer(
            RecordClient recordClient,
            MutationOptions options,
            String importId,
            OnExisting onExisting,
            WriteRules rules,
            Consumer<Message> precondition) {
        this.recordClient = recordClient;
        this.options = options;
        this.importId = importId;
        this.onExisting = onExisting;
        this.rules = rules;
        this.precondition = precondition;
    }

    /** Imports the record. The future never fails: an error becomes the record's result. */
    CompletableFuture<WriteResult> send(RecordAdapter adapter, Message record) {
        return CompletableFuture.completedFuture(record)
                .thenAccept(precondition)
                .thenCompose(ignored -> write(adapter, record, 1))
                .exceptionally(failure -> completed(ImportResult.failed(adapter, record, detail(failure))));
    }

    private CompletableFuture<WriteResult> write(RecordAdapter adapter, Message record, int attempt) {
        // Most records of a set exist, and an attempt to create one would go through the Raft log.
        boolean createsFirst =
                !options.getDryRun() && !rules.hasSet() && !rules.keepsDeleted(adapter) && rules.mayCreate(record);
        return (createsFirst ? create(adapter, record) : readThenWrite(adapter, record))
                .exceptionallyCompose(
                        failure -> hasCode(ErrorCode.REVISION_MISMATCH, failure) && attempt < UPDATE_ATTEMPTS_MAX
                                ? write(adapter, record, attempt + 1)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Reads the record first, because most create RPCs would silently overwrite an existing one. */
    private CompletableFuture<WriteResult> readThenWrite(RecordAdapter adapter, Message record) {
        return recordClient
                .get(adapter, record)
                .handle((storedRecord, failure) -> {
                    if (failure == null) {
                        return reconcileExisting(adapter, record, storedRecord);
                    }
                    // A limited credential is not told that a record is missing. It can still try to create it,
                    // because creations are conditional.
                    boolean mayBeMissing =
                            hasCode(ErrorCode.NOT_FOUND, failure) || hasCode(ErrorCode.FORBIDDEN, failure);
                    if (!mayBeMissing) {
                        return CompletableFuture.<WriteResult>failedFuture(failure);
                    }
                    if (!rules.mayCreate(record)) {
                        return skipCreation(adapter, record);
                    }
                    return rules.keepsDeleted(adapter)
                            ? LaterChanges.requireNotDeleted(recordClient, adapter, record)
                                    .thenCompose(checked -> create(adapter, record))
                            : create(adapter, record);
                })
                .thenCompose(Function.identity());
    }

    private CompletableFuture<WriteResult> skipCreation(RecordAdapter adapter, Message record) {
        Plan plan = new Plan(record, rules.skipCreation(record), true);
        return CompletableFuture.completedFuture(
                completed(ImportResult.of(adapter, record, Outcome.SKIPPED, List.of(), plan)));
    }

    static boolean hasCode(ErrorCode code, Throwable failure) {
        return ErrorCode.ofName(detail(failure).getCode()) == code;
    }

    /** In a dry run, remembers a record that would be created, because later records may depend on it. */
    void recordDryRunResult(ImportResult result) {
        if (options.getDryRun() && result.outcome() == Outcome.CREATED) {
            dryRun.markPlanned(result.kind(), result.name());
        }
    }

    private static WriteResult completed(ImportResult result) {
        return new WriteResult(result, List.of());
    }

    private CompletableFuture<WriteResult> create(RecordAdapter adapter, Message record) {
        Message created = rules.forCreation(record);
        Message creation = adapter.createRequest(created);
        return (options.getDryRun() ? mutate(adapter, created, creation, "") : createOnly(creation))
                .handle((response, failure) -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(new WriteResult(
                                ImportResult.of(adapter, record, Outcome.CREATED),
                                adapter.stateChangesAfterCreation(record)));
                    }
                    return hasCode(ErrorCode.ALREADY_EXISTS, failure)
                            ? recordClient
                                    .get(adapter, record)
                                    .thenCompose(storedRecord -> reconcileExisting(adapter, record, storedRecord))
                            : CompletableFuture.<WriteResult>failedFuture(failure);
                })
                .thenCompose(Function.identity());
    }

    /**
     * Creates the record only if it is absent. Uses a distinct request id, as a later update may have the same body.
     */
    private CompletableFuture<Message> createOnly(Message creation) {
        MutationOptions requestOptions = optionsWithRequestId(creation);
        return recordClient.send(
                creation,
                requestOptions.toBuilder()
                        .setRequestId(requestOptions.getRequestId() + "-new")
                        .setIfNoneMatch("*")
                        .build());
    }

    /** Handles a record that the registry has already. */
    private CompletableFuture<WriteResult> reconcileExisting(
            RecordAdapter adapter, Message record, Message storedRecord) {
        // Make both comparable: strip the server-managed fields, and fill in those that the file omits.
        Message current = adapter.withoutServerFields(storedRecord);
        Plan plan = rules.plan(adapter, record, storedRecord);
        Message desired = plan.desired();
        if (desired.equals(current) || equalsWhenExported(desired, current)) {
            Outcome outcome = plan.isForeign() && !plan.kept().isEmpty() ? Outcome.SKIPPED : Outcome.UNCHANGED;
            return CompletableFuture.completedFuture(
                    completed(ImportResult.of(adapter, record, outcome, List.of(), plan)));
        }
        List<Difference> differences = Difference.between(current, desired);
        Function<Outcome, ImportResult> resultWithOutcome =
                outcome -> ImportResult.of(adapter, record, outcome, differences, plan);
        Message update = adapter.updateRequest(desired, current);
        // A null update means that only the state differs. If an interrupted import left it so, finish the job.
        return switch (update == null && isUnfinished(storedRecord) ? OnExisting.UPDATE : onExisting) {
            case FAIL ->
                CompletableFuture.completedFuture(
                        completed(ImportResult.failed(adapter, record, alreadyExistsError(differences))));
            case SKIP -> CompletableFuture.completedFuture(completed(resultWithOutcome.apply(Outcome.SKIPPED)));
            case UPDATE -> {
                List<Message> immediateRequests = new ArrayList<>();
                if (update != null) {
                    immediateRequests.add(update);
                }
                // Early state changes are those on which later records of the file may depend.
                immediateRequests.addAll(adapter.earlyStateChanges(desired, current));
                List<Message> deferredRequests = adapter.lateStateChanges(desired, current);
                CompletableFuture<?> chain = rules.keepsChanges(adapter)
                        ? LaterChanges.requireNotReverted(recordClient, adapter, record, differences)
                        : CompletableFuture.completedFuture(null);
                String etag = rules.updatesConditionally() && !options.getDryRun()
                        ? Etags.etagOf(RecordAdapter.meta(storedRecord))
                        : "";
                for (Message change : options.getDryRun()
                        ? firstChangeOnly(immediateRequests, deferredRequests)
                        : immediateRequests) {
                    // The first request changes the etag.
                    String ifMatch = etag;
                    etag = "";
                    chain = chain.thenCompose(previousResult -> mutate(adapter, desired, change, ifMatch));
                }
                yield chain.thenApply(
                        lastResult -> new WriteResult(resultWithOutcome.apply(Outcome.CHANGED), deferredRequests));
            }
        };
    }

    /** Compares the records as an export would write them, without unknown fields and invalid legacy values. */
    private static boolean equalsWhenExported(Message desired, Message current) {
        return Json.singleLine(desired).equals(Json.singleLine(StorableConfig.convertIfNeeded(current, note -> {})));
    }

    /** Returns true if this import created the record (it has the same change ticket) and it has not changed since. */
    private boolean isUnfinished(Message storedRecord) {
        RecordMeta meta = RecordAdapter.meta(storedRecord);
        return meta.getVersion() == 1 && meta.getChangeTicket().equals(options.getChangeTicket());
    }

    /** Returns only the first change. A dry run cannot try the others, because they depend on it. */
    private static List<Message> firstChangeOnly(List<Message> immediateRequests, List<Message> deferredRequests) {
        return immediateRequests.isEmpty()
                ? deferredRequests.subList(0, Math.min(1, deferredRequests.size()))
                : immediateRequests.subList(0, 1);
    }

    private static ErrorDetail alreadyExistsError(List<Difference> differences) {
        String fields = differences.stream().map(Difference::field).collect(Collectors.joining(", "));
        return RegistryException.detail(
                        ErrorCode.ALREADY_EXISTS,
                        "the record already exists, and differs in " + fields,
                        "Use --upsert to update it from the file, or --skip-existing to keep it.")
                .build();
    }

    /** Sends the deferred requests of a {@link WriteResult} in order. An error becomes the record's result. */
    CompletableFuture<WriteResult> applyStateChanges(RecordAdapter adapter, Message record, List<Message> steps) {
        CompletableFuture<?> chain = CompletableFuture.completedFuture(null);
        for (Message step : options.getDryRun() ? List.<Message>of() : steps) {
            chain = chain.thenCompose(previousResult -> recordClient.send(step, optionsWithRequestId(step)));
        }
        return chain.thenApply(lastResult -> completed(ImportResult.of(adapter, record, Outcome.CHANGED)))
                .exceptionally(failure -> completed(ImportResult.failed(adapter, record, detail(failure))));
    }

    /** @param ifMatch the etag that the record must have, or "" */
    private CompletableFuture<Message> mutate(RecordAdapter adapter, Message record, Message request, String ifMatch) {
        Message effectiveRequest = options.getDryRun() ? dryRun.rewrite(adapter, record, request) : request;
        MutationOptions.Builder requestOptions = optionsWithRequestId(effectiveRequest).toBuilder();
        if (!ifMatch.isEmpty()) {
            // The registry rejects a request id that is reused with another precondition.
            requestOptions.setIfMatch(ifMatch).setRequestId(requestOptions.getRequestId() + ifMatch.replace('"', '.'));
        }
        return recordClient.send(effectiveRequest, requestOptions.build());
    }

    static ErrorDetail detail(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof RegistryException registryError
                ? registryError.detail()
                : RegistryException.detail(ErrorCode.INTERNAL, String.valueOf(cause), "")
                        .build();
    }

    private MutationOptions optionsWithRequestId(Message request) {
        MessageDigest digest = Sha256.newDigest();
        for (String part : List.of(importId, request.getDescriptorForType().getFullName())) {
            digest.update(part.getBytes(StandardCharsets.UTF_8));
            digest.update((byte) 0);
        }
        digest.update(DeterministicBytes.of(request));
        String hash = HexFormat.of().formatHex(digest.digest(), 0, 16);
        return options.toBuilder()
                .setRequestId(LaterChanges.REQUEST_ID_PREFIX + hash)
                .build();
    }
}
