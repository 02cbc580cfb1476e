package io.meshkit.domain.replication;

import com.google.protobuf.ByteString;
import io.meshkit.domain.QueryResult;
import io.meshkit.domain.kernel.Bytes;
import io.meshkit.domain.kernel.Check;
import io.meshkit.domain.kernel.Errors;
import io.meshkit.domain.query.Past;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.HashReplicatedRecordsRequest;
import io.meshkit.v1.HashReplicatedRecordsResponse;
import io.meshkit.v1.ListLostChangesRequest;
import io.meshkit.v1.ListLostChangesResponse;
import io.meshkit.v1.RegionRow;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Reads what a forced failover has lost, and the hashes by which regions are compared. */
public final class ReplicationQueries {
    /** Buckets whose records one answer names. */
    public static final int NAMED_BUCKETS_MAX = 32;

    private static final int BUCKETS = 1024;
    private static final int PAGE_BYTES = 1 << 20;

    private ReplicationQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                new QueryHandler<>(ListLostChangesRequest.getDefaultInstance(), ReplicationQueries::lost),
                new QueryHandler<>(HashReplicatedRecordsRequest.getDefaultInstance(), ReplicationQueries::hash));
    }

    private static QueryResult lost(StoreView view, ListLostChangesRequest request, Check check) {
        RegionRow row = RegionStates.row(view);
        ListLostChangesResponse.Builder page =
                ListLostChangesResponse.newBuilder().setLostRecords(RegionStates.lostRecords(row));
        AuditEntry entry = page.getLostRecords() == 0
                ? null
                : RegionStates.after(view, Math.max(row.getFenceSequence(), request.getAfterSequence()));
        long bytes = 0;
        while (entry != null && bytes < PAGE_BYTES) {
            page.addEntries(entry);
            bytes += entry.getSerializedSize();
            entry = RegionStates.after(view, entry.getOrigin().getAfter().getSequence());
        }
        return new QueryResult.Answered(page.build());
    }

    private static QueryResult hash(StoreView view, HashReplicatedRecordsRequest request, Check check) {
        check.atMost(NAMED_BUCKETS_MAX, request.getBucketsCount(), "buckets", "elements");
        long next = check.isClean() ? RegionStates.followFrom(view, request.getPosition()) : 0;
        if (next > 0 && Past.at(view, next - 1) instanceof Past.Seen.View(StoreView past)) {
            return new QueryResult.Answered(hash(past, request.getBucketsList()));
        }
        return new QueryResult.Refused(Errors.precondition(
                "the records at sequence " + request.getPosition().getSequence() + " cannot be shown here",
                "compare regions when they have caught up with each other"));
    }

    private static HashReplicatedRecordsResponse hash(StoreView view, List<Integer> named) {
        HashReplicatedRecordsResponse.Builder response = HashReplicatedRecordsResponse.newBuilder();
        List<MessageDigest> buckets =
                Stream.generate(Bytes::sha256).limit(BUCKETS).toList();
        MessageDigest one = Bytes.sha256();
        long records = 0;
        try (ScopeCursor cursor = new ScopeCursor(view, RegionStates.row(view).getScope(), Keys.EMPTY)) {
            while (cursor.next()) {
                int bucket = Math.floorMod(Arrays.hashCode(cursor.key()), BUCKETS);
                byte[] hash = one.digest(cursor.row());
                buckets.get(bucket).update(hash);
                records++;
                if (named.contains(bucket)) {
                    response.putNamed(cursor.name(), ByteString.copyFrom(hash));
                }
            }
        }
        buckets.forEach(bucket -> response.addBuckets(ByteString.copyFrom(bucket.digest())));
        return response.setRecords(records).build();
    }
}
