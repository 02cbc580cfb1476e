package io.meshkit.server.quorum.damage;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.HashAtRequest;
import io.meshkit.internal.v1.HashAtResponse;
import io.meshkit.internal.v1.HashNodeServiceGrpc;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.storage.CorruptionException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A background thread that periodically compares the hash of this member's records with those of the voters, at the
 * same log index. That finds records which were already wrong when their checksum was computed.
 *
 * <p>Each member checks only its own data. It reports its own data as corrupted only if, in two consecutive
 * comparisons, a majority of the voters runs its version and agrees on a different hash (docs/adr/failures.md).
 */
public final class HashCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HashCheck.class);
    private static final long HASH_TIMEOUT_MS = 600_000;
    private static final long SCHEDULE_CHECK_MS = 1_000;

    /** The first check comes within this time, so that a node that restarts often is checked too. */
    private static final long FIRST_CHECK_MS = 600_000;

    private static final int ATTEMPTS_MAX = 6;
    private static final int LOOKAHEAD_FACTOR = 4;

    enum Result {
        AGREED,
        /** No other member had a hash for the same entry. */
        INCONCLUSIVE,
        /** The hashes differ, but no majority agrees on a hash other than this member's. */
        DISPUTED,
        OUTVOTED
    }

    /** This member's id, store directory, applied index and Raft membership. */
    public record LocalMember(
            NodeId id,
            Path storeDirectory,
            LongSupplier appliedIndex,
            Supplier<Membership> membership,
            LongFunction<CompletableFuture<HashAtResponse>> hashAt) {}

    private record Comparison(Result result, String hashes) {}

    private final LocalMember self;
    private final MemberCalls calls;
    private final FatalHandler fatalHandler;
    private final MetricRegistry metrics;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** @param calls fetches hashes, including this member's own */
    public HashCheck(LocalMember self, MemberCalls calls, FatalHandler fatalHandler, MetricRegistry metrics) {
        this.self = self;
        this.calls = calls;
        this.fatalHandler = fatalHandler;
        this.metrics = metrics;
        for (Result result : Result.values()) {
            countResult(result, 0);
        }
    }

    /**
     * Starts the thread.
     *
     * @param intervalMs the time between checks; 0 disables them
     */
    public HashCheck start(LongSupplier intervalMs) {
        Thread.ofPlatform().name("hash-check").daemon().start(() -> run(intervalMs));
        return this;
    }

    private void run(LongSupplier intervalMs) {
        // Random, so that members which start together do not check together.
        long waitMsMax = ThreadLocalRandom.current().nextLong(FIRST_CHECK_MS / 2, FIRST_CHECK_MS);
        long sinceNanos = System.nanoTime();
        while (sleepUnlessClosed()) {
            long waitMs = Math.min(intervalMs.getAsLong(), waitMsMax);
            if (waitMs > 0 && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos) >= waitMs) {
                try {
                    countResult(check(), 1);
                } catch (RuntimeException e) {
                    LOG.warn(
                            "Failed to compare this node's data hash with those of the other members;"
                                    + " will retry at the next periodic check. This does not mean that the data"
                                    + " differs. To compare it now, run: omnirelay quorum hash",
                            e);
                }
                waitMsMax = Long.MAX_VALUE;
                sinceNanos = System.nanoTime();
            }
        }
    }

    /** Sleeps briefly, and returns false if the node is stopping. */
    private boolean sleepUnlessClosed() {
        try {
            return !closed.await(SCHEDULE_CHECK_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void countResult(Result result, int times) {
        metrics.counter("meshkit_hash_checks_total{result=\"" + result.name().toLowerCase(Locale.ROOT) + "\"}")
                .inc(times);
    }

    Result check() {
        Comparison comparison = compare();
        if (comparison.result == Result.OUTVOTED) {
            // Compare again, because the error may have been in computing the hash and not in the data.
            comparison = compare();
        }
        if (comparison.result == Result.OUTVOTED && closed.getCount() > 0) {
            fatalHandler.corrupted(new CorruptionException(
                    self.storeDirectory,
                    "its records differ from those of a majority of the members: " + comparison.hashes));
        } else if (comparison.result == Result.DISPUTED) {
            LOG.warn(
                    "The members' data hashes differ: {}. This node keeps its data,"
                            + " because no majority of members on its version agrees on another hash."
                            + " If the warning repeats, run: omnirelay quorum hash",
                    comparison.hashes);
        }
        return comparison.result;
    }

    /**
     * Compares the hashes at this member's applied index. A member can only hash an index that it has not passed yet,
     * so if some have, this retries at an index further ahead.
     */
    private Comparison compare() {
        Membership membership = self.membership.get();
        List<NodeId> otherVoters = membership.voterIdsExcept(self.id);
        Comparison bestComparison = new Comparison(Result.INCONCLUSIVE, "");
        if (otherVoters.isEmpty() || membership.changing() || !membership.contains(self.id)) {
            return bestComparison;
        }
        long entriesAhead = 0;
        for (int attempt = 0; attempt < ATTEMPTS_MAX && closed.getCount() > 0; attempt++) {
            long index = self.appliedIndex.getAsLong() + entriesAhead;
            Map<NodeId, HashAtResponse> responses = fetchHashes(otherVoters, index);
            Comparison comparison =
                    evaluateHashes(responses, membership.voters().size());
            if (comparison.result != Result.INCONCLUSIVE) {
                bestComparison = comparison;
            }
            // How far the members that returned no hash have applied beyond the index; MIN_VALUE if all returned one.
            long overshoot = responses.values().stream()
                    .filter(response -> response.getContentHash().isEmpty())
                    .mapToLong(response -> response.getLogIndex() - index)
                    .max()
                    .orElse(Long.MIN_VALUE);
            if (overshoot == Long.MIN_VALUE
                    || bestComparison.result == Result.AGREED
                    || bestComparison.result == Result.OUTVOTED) {
                break;
            }
            entriesAhead = overshoot >= 0 ? LOOKAHEAD_FACTOR * (entriesAhead + overshoot + 1) : 0;
        }
        return bestComparison;
    }

    private Map<NodeId, HashAtResponse> fetchHashes(List<NodeId> otherVoters, long index) {
        Map<NodeId, CompletableFuture<HashAtResponse>> pendingResponses = new LinkedHashMap<>();
        HashAtRequest request = HashAtRequest.newBuilder().setLogIndex(index).build();
        otherVoters.forEach(member -> pendingResponses.put(
                member, calls.call(member, HashNodeServiceGrpc.getHashAtMethod(), request, HASH_TIMEOUT_MS)));
        pendingResponses.put(self.id, self.hashAt.apply(index));
        Deadline deadline = Deadline.inMs(HASH_TIMEOUT_MS);
        Map<NodeId, HashAtResponse> responses = new LinkedHashMap<>();
        pendingResponses.forEach((member, response) -> {
            try {
                responses.put(member, Waits.await(response, deadline));
            } catch (RegistryException e) {
                LOG.debug("{} has not sent its content hash: {}", member, e.getMessage());
            }
        });
        return responses;
    }

    private Comparison evaluateHashes(Map<NodeId, HashAtResponse> responses, int voters) {
        HashAtResponse localHash = responses.get(self.id);
        if (localHash == null || localHash.getContentHash().isEmpty()) {
            return new Comparison(Result.INCONCLUSIVE, "");
        }
        Result result = Result.INCONCLUSIVE;
        Map<ByteString, Integer> votesByDifferingHash = new HashMap<>();
        StringJoiner hashes = new StringJoiner(", ", "at log index " + localHash.getLogIndex() + ", ", "");
        for (Map.Entry<NodeId, HashAtResponse> response : responses.entrySet()) {
            HashAtResponse memberHash = response.getValue();
            // A different term at the same index means that the logs have diverged, which HistoryWatch reports.
            if (memberHash.getContentHash().isEmpty() || memberHash.getTerm() != localHash.getTerm()) {
                continue;
            }
            hashes.add(response.getKey() + " has "
                    + HexFormat.of().formatHex(memberHash.getContentHash().toByteArray()));
            if (!memberHash.getContentHash().equals(localHash.getContentHash())) {
                result = Result.DISPUTED;
                // Only members of this member's version get a vote. A difference between versions is more likely a bug,
                // which replacing this member's data would not fix.
                if (memberHash.getVersion().equals(localHash.getVersion())) {
                    votesByDifferingHash.merge(memberHash.getContentHash(), 1, Integer::sum);
                }
            } else if (result == Result.INCONCLUSIVE && !response.getKey().equals(self.id)) {
                result = Result.AGREED;
            }
        }
        boolean isOutvoted = votesByDifferingHash.values().stream().anyMatch(votes -> votes > voters / 2);
        return new Comparison(isOutvoted ? Result.OUTVOTED : result, hashes.toString());
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
