package io.meshkit.server.quorum.members;

import com.google.protobuf.ByteString;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.raft.Replica;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.AuditEntry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A revision with the hash of its journal entry. The journal is a hash chain of all changes, so two members with the
 * same hash at a revision have the same history up to it.
 */
record HistoryPoint(long revision, ByteString hash) {
    static final long NEWEST = 0;

    /**
     * Reads the hash at the revision, or at the newest one if {@code revision} is {@link #NEWEST} or beyond it.
     * Returns empty if there is no such entry or it was compacted.
     */
    static Optional<HistoryPoint> at(Replica replica, long revision) {
        try (StoreSnapshot view = replica.snapshot()) {
            long latestRevision = StateMeta.revision(view);
            long targetRevision = revision == NEWEST ? latestRevision : Math.min(revision, latestRevision);
            @Nullable AuditEntry entry = Journal.get(view, targetRevision);
            return entry == null ? Optional.empty() : Optional.of(new HistoryPoint(targetRevision, entry.getHash()));
        }
    }
}
