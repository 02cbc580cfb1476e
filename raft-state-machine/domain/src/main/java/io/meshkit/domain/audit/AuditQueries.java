package io.meshkit.domain.audit;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.query.EncodedRows;
import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.Pagination;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.JournalFilter;
import io.meshkit.domain.rows.JournalSummaries;
import io.meshkit.domain.rows.JournalSummaries.Field;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.visibility.RevisionScan;
import io.meshkit.domain.visibility.VisibleJournal;
import io.meshkit.domain.visibility.VisibleRecords;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditOutcome;
import io.meshkit.v1.CountAuditRequest;
import io.meshkit.v1.CountAuditResponse;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetAuditEntryRequest;
import io.meshkit.v1.GetAuditEntryResponse;
import io.meshkit.v1.ListAuditHeadsRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RevisionRange;
import io.meshkit.v1.StateRow;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Serves the RPCs that get, list and count audit entries. They read the journal, the stored history that records for
 * each revision who changed which records, until compaction removes it. ListAuditHeads returns the same entries without
 * the records' content.
 */
public final class AuditQueries {
    private static final List<String> KINDS = RecordKinds.names();
    private static final int SHORT_RANGE_REVISIONS = 100;

    private AuditQueries() {}

    /** Returns the handlers. A ListAuditHeads request is wire-compatible with ListAudit, and is parsed as one. */
    public static List<QueryHandler<?>> all() {
        return List.of(
                new QueryHandler<>(GetAuditEntryRequest.getDefaultInstance(), AuditQueries::get),
                QueryHandler.ofJournal(
                        ListAuditRequest.getDefaultInstance(),
                        (view, request, check, memory) ->
                                list(view, request, request, UnaryOperator.identity(), check, memory)),
                QueryHandler.ofJournal(
                        ListAuditHeadsRequest.getDefaultInstance(),
                        (view, request, check, memory) -> list(
                                view,
                                Bytes.parse(ListAuditRequest.parser(), Bytes.of(request)),
                                request,
                                AuditQueries::withoutRecords,
                                check,
                                memory)),
                new QueryHandler<>(CountAuditRequest.getDefaultInstance(), AuditQueries::count));
    }

    private static QueryResult get(StoreView view, GetAuditEntryRequest request, Check check) {
        long revision = request.getRevision();
        check.that(revision > 0, () -> Errors.notPositive("revision", revision));
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        StateRow state = StateRows.read(view);
        if (revision < oldestRetainedRevision(state)) {
            return new QueryResult.Refused(entryCompacted(revision, oldestRetainedRevision(state), state));
        }
        AuditEntry entry = view instanceof VisibleRecords records
                ? new VisibleJournal(records, "", "").entry(revision)
                : Journal.get(view, revision);
        return entry == null
                ? new QueryResult.Refused(Errors.notFound("audit entry", Long.toString(revision)))
                : new QueryResult.Answered(
                        GetAuditEntryResponse.getDefaultInstance(),
                        encodeEntries(GetAuditEntryResponse.getDescriptor(), "entry", List.of(entry)));
    }

    private static EncodedRows encodeEntries(Descriptor response, String field, List<AuditEntry> entries) {
        return new EncodedRows(
                response.findFieldByName(field),
                entries.stream()
                        .map(entry -> new EncodedRows.Row(RowKeys.journal(entry.getRevision()), Bytes.of(entry)))
                        .toList());
    }

    /** Estimates how much of a page's size limit the entry uses, including the cost of parsing its JSON values. */
    private static int pageBytes(AuditEntry entry) {
        return Math.toIntExact(
                entry.getSerializedSize() + EncodedDocuments.countValues(entry) * EncodedDocuments.VALUE_BYTES);
    }

    /** Returns the entry without the content of the records. */
    private static AuditEntry withoutRecords(AuditEntry entry) {
        AuditEntry.Builder head = entry.toBuilder();
        head.getChangesBuilderList().forEach(change -> change.clearBefore().clearAfter());
        return head.build();
    }

    /**
     * Returns one page of the matching audit entries.
     *
     * @param originalRequest the request as received, to which the page cursors are bound
     * @param toResponseEntry converts an entry to its form in the response
     */
    private static QueryResult list(
            StoreView view,
            ListAuditRequest request,
            Message originalRequest,
            UnaryOperator<AuditEntry> toResponseEntry,
            Check check,
            ReadMemory memory) {
        checkRequest(request, check);
        String search = Filters.parseSearch(request.getSearch(), check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        byte[] indexPrefix = view instanceof VisibleRecords ? Bytes.NONE : indexPrefix(request);
        Range range = rangeToScan(request, indexPrefix, AuditTimes.toRevisions(view, request));
        Pagination pages = Pagination.of(view, originalRequest, request.getPage(), range, check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        JournalFilter blocks = blocksToRead(view, request);
        Function<Range, Cursor> scanner = part -> part.scan(blocks);
        if (view instanceof VisibleRecords records) {
            VisibleJournal journal = new VisibleJournal(records, request.getKind(), request.getName());
            long[] revisions = pages.revisions(view, memory, journal::revisions);
            scanner = part -> journal.entries(revisions, part, blocks);
        } else if (!search.isEmpty() && indexPrefix.length == 0 && isLong(view, range)) {
            long[] revisions =
                    pages.revisions(view, memory, () -> NameSearch.revisions(view, request.getKind(), search, memory));
            scanner = part -> RevisionScan.of(
                    revisions, part, blocks, revision -> view.get(Tables.JOURNAL, RowKeys.journal(revision)));
        }
        Pagination.Page<AuditEntry> page = pages.readJournal(
                view,
                scanner,
                entry -> matches(request, search, entry) ? toResponseEntry.apply(entry) : null,
                AuditQueries::pageBytes);
        return new QueryResult.Answered(
                ListAuditResponse.newBuilder().setNextCursor(page.nextCursor()).build(),
                encodeEntries(ListAuditResponse.getDescriptor(), "entries", page.items()));
    }

    /** A client that polls for the newest entries must not have the whole index searched each time. */
    private static boolean isLong(StoreView view, Range range) {
        return StateRows.read(view).getRevision() - RowKeys.revisionOf(range.from()) > SHORT_RANGE_REVISIONS;
    }

    private static JournalFilter blocksToRead(StoreView view, ListAuditRequest request) {
        JournalFilter filter = new JournalFilter(view instanceof VisibleRecords records ? records.unlimited() : view)
                .require(Field.ACTOR, request.getActor())
                .require(Field.RPC, request.getVerb())
                .require(Field.TICKET, request.getChangeTicket())
                .require(Field.KIND, request.getKind());
        return request.getOutcome() == AuditOutcome.AUDIT_OUTCOME_UNSPECIFIED
                ? filter
                : filter.require(
                        JournalSummaries.outcomeTerm(request.getOutcome() == AuditOutcome.AUDIT_OUTCOME_DENIED));
    }

    private static QueryResult count(StoreView view, CountAuditRequest request, Check check) {
        if (view instanceof VisibleRecords records) {
            return countVisible(new VisibleJournal(records, "", ""));
        }
        // The history can have gaps, for example after a restore. The count is that of the newest contiguous range.
        List<RevisionRange> ranges = KeptRevisions.of(StateRows.read(view)).ranges();
        CountAuditResponse.Builder response = CountAuditResponse.newBuilder();
        if (!ranges.isEmpty()) {
            response.setEntries(KeptRevisions.size(ranges.getLast()))
                    .setOldestRevision(ranges.getLast().getFirst())
                    .addAllEarlier(ranges.subList(0, ranges.size() - 1));
        }
        return new QueryResult.Answered(response.build());
    }

    private static QueryResult countVisible(VisibleJournal journal) {
        CountAuditResponse.Builder response = CountAuditResponse.newBuilder();
        Range all = new Range(Tables.JOURNAL, Bytes.NONE, null, true);
        try (Cursor cursor = journal.entries(journal.revisions(), all, new JournalFilter(journal.records()))) {
            while (cursor.next()) {
                response.setEntries(response.getEntries() + 1).setOldestRevision(RowKeys.revisionOf(cursor.key()));
            }
        }
        return new QueryResult.Answered(response.build());
    }

    private static void checkRequest(ListAuditRequest request, Check check) {
        long from = request.getFromRevision();
        long to = request.getToRevision();
        AuditTimes.check(request, check);
        check.that(
                        request.getKind().isEmpty() || KINDS.contains(request.getKind()),
                        () -> Errors.unknownValue("kind", "kind", request.getKind(), KINDS))
                .that(
                        (request.getName().isEmpty() && request.getSearch().isEmpty())
                                || !request.getKind().isEmpty(),
                        () -> Errors.invalid(
                                "name", "filtering by name requires a record kind", "Specify the kind too."))
                .that(from >= 0, () -> Errors.negative("fromRevision", from))
                .that(to >= 0, () -> Errors.negative("toRevision", to))
                .that(to == 0 || from <= to, () -> Errors.reversedRevisions("toRevision", from, to))
                .knownOrUnset("outcome", request.getOutcome())
                .text("name", request.getName(), 2 * DomainLimits.ID_MAX + 1)
                .text("requestId", request.getRequestId(), DomainLimits.REQUEST_ID_MAX);
    }

    /** Returns the prefix of an index if the request names a request id or a record, and otherwise nothing. */
    private static byte[] indexPrefix(ListAuditRequest request) {
        if (!request.getRequestId().isEmpty()) {
            return RowKeys.auditByRequestPrefix(request.getRequestId());
        }
        return request.getName().isEmpty()
                ? Bytes.NONE
                : RowKeys.auditByRecordPrefix(request.getKind(), request.getName());
    }

    /** The journal is keyed by revision alone, and the indexes by a prefix followed by the revision. */
    private static Range rangeToScan(ListAuditRequest request, byte[] prefix, AuditTimes.Revisions timeRange) {
        long from = Math.max(request.getFromRevision(), timeRange.from());
        long to = request.getToRevision() == 0 ? Long.MAX_VALUE : request.getToRevision() + 1;
        to = Math.max(from, Math.min(to, timeRange.to()));
        return new Range(
                prefix.length == 0 ? Tables.JOURNAL : Tables.INDEX,
                RowKeys.withRevision(prefix, from),
                RowKeys.withRevision(prefix, to),
                request.getDescending());
    }

    private static boolean matches(ListAuditRequest request, String search, AuditEntry entry) {
        return hasOutcome(request.getOutcome(), entry)
                && (matchesActorAndRpc(request, entry.getActor(), entry.getActorName(), entry.getVerb())
                        || hasMatchingDenial(request, entry))
                && Filters.equal(request.getRequestId(), entry.getRequestId())
                && Filters.equal(request.getChangeTicket(), entry.getChangeTicket())
                && (request.getKind().isEmpty() || changesRequestedRecord(request, search, entry));
    }

    private static boolean hasOutcome(AuditOutcome outcome, AuditEntry entry) {
        return switch (outcome) {
            case AUDIT_OUTCOME_APPLIED -> entry.getDeniedCount() == 0;
            case AUDIT_OUTCOME_DENIED -> entry.getDeniedCount() > 0;
            case AUDIT_OUTCOME_UNSPECIFIED, UNRECOGNIZED -> true;
        };
    }

    private static boolean matchesActorAndRpc(ListAuditRequest request, String actor, String displayName, String verb) {
        return Filters.equal(request.getActor(), actor)
                && Filters.equal(request.getVerb(), verb)
                && (request.getActorName().isEmpty() || isKnownAs(request.getActorName(), actor, displayName));
    }

    private static boolean isKnownAs(String name, String principal, String displayName) {
        int start = principal.length() - name.length();
        return name.equalsIgnoreCase(displayName)
                || (principal.regionMatches(true, start, name, 0, name.length())
                        && (start == 0 || "/:".indexOf(principal.charAt(start - 1)) >= 0));
    }

    /**
     * Returns true if the entry records a denied call with the requested actor and RPC (which the API calls "verb").
     */
    private static boolean hasMatchingDenial(ListAuditRequest request, AuditEntry entry) {
        for (DeniedAttempt attempt : entry.getDeniedList()) {
            if (matchesActorAndRpc(request, attempt.getActor(), "", attempt.getVerb())) {
                return true;
            }
        }
        return false;
    }

    private static boolean changesRequestedRecord(ListAuditRequest request, String search, AuditEntry entry) {
        for (RecordChange change : entry.getChangesList()) {
            if (change.getKind().equals(request.getKind())
                    && Filters.equal(request.getName(), change.getName())
                    && Filters.containsIgnoringCase(search, change.getName())) {
                return true;
            }
        }
        return false;
    }

    private static long oldestRetainedRevision(StateRow state) {
        return StateRows.oldestRetainedRevision(state);
    }

    private static ErrorDetail entryCompacted(long revision, long oldestRevision, StateRow state) {
        return RegistryException.detail(
                        ErrorCode.COMPACTED,
                        "audit entry " + revision + " has been compacted",
                        "The oldest available entry is " + oldestRevision + ". Request that or a later one.")
                .setCurrentRevision(state.getRevision())
                .setLowWatermarkRevision(oldestRevision)
                .build();
    }
}
