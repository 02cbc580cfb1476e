package io.meshkit.domain;

import io.meshkit.domain.access.CredentialHashes;
import io.meshkit.domain.bootstrap.LostRenewals;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RecordDigest;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.ListCredentialHashesRequest;
import io.meshkit.v1.ListCredentialHashesResponse;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/**
 * Serves two RPCs that return hashes. GetStateHash returns digests of all records, with which two nodes, or a node and
 * a backup, can be compared. ListCredentialHashes returns the hashes of token secrets, which a backup needs but no
 * record contains.
 */
public final class StateQueries {
    private static final int HASHES_PER_PAGE = 5_000;

    private StateQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                new QueryHandler<>(GetStateHashRequest.getDefaultInstance(), StateQueries::getStateHash),
                new QueryHandler<>(
                        ListCredentialHashesRequest.getDefaultInstance(), StateQueries::listCredentialHashes));
    }

    /**
     * Computes two digests of all records: a content hash over the keys and rows in order, and a {@link RecordDigest},
     * which a client can compute from the records in any order.
     */
    private static QueryResult getStateHash(StoreView view, GetStateHashRequest request, Check check) {
        MessageDigest digest = Bytes.sha256();
        RecordDigest recordDigest = new RecordDigest();
        long recordCount = 0;
        try (Cursor cursor = view.scan(Tables.RECORDS, Keys.EMPTY, null)) {
            while (cursor.next()) {
                updateWithLength(digest, cursor.key());
                byte[] row = cursor.value();
                updateWithLength(digest, row);
                recordDigest.add(row);
                recordCount++;
            }
        }
        return new QueryResult.Answered(GetStateHashResponse.newBuilder()
                .setChainHash(HexFormat.of().formatHex(StateMeta.chainHash(view)))
                .setContentHash(HexFormat.of().formatHex(digest.digest()))
                .setRecords(recordCount)
                .setRecordDigest(recordDigest.value())
                .setCounters(StateRows.issuedCounters(view))
                .build());
    }

    private static QueryResult listCredentialHashes(StoreView view, ListCredentialHashesRequest request, Check check) {
        ListCredentialHashesResponse.Builder page = ListCredentialHashesResponse.newBuilder()
                .addAllHashes(CredentialHashes.list(view, request.getAfterKey(), HASHES_PER_PAGE));
        if (request.getAfterKey().isEmpty()) {
            // The first page also has the HMAC key with which a recovered quorum recognizes renewed certificates.
            page.setRenewalKey(LostRenewals.hmacKey(view));
        }
        if (page.getHashesCount() == HASHES_PER_PAGE) {
            page.setNextKey(CredentialHashes.key(page.getHashesList().getLast()));
        }
        return new QueryResult.Answered(page.build());
    }

    /** Adds the length first, so that different lists of rows never produce the same bytes. */
    private static void updateWithLength(MessageDigest digest, byte[] bytes) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        digest.update(bytes);
    }
}
