package io.meshkit.server.quorum.damage;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.storage.CorruptionException;
import io.meshkit.v1.Scrub;
import io.meshkit.v1.Scrub.State;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs scrubs, which read all of this member's files and verify their checksums, to find corruption before a request
 * does. Scrubs run one at a time, at a limited rate, on a schedule and on request. Corruption is reported to the
 * {@link FatalHandler}.
 *
 * <p>Thread-safe. Scrubs run on their own thread, which never holds the lock during disk I/O.
 */
public final class Scrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final long SCHEDULE_CHECK_MS = 1_000;

    /** The files of a member. */
    public interface Data {
        /** Verifies all files, as {@link io.meshkit.storage.OrderedStore#verify} does. */
        void verify(LongConsumer bytesRead) throws IOException;

        /** Returns when the last scrub succeeded, even before a restart, in Unix ms; 0 if that is unknown. */
        long lastSuccessMs();

        void recordSuccess(long timeMs);
    }

    private final NodeId self;
    private final Data data;
    private final Supplier<ScrubSchedule> schedule;
    private final LongSupplier bytesPerSecond;
    private final NodeClock clock;
    private final FatalHandler fatalHandler;
    private final Counter bytesRead;
    /** Ids count up from the start time, so that an id from before a restart matches no scrub. */
    private final long idBeforeFirst;

    private volatile long lastSuccessMs;
    /** The time until which reading must pause to stay within the rate. Used only by the scrub thread. */
    private long resumeAtNanos;

    // Guarded by this.
    private long lastId;
    private Scrub runningScrub = Scrub.getDefaultInstance();
    private Scrub finishedScrub = Scrub.getDefaultInstance();
    private boolean closed;

    /**
     * Creates a scrubber without starting it.
     *
     * @param bytesPerSecond the read rate limit; 0 means unlimited
     */
    public Scrubber(
            NodeId self,
            Data data,
            Supplier<ScrubSchedule> schedule,
            LongSupplier bytesPerSecond,
            NodeClock clock,
            FatalHandler fatalHandler,
            MetricRegistry metrics) {
        this.self = self;
        this.data = data;
        this.schedule = schedule;
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        this.fatalHandler = fatalHandler;
        this.idBeforeFirst = clock.millis();
        this.lastId = idBeforeFirst;
        this.lastSuccessMs = data.lastSuccessMs();
        this.bytesRead = metrics.counter("meshkit_scrub_read_bytes_total");
        metrics.register("meshkit_scrub_last_success_timestamp_seconds", (Gauge<Long>) () -> lastSuccessMs / 1_000);
    }

    public Scrubber start() {
        long startedNanos = clock.nanos();
        Thread.ofPlatform().name("scrub").daemon().start(() -> run(startedNanos));
        return this;
    }

    /**
     * Requests a new scrub and returns its id. A running scrub does not satisfy the request, because it may have read a
     * file before it was damaged.
     */
    synchronized long request() {
        if (!isRequested()) {
            lastId++;
            notifyAll();
        }
        return lastId;
    }

    private synchronized boolean isRequested() {
        return lastId > Math.max(idBeforeFirst, runningScrub.getId());
    }

    /**
     * Waits until the scrub ends or the deadline passes, and returns its state.
     *
     * @param id the scrub's id, or 0 for the newest
     * @throws RegistryException NOT_FOUND if there is no such scrub
     */
    synchronized Scrub await(long id, Deadline deadline) {
        long targetId = id == 0 ? lastId : id;
        if (targetId <= idBeforeFirst || targetId > lastId) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    self + " has not run " + (id == 0 ? "a scrub" : "scrub " + id) + " since it started",
                    "To start one, run: omnirelay quorum scrub " + self);
        }
        boolean isOpen = true;
        while (isOpen && finishedScrub.getId() < targetId && !deadline.passed()) {
            isOpen = pause(deadline.remainingMs());
        }
        if (finishedScrub.getId() >= targetId) {
            return finishedScrub;
        }
        return runningScrub.getId() == targetId
                ? runningScrub
                : newScrub(targetId, State.QUEUED).build();
    }

    private Scrub.Builder newScrub(long id, State state) {
        return Scrub.newBuilder().setNode(self.value()).setId(id).setState(state);
    }

    private void run(long startedNanos) {
        long idleSinceNanos = startedNanos;
        do {
            long idleMs = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - idleSinceNanos);
            if (beginIfNeeded(schedule.get().isDue(clock.millis(), lastSuccessMs, idleMs))) {
                verify();
                idleSinceNanos = clock.nanos();
            }
        } while (awaitRequest());
    }

    private synchronized boolean awaitRequest() {
        return isRequested() ? !closed : pause(SCHEDULE_CHECK_MS);
    }

    private synchronized boolean beginIfNeeded(boolean isDue) {
        if (!isDue && !isRequested()) {
            return false;
        }
        runningScrub = newScrub(request(), State.RUNNING)
                .setStartTime(Timestamps.fromMillis(clock.millis()))
                .build();
        return true;
    }

    private void verify() {
        resumeAtNanos = System.nanoTime();
        try {
            data.verify(this::countAndThrottle);
            lastSuccessMs = clock.millis();
            data.recordSuccess(lastSuccessMs);
            publishResult(Scrub.newBuilder().setState(State.PASSED));
        } catch (IOException | RuntimeException e) {
            Optional<CorruptionException> damage = CorruptionException.findIn(e);
            Scrub.Builder result = damage.map(corruption -> Scrub.newBuilder()
                            .setState(State.CORRUPTED)
                            .setFile(corruption.file().toString())
                            .setProblem(String.valueOf(corruption.getMessage())))
                    .orElseGet(() -> Scrub.newBuilder().setState(State.FAILED).setProblem(e.toString()));
            // Publish the result first, so that a waiting caller gets it before the node stops serving.
            if (publishResult(result)) {
                damage.ifPresentOrElse(
                        fatalHandler::corrupted,
                        () -> LOG.warn(
                                "Failed to complete the scrub (checksum verification) of this node's"
                                        + " data; will retry. No corruption was found so far, and the node keeps"
                                        + " serving. If this repeats, check the disk",
                                e));
            }
        }
    }

    /** Publishes the result, unless the node is stopping and its files may be closed. Returns true if it did. */
    private synchronized boolean publishResult(Scrub.Builder result) {
        if (closed) {
            return false;
        }
        finishedScrub = runningScrub.toBuilder()
                .mergeFrom(result.build())
                .setEndTime(Timestamps.fromMillis(clock.millis()))
                .build();
        notifyAll();
        if (finishedScrub.getState() == State.PASSED) {
            LOG.info("The scrub has read {} bytes and found no damage", finishedScrub.getBytesRead());
        }
        return true;
    }

    private synchronized void countAndThrottle(long bytes) {
        bytesRead.inc(bytes);
        runningScrub = runningScrub.toBuilder()
                .setBytesRead(runningScrub.getBytesRead() + bytes)
                .build();
        long rate = bytesPerSecond.getAsLong();
        // Time spent on disk I/O counts towards the pause, but unused time is not saved up for a later burst.
        resumeAtNanos += rate == 0 ? 0 : (long) (bytes * 1e9 / rate);
        if (resumeAtNanos - System.nanoTime() < 0) {
            resumeAtNanos = System.nanoTime();
        }
        Deadline resumeAt = new Deadline(resumeAtNanos);
        boolean isOpen = !closed;
        while (isOpen && !resumeAt.passed()) {
            isOpen = pause(resumeAt.remainingMs());
        }
        if (!isOpen) {
            throw new CancellationException("the node is stopping");
        }
    }

    /** Waits at most {@code ms} for a notification. Returns false if the node is stopping. */
    @SuppressWarnings("WaitNotInLoop") // The callers loop on their conditions.
    private synchronized boolean pause(long ms) {
        try {
            if (!closed) {
                wait(Math.max(1, ms));
            }
            return !closed;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Cancels a running scrub. Does not wait for it, because the disk may hang. */
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
