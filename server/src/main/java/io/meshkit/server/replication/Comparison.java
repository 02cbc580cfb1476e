package io.meshkit.server.replication;

import com.google.protobuf.ByteString;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.domain.Queries;
import io.meshkit.domain.QueryResult;
import io.meshkit.domain.replication.ReplicationQueries;
import io.meshkit.server.verbs.waiting.Deadline;
import io.meshkit.server.verbs.waiting.Waits;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.HashReplicatedRecordsRequest;
import io.meshkit.v1.HashReplicatedRecordsResponse;
import io.meshkit.v1.RegionComparison;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.ReplicationPosition;
import io.meshkit.v1.ReplicationServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Compares this region's records with another's: first by buckets of hashes, then by name where those differ. */
record Comparison(RegionState own, StoreView view, RegionLink other, Deadline deadline) {
    private static final int DIFFERENCES_MAX = 100;

    private record Both(HashReplicatedRecordsResponse ours, HashReplicatedRecordsResponse theirs) {}

    RegionComparison run() {
        RegionComparison.Builder result =
                RegionComparison.newBuilder().setRegion(other.region().getName());
        try {
            compare(result);
        } catch (RegistryException e) {
            result.setProblem(RegionLink.describe(e));
        }
        return result.build();
    }

    private void compare(RegionComparison.Builder result) {
        ReplicationPosition theirs = other.exchange(own).getState().getPosition();
        result.setPosition(theirs.getSequence() < own.getPosition().getSequence() ? theirs : own.getPosition());
        HashReplicatedRecordsRequest.Builder request =
                HashReplicatedRecordsRequest.newBuilder().setPosition(result.getPosition());
        Both all = hash(request.build());
        List<Integer> buckets = IntStream.range(0, all.ours().getBucketsCount())
                .filter(i -> !all.ours().getBuckets(i).equals(all.theirs().getBuckets(i)))
                .boxed()
                .toList();
        result.setRecords(all.ours().getRecords()).setEqual(buckets.isEmpty());
        if (!buckets.isEmpty()) {
            buckets.stream().limit(ReplicationQueries.NAMED_BUCKETS_MAX).forEach(request::addBuckets);
            Both named = hash(request.build());
            List<String> differences = differences(
                    own.getRegion(),
                    named.ours().getNamedMap(),
                    result.getRegion(),
                    named.theirs().getNamedMap());
            differences.stream().limit(DIFFERENCES_MAX).forEach(result::addDifferences);
            result.setMore(differences.size() > DIFFERENCES_MAX || buckets.size() > request.getBucketsCount());
        }
    }

    /** In words and in order of name, from the hashes of records in two regions. */
    static List<String> differences(
            String here, Map<String, ByteString> ours, String there, Map<String, ByteString> theirs) {
        TreeMap<String, String> found = new TreeMap<>();
        theirs.keySet().forEach(name -> found.put(name, name + " is missing in " + here));
        ours.forEach((name, hash) -> {
            if (hash.equals(theirs.get(name))) {
                found.remove(name);
            } else {
                found.put(name, name + (theirs.containsKey(name) ? " differs" : " is missing in " + there));
            }
        });
        return List.copyOf(found.values());
    }

    /** Both regions read at the same time. */
    private Both hash(HashReplicatedRecordsRequest request) {
        // Without retries the one attempt has all the time.
        CallSettings settings = CallSettings.DEFAULT
                .withRetries(false)
                .withDeadline(Duration.ofMillis(Math.max(1, deadline.remainingMs())));
        CompletableFuture<HashReplicatedRecordsResponse> theirs =
                other.client().callAsync(ReplicationServiceGrpc.getHashReplicatedRecordsMethod(), request, settings);
        QueryResult ours = Queries.answer(view, request);
        if (ours instanceof QueryResult.Refused(ErrorDetail error)) {
            throw new RegistryException(error);
        }
        return new Both(
                (HashReplicatedRecordsResponse) ((QueryResult.Answered) ours).response(),
                Waits.await(theirs, deadline));
    }
}
