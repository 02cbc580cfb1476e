package io.meshkit.server.api.watch;

import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.summaries.RecordSummaries;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.StateSummary;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchState;
import io.meshkit.v1.WatchSummaries;
import io.omnirelay.transport.EncodedMessage;
import io.omnirelay.transport.json.ProtoJson;
import java.util.List;

/**
 * One page of a watch's initial state, the matching records that it sends before any change. It is encoded without its
 * revision, so that many watchers can share it. Immutable.
 */
final class InitialStatePage {
    private static final String NO_RESUME_TOKEN = "";
    private static final String EVENT_NAME = "state";

    private final byte[] encoded;
    private final byte[] encodedSummaries;
    private final int recordCount;
    private final byte[] lastKey;
    private final boolean hasNextPage;

    InitialStatePage(InitialState.Piece piece) {
        this.encoded = WatchResponse.newBuilder()
                .setState(WatchState.newBuilder().addAllRecords(piece.records()))
                .build()
                .toByteArray();
        this.encodedSummaries = encodeSummaries(piece.records());
        this.recordCount = piece.records().size();
        this.lastKey = piece.lastKey();
        this.hasNextPage = piece.hasMore();
    }

    int recordCount() {
        return recordCount;
    }

    /** Returns the key after which the next page begins. */
    byte[] lastKey() {
        return lastKey;
    }

    boolean hasNextPage() {
        return hasNextPage;
    }

    int bytes() {
        return encoded.length + encodedSummaries.length;
    }

    /** Returns the page as a message for a watcher whose initial state has this revision. */
    EncodedMessage message(long revision, boolean withSummaries) {
        byte[] head = WatchResponse.newBuilder().setRevision(revision).build().toByteArray();
        // Concatenated protobuf messages parse as one merged message.
        List<byte[]> parts = withSummaries ? List.of(head, encoded, encodedSummaries) : List.of(head, encoded);
        return new EncodedMessage(parts, () -> List.of(json(parts)), NO_RESUME_TOKEN, EVENT_NAME);
    }

    private static byte[] json(List<byte[]> parts) {
        WatchResponse.Builder response = WatchResponse.newBuilder();
        parts.forEach(part -> response.mergeFrom(Bytes.parse(WatchResponse.parser(), part)));
        return ProtoJson.print(response.build());
    }

    /** Encodes a message with only the summaries of the records, which is empty if none has one. */
    private static byte[] encodeSummaries(List<RegistryRecord> records) {
        WatchSummaries.Builder summaries = WatchSummaries.newBuilder();
        boolean hasAny = false;
        for (RegistryRecord record : records) {
            StateSummary summary = RecordSummaries.of(record);
            hasAny |= summary != null;
            summaries.addRecords(summary == null ? StateSummary.getDefaultInstance() : summary);
        }
        return hasAny
                ? WatchResponse.newBuilder()
                        .setState(WatchState.newBuilder().setSummaries(summaries))
                        .build()
                        .toByteArray()
                : Bytes.NONE;
    }
}
