package io.meshkit.server.watch;

import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchState;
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
    private final int recordCount;
    private final byte[] lastKey;
    private final boolean hasNextPage;

    InitialStatePage(InitialState.Piece piece) {
        this.encoded = WatchResponse.newBuilder()
                .setState(WatchState.newBuilder().addAllRecords(piece.records()))
                .build()
                .toByteArray();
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
        return encoded.length;
    }

    /** Returns the page as a message for a watcher whose initial state has this revision. */
    EncodedMessage message(long revision) {
        WatchResponse head = WatchResponse.newBuilder().setRevision(revision).build();
        // Concatenated protobuf messages parse as one merged message.
        return new EncodedMessage(
                List.of(head.toByteArray(), encoded), () -> List.of(json(revision)), NO_RESUME_TOKEN, EVENT_NAME);
    }

    private byte[] json(long revision) {
        return ProtoJson.print(Bytes.parse(WatchResponse.parser(), encoded).toBuilder()
                .setRevision(revision)
                .build());
    }
}
