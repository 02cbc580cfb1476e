package io.meshkit.jepsen.sim;

import io.meshkit.domain.LogPosition;
import io.meshkit.storage.WriteBatch;
import java.util.List;

/**
 * A message between the nodes of the cluster simulation. {@code AppendRequest} and {@code AppendResponse} are Raft's
 * AppendEntries. {@code InstallSnapshot}, {@code FetchSnapshot} and {@code SnapshotData} transfer a snapshot.
 * {@code TermRequest} and {@code TermResponse} confirm the leadership for linearizable reads.
 */
sealed interface SimMessage {
    int from();

    int to();

    /** The sender's term. */
    long term();

    record AppendRequest(
            int from,
            int to,
            long term,
            long previousIndex,
            long previousTerm,
            List<SimEntry> entries,
            long commitIndex)
            implements SimMessage {}

    /**
     * @param matches whether the previous entry matched
     * @param index the last matching and synced index if it did, and otherwise the index to try next
     */
    record AppendResponse(int from, int to, long term, boolean matches, long index) implements SimMessage {}

    /** Tells a follower to fetch a snapshot, because the leader has purged the entries that it needs. */
    record InstallSnapshot(int from, int to, long term, long index) implements SimMessage {}

    /** Requests a snapshot of the receiver's store. */
    record FetchSnapshot(int from, int to, long term) implements SimMessage {}

    record SnapshotData(int from, int to, long term, LogPosition position, WriteBatch content) implements SimMessage {}

    /** Requests the receiver's term. The response repeats the call id. */
    record TermRequest(int from, int to, long term, long callId) implements SimMessage {}

    record TermResponse(int from, int to, long term, long callId) implements SimMessage {}

    /** A follower's request for a read index. Its term counts as a confirmation of the leader. */
    record ReadIndexRequest(int from, int to, long term, long callId) implements SimMessage {}

    record ReadIndexResponse(int from, int to, long term, long callId, long index) implements SimMessage {}
}
