package io.meshkit.server.api.compat;

import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardDiff;
import io.meshkit.v1.ShardHistory;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Translates one shard watch into the stream of the legacy OmniRelay control API, which has one diff per changed shard.
 *
 * <p>A client resumes after the position (a revision) of the last diff that it received. One revision can change
 * several shards, so only its last diff carries that revision and the others carry the previous one; otherwise resuming
 * could skip diffs. Likewise, diffs of the initial state carry 0, except the last, which is held back until the state
 * is complete (SYNCED) and carries its revision. Not thread-safe.
 */
final class ShardDiffStream implements WatchTranslator<ShardDiff> {
    private @Nullable ShardDiff pendingDiff;

    @Override
    public List<ShardDiff> translate(WatchResponse message) {
        return switch (message.getEventCase()) {
            case STATE -> initialStateDiffs(message.getState().getRecordsList());
            case SYNCED -> finishInitialState(message.getRevision());
            case CHANGE -> changeDiffs(message.getRevision(), message.getChange());
            case OPENED, BOOKMARK, EVENT_NOT_SET -> List.of();
        };
    }

    private List<ShardDiff> initialStateDiffs(List<RegistryRecord> records) {
        List<ShardDiff> diffs = new ArrayList<>();
        for (RegistryRecord record : records) {
            if (pendingDiff != null) {
                diffs.add(pendingDiff);
            }
            pendingDiff = ShardDiff.newBuilder().setCurrent(record.getShard()).build();
        }
        return diffs;
    }

    private List<ShardDiff> finishInitialState(long revision) {
        ShardDiff lastDiff = pendingDiff;
        pendingDiff = null;
        return lastDiff == null
                ? List.of()
                : List.of(lastDiff.toBuilder().setPosition(revision).build());
    }

    private static List<ShardDiff> changeDiffs(long revision, WatchChange change) {
        List<ShardDiff> diffs = new ArrayList<>();
        for (WatchEvent event : change.getEventsList()) {
            diffs.add(diff(revision, change, event));
        }
        return withResumablePositions(diffs);
    }

    private static ShardDiff diff(long revision, WatchChange change, WatchEvent event) {
        boolean deleted = event.getType() == WatchEventType.WATCH_EVENT_TYPE_DELETE;
        Shard previous = event.getPrevious().getShard();
        Shard latestShard = deleted ? previous : event.getRecord().getShard();
        ShardDiff.Builder diff = ShardDiff.newBuilder()
                .setPosition(revision)
                .setHistory(ShardHistory.newBuilder()
                        .setRevision(revision)
                        .setVersion(latestShard.getMeta().getVersion() + (deleted ? 1 : 0))
                        .setActor(change.getActor())
                        .setReason(change.getReason())
                        .setChangeTicket(change.getChangeTicket())
                        .setPreviousOwnerNodeId(previous.getOwnerNodeId())
                        .setOwnerNodeId(deleted ? "" : latestShard.getOwnerNodeId())
                        .setChangedAt(change.getTime())
                        .setDeleted(deleted));
        if (!deleted) {
            diff.setCurrent(latestShard);
        }
        if (event.hasPrevious()) {
            diff.setPrevious(previous);
        }
        return diff.build();
    }

    /** Gives all but the last diff of each revision the previous revision, so that resuming skips no diff. */
    static List<ShardDiff> withResumablePositions(List<ShardDiff> diffs) {
        List<ShardDiff> result = new ArrayList<>(diffs);
        for (int i = 0; i + 1 < diffs.size(); i++) {
            long position = diffs.get(i).getPosition();
            if (position == diffs.get(i + 1).getPosition()) {
                result.set(i, diffs.get(i).toBuilder().setPosition(position - 1).build());
            }
        }
        return result;
    }
}
