package io.meshkit.client.internal.shards;

import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHolder;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a worker knows of one shard. Only steps use it. */
final class ShardSlot {
    private static final Logger LOG = LoggerFactory.getLogger(ShardSlots.LOGGER);
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int DOUBLINGS_MAX = 6;

    final String id;
    Phase phase = Phase.FREE;
    /** Changes with every phase: an answer to an earlier question is none any more. */
    int turn;

    long sinceNanos;
    private boolean slowReported;
    /** As the registry has it, if this worker shall own it. */
    @Nullable
    Shard wanted;
    /** Under which lease and epoch the registry has this worker as its holder. */
    long lease;

    long epoch;
    /** What the handler has. */
    @Nullable
    HeldShard shard;
    /** The record by which a claim was refused. */
    @Nullable
    Shard refusedBy;

    /** The client's count of failovers when the hold was last asked for and granted. */
    long heldSince;

    boolean confirming;

    /** A hold that the registry shows and the worker may not know of. */
    @Nullable
    ShardHolder stray;

    long releasedEpoch = -1;
    /** While another holds the shard. */
    long waitsUntilNanos;
    /** While the shard has another owner that has not claimed it: until when this worker waits for that. */
    @Nullable
    Long keepsUntilNanos;
    /** After a failure. */
    long pausesUntilNanos;

    int failures;

    /** In which order they follow one another, {@link ShardSlots} shows. */
    enum Phase {
        FREE(""),
        CLAIMING(""),
        STARTING("starting"),
        SERVING(""),
        STOPPING("releasing it"),
        DRAINING("releasing it"),
        LOSING("stopping"),
        STOPPED(""),
        RELEASING("");

        private final String handling;

        Phase(String handling) {
            this.handling = handling;
        }

        /** What the handler is doing; empty if it need not end by itself. */
        String handling() {
            return handling;
        }

        /** Something of the user's works on the shard. */
        boolean busy() {
            return this == SERVING || !handling.isEmpty();
        }
    }

    ShardSlot(String id, long nowNanos) {
        this.id = id;
        this.sinceNanos = nowNanos;
        this.waitsUntilNanos = nowNanos;
        this.pausesUntilNanos = nowNanos;
    }

    void enter(Phase next, long nowNanos) {
        phase = next;
        turn++;
        sinceNanos = nowNanos;
        slowReported = false;
    }

    void hold(long underLease, long underEpoch) {
        lease = underLease;
        epoch = underEpoch;
    }

    HeldShard shard() {
        return Objects.requireNonNull(shard);
    }

    /** Once, if the handler takes long. */
    void reportIfSlow(long nowNanos) {
        if (!phase.handling().isEmpty() && !slowReported && nowNanos - sinceNanos > SLOW_NANOS) {
            slowReported = true;
            LOG.warn(
                    "{}: its handler has been {} for {} s; no other worker can take the shard meanwhile",
                    shard,
                    phase.handling(),
                    TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos));
        }
    }

    /** The record is older than what this worker has done or received since. */
    boolean isOutdated(Shard record) {
        return record.getOwnerEpoch() <= releasedEpoch || record.equals(refusedBy);
    }

    boolean awaitsClaim(long nowNanos) {
        return keepsUntilNanos != null && keepsUntilNanos - nowNanos > 0;
    }

    /** Whether it is too early to claim it. */
    boolean rests(long nowNanos) {
        return waitsUntilNanos - nowNanos > 0 || pausesUntilNanos - nowNanos > 0;
    }

    /** @return how long to wait before it is tried again: 1 s growing to 1 min, less up to half by chance */
    long failed(long nowNanos) {
        long pauseNanos = PAUSE_MIN_NANOS << Math.min(failures++, DOUBLINGS_MAX);
        pauseNanos -= ThreadLocalRandom.current().nextLong(pauseNanos / 2);
        pausesUntilNanos = nowNanos + pauseNanos;
        return pauseNanos;
    }
}
