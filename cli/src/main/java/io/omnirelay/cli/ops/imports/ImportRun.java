package io.omnirelay.cli.ops.imports;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.Peer;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.adapters.Reference;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.ops.imports.ImportResult.Outcome;
import io.omnirelay.cli.ops.imports.Importer.WriteResult;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives an import of records into the registry: it passes the records of a file to the {@link Importer} kind by kind,
 * with several in flight at once, and reports the results in file order. State changes such as draining a peer are
 * deferred until the records that depend on it exist.
 *
 * <p>It skips records whose dependencies failed, and stops when the registry is unavailable. Not thread-safe, except
 * for {@link #stop}.
 */
public final class ImportRun {
    /** Errors that stop the import, because the call was already retried for its whole timeout. */
    private static final Set<ErrorCode> UNAVAILABLE_CODES = EnumSet.of(
            ErrorCode.NO_LEADER, ErrorCode.NO_QUORUM, ErrorCode.LEADERSHIP_LOST, ErrorCode.DEADLINE_EXCEEDED);

    /** Fewer records are in flight if they are large, so that none times out while it waits for the others. */
    private static final int IN_FLIGHT_BYTES = 2 << 20;

    private final Importer importer;
    private final int concurrency;
    private final ImportSummary summary;
    private final Consumer<ImportResult> onResult;
    private final Deque<PendingWrite> inFlight = new ArrayDeque<>();

    /** Records that exist, but are not in their final state yet. */
    private final Deque<DeferredStateChange> deferredChanges = new ArrayDeque<>();

    private final Set<Reference> failedRecords = new HashSet<>();
    private final Set<String> peerRoles = new TreeSet<>();
    private final Set<String> automaticClusters = new TreeSet<>();
    private final CompletableFuture<WriteResult> stopSignal = new CompletableFuture<>();
    private @Nullable RecordAdapter currentKind;
    private boolean unavailable;

    /**
     * A request in flight.
     *
     * @param earlierOutcome for a deferred state change, the outcome that was already reported for the record;
     *     otherwise null. Such a change is reported only if it fails.
     */
    private record PendingWrite(
            RecordAdapter kind,
            Message record,
            CompletableFuture<WriteResult> future,
            @Nullable Outcome earlierOutcome) {}

    private record DeferredStateChange(
            RecordAdapter kind, Message record, List<Message> requests, Outcome earlierOutcome) {}

    /**
     * @param concurrency records in flight at once, ≥ 1
     * @param onResult    receives each record's result, in the file's order, on the thread that runs the import
     */
    public ImportRun(Importer importer, int concurrency, ImportSummary summary, Consumer<ImportResult> onResult) {
        this.summary = summary;
        this.importer = importer;
        this.concurrency = concurrency;
        this.onResult = onResult;
    }

    public void run(Records file) {
        file.forEach(this::submit);
        awaitInFlightBelow(1);
        applyDeferred();
    }

    /** Stops the run; results that are already known are still reported. May be called from any thread. */
    public void stop() {
        stopSignal.completeExceptionally(new InterruptedException("stopped"));
    }

    /**
     * Returns true if the run was stopped or the registry became unavailable. Running the import again with the same
     * import id continues it.
     */
    public boolean endedEarly() {
        return unavailable || stopSignal.isDone();
    }

    /** Reports the result of a change that is not one of the file's records, such as a removal. */
    void report(ImportResult result) {
        unavailable |= result.failure() != null
                && UNAVAILABLE_CODES.contains(ErrorCode.ofName(result.failure().getCode()));
        summary.add(result, null);
        onResult.accept(result);
    }

    /** Returns the roles of the peers that were submitted. */
    public List<String> roles() {
        return List.copyOf(peerRoles);
    }

    /** Returns the ids of the submitted clusters whose failover mode is automatic. */
    public Set<String> automaticClusters() {
        return Set.copyOf(automaticClusters);
    }

    /** Sends a record as soon as the concurrency limit allows. Returns false if the import must stop. */
    private boolean submit(RecordAdapter kind, Message record) {
        if (kind != currentKind) {
            awaitInFlightBelow(1);
            if (kind == RecordAdapters.POLICY) {
                // Apply state changes first: new policies could require approvals for them, which an import cannot
                // provide.
                applyDeferred();
            }
            currentKind = kind;
        }
        awaitInFlightBelow(inFlightLimit(record, concurrency));
        if (endedEarly()) {
            return false;
        }
        if (record instanceof Peer peer && !peer.getRole().isEmpty()) {
            peerRoles.add(peer.getRole());
        }
        if (record instanceof Cluster cluster
                && cluster.getFailoverPolicy().getMode() == FailoverMode.FAILOVER_MODE_AUTOMATIC) {
            automaticClusters.add(cluster.getId());
        }
        inFlight.add(new PendingWrite(kind, record, send(kind, record), null));
        return true;
    }

    /** Returns how many records may be in flight, including this one. */
    static int inFlightLimit(Message record, int concurrency) {
        // Clusters may depend on one another. The file lists them in dependency order.
        return record instanceof Cluster
                ? 1
                : Math.clamp(IN_FLIGHT_BYTES / (record.getSerializedSize() + 1), 1, concurrency);
    }

    private CompletableFuture<WriteResult> send(RecordAdapter kind, Message record) {
        if (kind.references(record).stream().anyMatch(failedRecords::contains)) {
            failedRecords.add(new Reference(kind.kind(), RecordKinds.nameOf(record)));
            return CompletableFuture.completedFuture(resultOf(kind, record, Outcome.NOT_TRIED));
        }
        return importer.send(kind, record);
    }

    private static WriteResult resultOf(RecordAdapter kind, Message record, Outcome outcome) {
        return new WriteResult(ImportResult.of(kind, record, outcome), List.of());
    }

    /** Awaits and reports the oldest requests until fewer than the limit are in flight. A limit of 1 awaits all. */
    private void awaitInFlightBelow(int inFlightLimit) {
        while (inFlight.size() >= inFlightLimit) {
            PendingWrite oldestWrite = inFlight.removeFirst();
            WriteResult writeResult = await(oldestWrite);
            ImportResult result = writeResult.result();
            if (!writeResult.deferredRequests().isEmpty()) {
                deferredChanges.add(new DeferredStateChange(
                        oldestWrite.kind(), oldestWrite.record(), writeResult.deferredRequests(), result.outcome()));
            }
            if (result.failure() != null) {
                ErrorCode code = ErrorCode.ofName(result.failure().getCode());
                unavailable |= UNAVAILABLE_CODES.contains(code);
                if (code != ErrorCode.ALREADY_EXISTS) {
                    failedRecords.add(new Reference(result.kind().kind(), result.name()));
                }
            }
            if (oldestWrite.earlierOutcome() == null || result.outcome() == Outcome.FAILED) {
                importer.recordDryRunResult(result);
                summary.add(result, oldestWrite.earlierOutcome());
                onResult.accept(result);
            }
        }
    }

    private WriteResult await(PendingWrite pendingWrite) {
        try {
            return CompletableFuture.anyOf(pendingWrite.future(), stopSignal)
                    .thenApply(WriteResult.class::cast)
                    .join();
        } catch (CompletionException e) {
            return pendingWrite.future().isDone()
                    ? pendingWrite.future().join()
                    : resultOf(pendingWrite.kind(), pendingWrite.record(), Outcome.UNANSWERED);
        }
    }

    /** Brings records into their final state, for example drained, now that everything that belongs to them exists. */
    private void applyDeferred() {
        while (!deferredChanges.isEmpty() && !endedEarly()) {
            DeferredStateChange next = deferredChanges.removeFirst();
            awaitInFlightBelow(concurrency);
            inFlight.add(new PendingWrite(
                    next.kind(),
                    next.record(),
                    importer.applyStateChanges(next.kind(), next.record(), next.requests()),
                    next.earlierOutcome()));
        }
        awaitInFlightBelow(1);
    }
}
