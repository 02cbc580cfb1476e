package io.meshkit.server.api;

import com.google.protobuf.Duration;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.StateMeta;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.admission.Permit;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Takes a snapshot of the store that satisfies a consistency level: linearizable, at least a given revision, bounded
 * staleness, or local. The snapshot is always taken after the level was reached. A read that cannot reach its level
 * fails, and is never served at a lower one. Thread-safe; blocks.
 */
final class ReadLevels {

    private static final long UNKNOWN_AGE = Long.MAX_VALUE;

    private final Replica replica;
    private final ReadBarrier barrier;
    private final RaftRoleCache role;
    private final StateRowCache stateRow = new StateRowCache();

    /** The store at one revision, and what the response says about it. */
    record Snapshot(StoreSnapshot store, StoreView view, ReadInfo info) implements AutoCloseable {
        @Override
        public void close() {
            store.close();
        }
    }

    ReadLevels(Replica replica, ReadBarrier barrier) {
        this.replica = replica;
        this.barrier = barrier;
        this.role = new RaftRoleCache(replica);
    }

    /** Waits for the level, and then for a turn among the expensive reads. A call never waits while it has such a turn. */
    Snapshot await(ReadOptions options, Deadline deadline) {
        ReadLevel level = options.getLevel() == ReadLevel.READ_LEVEL_UNSPECIFIED
                ? ReadLevel.READ_LEVEL_LINEARIZABLE
                : options.getLevel();
        while (true) {
            Permit.releaseReadTurn();
            awaitLevel(level, options, deadline);
            CompletableFuture<Void> turn = Permit.awaitReadTurn(deadline.remainingMs());
            if (turn.state() != Future.State.SUCCESS) {
                Waits.await(turn, deadline);
            }
            // Get the last barrier before taking the snapshot, so that the staleness may be overstated but never
            // understated.
            Optional<ReadBarrier.Confirmed> lastBarrier = barrier.latestConfirmed();
            StoreSnapshot store = replica.snapshot();
            long ageNanos = ageNanos(level, lastBarrier);
            if (level != ReadLevel.READ_LEVEL_BOUNDED || ageNanos <= maxStalenessNanos(options)) {
                return describe(store, level, ageNanos);
            }
            store.close();
            // The snapshot is too stale, because the barrier took longer than the allowed staleness. Try again.
            if (deadline.passed()) {
                throw RegistryException.of(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the node could not confirm before the deadline that its data is within max_staleness",
                        "Increase max_staleness or the timeout.");
            }
        }
    }

    private Snapshot describe(StoreSnapshot store, ReadLevel level, long ageNanos) {
        try {
            StoreView view = stateRow.wrap(store);
            StateMeta.checkNotRestoring(view).ifPresent(error -> {
                throw new RegistryException(error);
            });
            return new Snapshot(store, view, buildReadInfo(level, view, ageNanos));
        } catch (RuntimeException | Error e) {
            store.close();
            throw e;
        }
    }

    private ReadInfo buildReadInfo(ReadLevel level, StoreView view, long ageNanos) {
        ReadInfo.Builder info = ReadInfo.newBuilder()
                .setRevision(StateMeta.revision(view))
                .setNode(replica.self().value())
                .setRole(role.get())
                .setLevel(level);
        if (ageNanos < UNKNOWN_AGE) {
            info.setStaleness(duration(ageNanos));
        }
        return info.build();
    }

    /** Returns an upper bound for the staleness of a snapshot taken just now. */
    private static long ageNanos(ReadLevel level, Optional<ReadBarrier.Confirmed> lastBarrier) {
        if (level == ReadLevel.READ_LEVEL_LINEARIZABLE) {
            return 0;
        }
        return lastBarrier
                .map(confirmedBarrier -> System.nanoTime() - confirmedBarrier.startedNanos())
                .orElse(UNKNOWN_AGE);
    }

    private void awaitLevel(ReadLevel level, ReadOptions options, Deadline deadline) {
        switch (level) {
            case READ_LEVEL_LINEARIZABLE -> barrier.confirm(deadline);
            case READ_LEVEL_AT_LEAST -> awaitMinRevision(options.getMinRevision(), deadline);
            case READ_LEVEL_BOUNDED -> awaitBoundedStaleness(maxStalenessNanos(options), deadline);
            case READ_LEVEL_LOCAL -> {
                // The local state is always sufficient.
            }
            case READ_LEVEL_UNSPECIFIED, UNRECOGNIZED ->
                throw RegistryException.invalidField(
                        "read.level", "unknown read level", "Use LINEARIZABLE, AT_LEAST, BOUNDED or LOCAL.");
        }
    }

    private void awaitMinRevision(long revision, Deadline deadline) {
        if (revision < 0) {
            throw RegistryException.invalidField(
                    "read.minRevision",
                    "min_revision must not be negative, but is " + revision,
                    "Specify the revision of an earlier response, or 0.");
        }
        Waits.await(replica.awaitRevision(revision, deadline.remainingMs()), deadline);
    }

    private void awaitBoundedStaleness(long maxNanos, Deadline deadline) {
        if (maxNanos <= 0) {
            throw RegistryException.invalidField(
                    "read.maxStaleness",
                    "a BOUNDED read requires a positive max_staleness",
                    "Specify a positive duration, or use the read level LINEARIZABLE.");
        }
        Optional<ReadBarrier.Confirmed> lastBarrier = barrier.latestConfirmed();
        if (lastBarrier.isEmpty() || System.nanoTime() - lastBarrier.get().startedNanos() > maxNanos) {
            barrier.confirm(deadline);
        }
    }

    private static long maxStalenessNanos(ReadOptions options) {
        Duration max = options.getMaxStaleness();
        try {
            return Math.addExact(Math.multiplyExact(max.getSeconds(), TimeUnit.SECONDS.toNanos(1)), max.getNanos());
        } catch (ArithmeticException e) {
            return max.getSeconds() < 0 ? 0 : Long.MAX_VALUE - 1;
        }
    }

    private static Duration duration(long nanos) {
        return Duration.newBuilder()
                .setSeconds(nanos / 1_000_000_000)
                .setNanos((int) (nanos % 1_000_000_000))
                .build();
    }
}
