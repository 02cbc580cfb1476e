package io.meshkit.server.quorum.disk;

import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.CurrentTermRequest;
import io.meshkit.internal.v1.CurrentTermResponse;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.clock.Pause;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A background thread that periodically measures the free disk space and passes it to the {@link DiskGate}, which
 * rejects mutations when space is low. The leader also polls the other voters, because a member halts when its disk is
 * full, and the quorum is lost unless a majority has space.
 */
public final class DiskWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    private static final long RPC_TIMEOUT_MS = 1_000;

    private final DiskGate gate;
    private final LongSupplier freeBytes;
    private final LongSupplier compactionBytes;
    private final Replica replica;
    private final MemberCalls calls;
    private final LongSupplier intervalMs;

    /**
     * @param freeBytes the usable space on the data directory's file system
     * @param compactionBytes the temporary space that the store's next compactions need
     * @param intervalMs the time between two checks, > 0
     */
    public DiskWatch(
            DiskGate gate,
            LongSupplier freeBytes,
            LongSupplier compactionBytes,
            Replica replica,
            MemberCalls calls,
            LongSupplier intervalMs) {
        this.gate = gate;
        this.freeBytes = freeBytes;
        this.compactionBytes = compactionBytes;
        this.replica = replica;
        this.calls = calls;
        this.intervalMs = intervalMs;
    }

    public BackgroundLoop start() {
        return new BackgroundLoop("disk-watch", this::step).start();
    }

    private void step() throws InterruptedException {
        try {
            check();
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to check free disk space; will retry. Meanwhile this node may not notice that"
                            + " a disk is filling up. If this repeats, check the disk of the data directory",
                    e);
        }
        Pause.sleep(intervalMs);
    }

    void check() {
        gate.updateLocal(freeBytes.getAsLong(), compactionBytes.getAsLong());
        if (!replica.isLeader()) {
            // A follower does not track the other members' disks.
            gate.resetMembers();
            return;
        }
        List<NodeId> voters = replica.membership().voterIds();
        List<CompletableFuture<Boolean>> responses = voters.stream()
                .filter(voter -> !voter.equals(replica.self()))
                .map(voter -> calls.call(
                                voter,
                                NodeServiceGrpc.getCurrentTermMethod(),
                                CurrentTermRequest.getDefaultInstance(),
                                RPC_TIMEOUT_MS)
                        .thenApply(CurrentTermResponse::getDiskLow))
                .toList();
        int membersWithSpace = gate.isLow() ? 0 : 1;
        int membersWithLowDisk = 0;
        for (CompletableFuture<Boolean> response : responses) {
            try {
                if (response.join()) {
                    membersWithLowDisk++;
                } else {
                    membersWithSpace++;
                }
            } catch (java.util.concurrent.CompletionException e) {
                if (!(e.getCause() instanceof RegistryException)) {
                    throw e;
                }
                // An unreachable member does not count as having space.
            }
        }
        gate.updateMembers(membersWithSpace, membersWithLowDisk, voters.size() / 2 + 1);
    }
}
