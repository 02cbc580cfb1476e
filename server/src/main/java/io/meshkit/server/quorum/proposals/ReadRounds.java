package io.meshkit.server.quorum.proposals;

import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.internal.v1.ReadIndexRequest;
import io.meshkit.internal.v1.ReadIndexResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.pacing.AdaptivePacer;
import io.meshkit.raft.reads.SharedRounds;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Batches a follower's read-index requests to one Raft leader. A read never uses a request (a round) that started
 * before it, which would not be linearizable. Thread-safe.
 */
final class ReadRounds {
    /** A round may outlive the read that started it, so it has its own timeout. */
    private static final long ROUND_TIMEOUT_MS = 3_000;

    private final NodeId leader;
    private final MemberCalls calls;
    private final LongSupplier currentTerm;
    private final AtomicLong roundCounter;

    /** The reads that wait for a running round or for the next one. Access it only while holding its monitor. */
    private final SharedRounds<CompletableFuture<Long>> reads =
            new SharedRounds<>(AdaptivePacer.forReadRounds(), System::nanoTime);

    ReadRounds(NodeId leader, MemberCalls calls, LongSupplier currentTerm, AtomicLong roundCounter) {
        this.leader = leader;
        this.calls = calls;
        this.currentTerm = currentTerm;
        this.roundCounter = roundCounter;
    }

    NodeId leader() {
        return leader;
    }

    /** Returns the read index from a round that starts after this call. */
    CompletableFuture<Long> join() {
        CompletableFuture<Long> read = new CompletableFuture<>();
        synchronized (reads) {
            reads.add(read);
        }
        startIfDue();
        return read;
    }

    private void startIfDue() {
        Optional<SharedRounds.Batch<CompletableFuture<Long>>> batch;
        synchronized (reads) {
            batch = reads.tryStart(this::startIfDue);
        }
        batch.ifPresent(this::start);
    }

    private void start(SharedRounds.Batch<CompletableFuture<Long>> batch) {
        roundCounter.incrementAndGet();
        // The term counts as a confirmation of the leader, so it must be read after the last read has joined.
        calls.call(
                        leader,
                        NodeServiceGrpc.getReadIndexMethod(),
                        ReadIndexRequest.newBuilder()
                                .setTerm(currentTerm.getAsLong())
                                .build(),
                        ROUND_TIMEOUT_MS)
                .thenApply(ReadIndexResponse::getLogIndex)
                .whenComplete((index, failure) -> {
                    List<CompletableFuture<Long>> completedReads;
                    synchronized (reads) {
                        completedReads = reads.end(batch, failure == null);
                    }
                    startIfDue();
                    if (failure == null) {
                        completedReads.forEach(read -> read.complete(index));
                    } else {
                        RegistryException error = Waits.asRegistryException(failure);
                        completedReads.forEach(read -> read.completeExceptionally(error));
                    }
                });
    }
}
