package io.meshkit.server.leader.replication;

import com.google.protobuf.ByteString;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.domain.Queries;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.HashReplicatedRecordsRequest;
import io.meshkit.v1.HashReplicatedRecordsResponse;
import io.meshkit.v1.RegionComparison;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.ReplicationPosition;
import io.meshkit.v1.ReplicationServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Verifies cross-region replication for one page of records. It compares the page's hash in both regions at the newest
 * replication position that both have reached. If the hashes differ, it compares the individual records to list the
 * differences.
 *
 * @param localState this region's state
 * @param link the connection to the other region
 * @param fromKey the key at which the page starts
 */
record RegionComparer(RegionState localState, StoreView view, RegionLink link, ByteString fromKey, Deadline deadline) {
    private static final int DIFFERENCES_MAX = 100;

    RegionComparison run() {
        RegionComparison.Builder result =
                RegionComparison.newBuilder().setRegion(link.region().getName());
        RegionStatus lastStatus = link.lastResult().status();
        // On the first page, skips a region that is still unreachable after a fresh poll. Waiting for it would use up
        // the deadline, which the comparisons with all regions share.
        if (!lastStatus.getReachable()
                && fromKey.isEmpty()
                && !link.refresh().join().status().getReachable()) {
            return result.setProblem(lastStatus.getProblem()).build();
        }
        try {
            // exchange() sends this region's state and returns the other region's, including its replication position.
            compare(result, link.exchange(localState).getState().getPosition());
        } catch (RegistryException e) {
            result.setProblem(RegionLink.describe(e));
        }
        return result.build();
    }

    private void compare(RegionComparison.Builder result, ReplicationPosition remotePosition) {
        result.setPosition(
                remotePosition.getSequence() < localState.getPosition().getSequence()
                        ? remotePosition
                        : localState.getPosition());
        HashReplicatedRecordsRequest.Builder hashRequest =
                HashReplicatedRecordsRequest.newBuilder().setPosition(result.getPosition());
        HashReplicatedRecordsResponse localHashes = hashLocally(hashRequest.setFromKey(fromKey));
        HashReplicatedRecordsResponse remoteHashes = hashRemotely(hashRequest.setToKey(localHashes.getNextKey()));
        if (!remoteHashes.getNextKey().equals(localHashes.getNextKey())) {
            // The other region's page ended earlier because it has more rows in that range, so hash the shorter range.
            localHashes = hashLocally(hashRequest.setToKey(remoteHashes.getNextKey()));
        }
        if (!localHashes.getHash().equals(remoteHashes.getHash())) {
            // Request the hash of each record, keyed by the record's name.
            hashRequest.setNamed(true);
            List<String> differences = differences(
                    localState.getRegion(),
                    hashLocally(hashRequest).getNamedMap(),
                    result.getRegion(),
                    hashRemotely(hashRequest).getNamedMap());
            differences.stream().limit(DIFFERENCES_MAX).forEach(result::addDifferences);
            // Indicates that the list of differences is truncated.
            result.setMore(differences.size() > DIFFERENCES_MAX);
        }
        result.setRecords(localHashes.getRecords())
                .setNextKey(localHashes.getNextKey())
                .setEqual(localHashes.getHash().equals(remoteHashes.getHash()));
    }

    /** Describes the differences between two regions' record hashes, sorted by record name. */
    private static List<String> differences(
            String localRegion,
            Map<String, ByteString> localHashes,
            String remoteRegion,
            Map<String, ByteString> remoteHashes) {
        TreeMap<String, String> differencesByName = new TreeMap<>();
        remoteHashes.keySet().forEach(name -> differencesByName.put(name, name + " is missing in " + localRegion));
        localHashes.forEach((name, hash) -> {
            if (hash.equals(remoteHashes.get(name))) {
                differencesByName.remove(name);
            } else {
                differencesByName.put(
                        name, name + (remoteHashes.containsKey(name) ? " differs" : " is missing in " + remoteRegion));
            }
        });
        return List.copyOf(differencesByName.values());
    }

    private HashReplicatedRecordsResponse hashLocally(HashReplicatedRecordsRequest.Builder hashRequest) {
        QueryResult result = Queries.execute(view, hashRequest.build());
        if (result instanceof QueryResult.Refused(ErrorDetail error)) {
            throw new RegistryException(error);
        }
        return (HashReplicatedRecordsResponse) ((QueryResult.Answered) result).response();
    }

    private HashReplicatedRecordsResponse hashRemotely(HashReplicatedRecordsRequest.Builder hashRequest) {
        return link.client()
                .call(
                        ReplicationServiceGrpc.getHashReplicatedRecordsMethod(),
                        hashRequest.build(),
                        CallSettings.DEFAULT.withDeadline(Duration.ofMillis(Math.max(1, deadline.remainingMs()))));
    }
}
