package io.meshkit.raft.health;

import io.meshkit.api.internal.Quantities;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.DiskStatus;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import io.meshkit.raft.ReplicaConfig;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this member's disk is slow or stalled, and moves Raft leadership to a healthier member. On every tick, a
 * background thread samples how long the threads that use the disk have been blocked, passes the result to
 * {@link HandoverPolicy}, and transfers or resigns leadership if the policy says so. While any member has a problem, it
 * also exchanges disk reports with the others. Thread-safe.
 */
public final class DiskMonitor implements AutoCloseable {
    private static final long NO_PROGRESS_COUNTER = 0;
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);
    private static final int TICKS_PER_EXCHANGE = 5;
    private static final long EXCHANGE_TIMEOUT_MS = 2_000;

    /** The time subtracted from a blocked flush, because a background flush delays no write and may take this long. */
    private static final long FLUSH_ALLOWANCE_MS = 30_000;

    /** This member's Raft server. */
    public interface LocalMember {
        /** Returns the current Raft state. Must not block. */
        RaftView view();

        /** Returns the voters and the non-voting members. */
        List<NodeId> members();

        CompletableFuture<NodeId> transferLeadership(NodeId target, long deadlineMs);

        /** Stops sending entries and heartbeats as the leader of this term. */
        void resign(long term);
    }

    private final NodeId id;
    private final PeerRpc peers;
    private final LongSupplier appliedIndex;
    private final long electionMs;
    private final HandoverPolicy policy;
    /** Syncs a small file every second, so that even an idle member measures its disk. */
    private final DiskProbe probe;

    private final BlockedThread logWriter = new BlockedThread();
    private final BlockedThread applier = new BlockedThread();
    private final BlockedThread flusher = new BlockedThread();
    /** Detects that reads of the store are blocking all carrier threads of the virtual threads. */
    private final BlockedCarriers readers = new BlockedCarriers();

    private final Queue<Map.Entry<NodeId, DiskReport>> receivedReports = new ConcurrentLinkedQueue<>();
    private final Queue<Thread> backgroundThreads = new ConcurrentLinkedQueue<>();
    private final AtomicLong handovers = new AtomicLong();
    private final ThreadFactory threadFactory;
    private final ExecutorService exchangeExecutor;

    private volatile DiskStatus status;
    private volatile boolean prefersOtherCandidates;
    private volatile Consumer<DiskStatus> listener = ignored -> {};

    public DiskMonitor(ReplicaConfig config, PeerRpc peers, LongSupplier appliedIndex) {
        this.id = config.self();
        this.peers = peers;
        this.appliedIndex = appliedIndex;
        this.electionMs = config.timeouts().electionMax().toMillis();
        this.policy = new HandoverPolicy(id, config.directory().toAbsolutePath().toString(), electionMs);
        this.probe = new DiskProbe(config.directory());
        this.status = policy.status();
        this.threadFactory =
                Thread.ofPlatform().name("disk-monitor-" + id + "-", 0).daemon().factory();
        this.exchangeExecutor = new ThreadPoolExecutor(
                0, 1, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1), threadFactory, new DiscardPolicy());
    }

    public void start(LocalMember localMember) {
        backgroundThreads.add(threadFactory.newThread(probe));
        backgroundThreads.add(threadFactory.newThread(() -> run(localMember)));
        backgroundThreads.forEach(Thread::start);
    }

    /** The thread that writes the Raft log. */
    public BlockedThread logWriter() {
        return logWriter;
    }

    /** The thread that applies entries and takes snapshots. */
    public BlockedThread applier() {
        return applier;
    }

    /** The thread that flushes the store before a snapshot. */
    public BlockedThread flusher() {
        return flusher;
    }

    public DiskStatus status() {
        return status;
    }

    /** Sets the listener that gets the status twice a second while a member has a problem, and shortly afterwards. */
    public void onStatus(Consumer<DiskStatus> listener) {
        this.listener = listener;
    }

    /** Records the report of another member. */
    public void recordReport(NodeId member, DiskReport report) {
        receivedReports.add(Map.entry(member, report));
    }

    /**
     * Returns true if the candidate has asked not to lead because of its disk, and this member prefers a healthier one.
     */
    public boolean refusesPreVote(NodeId candidate) {
        return prefersOtherCandidates && status.avoidsLeading(candidate);
    }

    /** How often this member has tried to give up the leadership. */
    public long handovers() {
        return handovers.get();
    }

    private void run(LocalMember localMember) {
        for (long ticks = 0; ; ticks++) {
            long startNanos = System.nanoTime();
            try {
                Thread.sleep(HandoverPolicy.TICK_MS);
            } catch (InterruptedException e) {
                return;
            }
            long sleptMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            try {
                tick(localMember, Math.max(0, sleptMs - HandoverPolicy.TICK_MS));
                if (ticks % TICKS_PER_EXCHANGE == 0) {
                    exchangeReportsAndNotify(localMember);
                }
            } catch (RuntimeException e) {
                LOG.error(
                        "Failed to check the disk's health; will retry. Until a check succeeds, this node"
                                + " does not give up the leadership when its disk is slow. If this repeats, report"
                                + " a bug",
                        e);
            }
        }
    }

    private void tick(LocalMember localMember, long lateMs) {
        for (var report = receivedReports.poll(); report != null; report = receivedReports.poll()) {
            policy.recordReport(report.getKey(), report.getValue());
        }
        RaftView raft = localMember.view();
        // Each sample is how long a thread has been blocked, in ms. Its argument is a counter that shows progress.
        long syncMs = Math.max(probe.sample(), logWriter.sample(raft.flushedIndex()));
        // RocksDB also does CPU work in native code, so its time counts towards stalls but not sync latency.
        long storeMs = Math.max(
                applier.sample(appliedIndex.getAsLong()), flusher.sample(NO_PROGRESS_COUNTER) - FLUSH_ALLOWANCE_MS);
        long blockedMs = Math.max(Math.max(syncMs, storeMs), readers.sample());
        policy.tick(raft, blockedMs, Math.max(syncMs, probe.lastMs()), lateMs)
                .ifPresent(action -> threadFactory
                        .newThread(() -> handOverLeadership(localMember, action, raft.term()))
                        .start());
        DiskReport previousReport = status.ownReport();
        status = policy.status();
        prefersOtherCandidates = policy.prefersOtherCandidates();
        if (status.ownReport().state() != previousReport.state()) {
            logChange(status.ownReport());
        }
    }

    private static void logChange(DiskReport ownReport) {
        switch (ownReport.state()) {
            case HEALTHY -> LOG.info("The disk of {} has recovered", ownReport.path());
            case SLOW ->
                LOG.warn(
                        "The disk of {} is slow: a sync takes {}, which can delay writes. Check the disk and"
                                + " what else uses it",
                        ownReport.path(),
                        Quantities.formatMs(ownReport.delayMs()));
            case STALLED ->
                LOG.error(
                        "The disk of {} has not responded for {}; this node cannot write until it does."
                                + " Check the disk",
                        ownReport.path(),
                        Quantities.formatMs(ownReport.delayMs()));
        }
    }

    private void handOverLeadership(LocalMember localMember, HandoverPolicy.Action action, long term) {
        handovers.incrementAndGet();
        switch (action) {
            case HandoverPolicy.Transfer(NodeId target, String reason) -> {
                // The result is ignored: with a hung disk, this member cannot learn who the next leader is.
                var unused = localMember.transferLeadership(target, electionMs);
                LOG.warn(
                        "Transferring the leadership to {}, because {}. Check this node's disk and network",
                        target,
                        reason);
            }
            case HandoverPolicy.Resign(String reason) -> {
                localMember.resign(term);
                LOG.warn(
                        "Giving up the leadership, because {}. The other members will elect a leader."
                                + " Check this node's disk and network",
                        reason);
            }
        }
    }

    private void exchangeReportsAndNotify(LocalMember localMember) {
        boolean needsExchange = policy.needsExchange();
        DiskStatus currentStatus = status;
        if (needsExchange || !currentStatus.otherReports().isEmpty()) {
            exchangeExecutor.execute(() -> {
                if (needsExchange) {
                    localMember.members().stream()
                            .filter(member -> !member.equals(id))
                            .forEach(this::exchange);
                }
                listener.accept(currentStatus);
            });
        }
    }

    private void exchange(NodeId member) {
        var unused = peers.exchangeDiskReports(member, status.ownReport(), EXCHANGE_TIMEOUT_MS)
                .thenAccept(report -> recordReport(member, report));
    }

    /** Does not wait for the threads, which may be blocked on the disk. */
    @Override
    public void close() {
        backgroundThreads.forEach(Thread::interrupt);
        exchangeExecutor.shutdownNow();
    }
}
