package io.meshkit.domain.query;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.validation.Check;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * The handler of one read-only RPC. It runs the RPC's query function on a view of the store. For a later page of a
 * list, it first rolls the view back to the revision in the page cursor, so that all pages are consistent.
 *
 * @param request the RPC's empty request message, which identifies it
 * @param readsJournal true if the query reads only the immutable change history, which needs no rollback
 * @param <Q> the RPC's request message
 */
public record QueryHandler<Q extends Message>(Q request, CollectingQuery<Q> query, boolean readsJournal) {
    public QueryHandler(Q request, Query<Q> query) {
        this(request, (view, message, check, _) -> query.of(view, message, check), false);
    }

    /** Creates the handler of an RPC that lists entries of the journal, the immutable change history. */
    public static <Q extends Message> QueryHandler<Q> ofJournal(Q request, CollectingQuery<Q> query) {
        return new QueryHandler<>(request, query, true);
    }

    /** Creates the handler of an RPC whose memory grows with the number of records. */
    public static <Q extends Message> QueryHandler<Q> collecting(Q request, CollectingQuery<Q> query) {
        return new QueryHandler<>(request, query, false);
    }

    /** A {@link Query} that reports the memory that it holds. */
    public interface CollectingQuery<Q extends Message> {
        QueryResult of(StoreView view, Q request, Check check, ReadMemory memory);
    }

    /** Computes the RPC's result from a view of the store. */
    public interface Query<Q extends Message> {
        /** Runs the query. If it records validation errors in {@code check}, its result is ignored. */
        QueryResult of(StoreView view, Q request, Check check);
    }

    /**
     * Executes the request, or rejects it if it is malformed.
     *
     * @param limit returns a {@link LimitedView} of a view, or the view itself if the result is not limited
     */
    public QueryResult run(
            KindCatalog kinds, StoreView view, Message message, ReadMemory memory, UnaryOperator<StoreView> limit) {
        StoreView newestView = limit.apply(view);
        @SuppressWarnings("unchecked")
        Q typedRequest = (Q) message;
        // The revision in the page cursor. It is empty for a first page and for requests without pages.
        OptionalLong revision = Pagination.revision(newestView, typedRequest);
        if (revision.isEmpty()) {
            return execute(newestView, typedRequest, memory);
        }
        // The history that a limited caller sees also depends on the records.
        HistoricalView.Result result = readsJournal && !(newestView instanceof LimitedView)
                ? HistoricalView.journalAt(view, revision.getAsLong())
                : HistoricalView.at(kinds, view, revision.getAsLong());
        // Gone: the revision is too old, or a restore is running. Ahead: this node has not applied it yet.
        return switch (result) {
            case HistoricalView.Result.View(StoreView pastView) -> execute(limit.apply(pastView), typedRequest, memory);
            case HistoricalView.Result.Gone(ErrorDetail error) -> new QueryResult.Refused(error);
            case HistoricalView.Result.Ahead(long requiredRevision) -> new QueryResult.AheadOfStore(requiredRevision);
        };
    }

    private QueryResult execute(StoreView view, Q request, ReadMemory memory) {
        Check check = new Check();
        QueryResult result = query.of(view, request, check, memory);
        if (!check.isClean()) {
            return new QueryResult.Refused(check.error().orElseThrow());
        }
        // Records in a successful result the revision at which it was read.
        return result instanceof QueryResult.Answered answered
                ? answered.asOf(StateRows.read(view).getRevision())
                : result;
    }
}
