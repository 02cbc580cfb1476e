package io.meshkit.domain.query;

import com.google.protobuf.Message;
import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/**
 * The result of executing a read-only RPC against the local store: a response, an error, or a revision that this node
 * must reach before it can respond.
 */
public sealed interface QueryResult {
    /**
     * A successful result.
     *
     * @param partialResponse the response without the records in {@code rows}; the serving node fills in its {@code read_info}
     * @param rows the response's encoded records; null if the partial response contains them or there are none
     * @param revision the revision that the response reflects; for later pages of a list, that of the first page
     */
    record Answered(Message partialResponse, @Nullable EncodedRows rows, long revision) implements QueryResult {
        /** Creates a result without a revision; the handler's caller adds it. */
        public Answered(Message response) {
            this(response, null, 0);
        }

        /** Creates a result whose records stay in their stored encoding. */
        public Answered(Message partialResponse, EncodedRows rows) {
            this(partialResponse, rows, 0);
        }

        /** Returns the complete response. */
        public Message response() {
            return rows == null ? partialResponse : rows.withAllFields(partialResponse);
        }

        /** Returns the same response with that revision. */
        public Answered asOf(long newRevision) {
            return new Answered(partialResponse, rows, newRevision);
        }
    }

    /** The request asks for a revision that the local store has not reached yet; the caller must wait for it. */
    record AheadOfStore(long revision) implements QueryResult {}

    /** The request is malformed or names something that does not exist. */
    record Refused(ErrorDetail error) implements QueryResult {}
}
