package io.meshkit.jepsen.fleet;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.OwnedShard;
import io.meshkit.client.ShardHandler;
import io.meshkit.client.ShardOwner;
import io.meshkit.client.ShardOwnerOptions;
import io.meshkit.jepsen.client.Outcome;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.workload.Completion;
import io.meshkit.jepsen.workload.DocumentRegisters;
import io.meshkit.jepsen.workload.OwnedShards;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.MutationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A worker process for fault tests, which owns shards through the SDK as a user's service would. It records in a
 * history file when it works on each shard, and the outcomes of its writes. Each write carries the shard's owner epoch
 * as a fencing token. The worker deliberately sends some writes after losing a shard, as a paused thread would, and the
 * registry must reject them.
 *
 * <p>As in Jepsen, a "process" in the history is a logical client with at most one operation in flight. "own" is the
 * name of this shard ownership workload, and {@code idem} is a write's request id.
 *
 * <p>The arguments are the directory of the {@code client.yaml}, the peer id, the worker's name, the first number to
 * use for written values and logical clients, and the history file.
 */
public final class ShardWorker implements ShardHandler {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(3);
    /** So long that the worker runs until it is stopped. */
    private static final Duration MAX_RUN_TIME = Duration.ofDays(30);

    private static final long WORK_UNIT_MS = 100;
    private static final int UNITS_PER_WRITE = 10;
    private static final int RELEASE_DELAY_MS_MAX = 500;
    private static final int STALE_WRITE_DELAY_MS_MAX = 4_000;
    private static final String WRITE = "own-write";

    private final MeshKitClient client;
    private final HistoryWriter history;
    private final String name;
    /** The next value to write. It is also the id of a new logical client, if none is idle. */
    private final AtomicLong nextNumber;
    /** The ids of logical clients that can be reused, because their last write had a definite outcome. */
    private final Queue<String> idleProcesses = new ConcurrentLinkedQueue<>();

    private final Map<String, Work> workByShard = new ConcurrentHashMap<>();

    private ShardWorker(MeshKitClient client, HistoryWriter history, String name, long firstNumber) {
        this.client = client;
        this.history = history;
        this.name = name;
        this.nextNumber = new AtomicLong(firstNumber);
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        HistoryWriter history = HistoryWriter.openUnbuffered(Path.of(arguments[4]));
        MeshKitClient client = MeshKitClient.open(ClientContext.load(Path.of(arguments[0])));
        ShardOwner owner = client.own(
                OwnedShards.NAMESPACE,
                new ShardWorker(client, history, arguments[2], Long.parseLong(arguments[3])),
                ShardOwnerOptions.DEFAULT
                        .withNodeId(arguments[1])
                        .withLeaseTtl(OwnedShards.LEASE_TTL)
                        .withCloseWithin(CLOSE_TIMEOUT));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            owner.close();
            client.close();
        }));
        if (owner.awaitClosed(MAX_RUN_TIME)) {
            System.out.println(arguments[2] + " has exited: " + owner.state());
        }
    }

    @Override
    public void acquired(OwnedShard shard) {
        Work work = new Work(shard);
        workByShard.put(shard.id(), work);
        Thread.ofVirtual().start(work);
    }

    @Override
    public CompletionStage<?> released(OwnedShard shard) {
        return work(shard).finish();
    }

    @Override
    public void lost(OwnedShard shard) {
        work(shard).stop();
    }

    private Work work(OwnedShard shard) {
        return Objects.requireNonNull(workByShard.get(shard.id()), shard::id);
    }

    /** The work on one shard under one epoch. */
    private final class Work implements Runnable {
        private final OwnedShard shard;
        private final CountDownLatch stop = new CountDownLatch(1);
        private final CompletableFuture<Void> stoppedFuture = new CompletableFuture<>();

        Work(OwnedShard shard) {
            this.shard = shard;
        }

        /** Stops the work after a random delay, and returns a stage that completes when it has stopped. */
        CompletionStage<?> finish() {
            Thread.ofVirtual().start(() -> {
                sleepRandomly(RELEASE_DELAY_MS_MAX);
                stop.countDown();
            });
            return stoppedFuture;
        }

        void stop() {
            stop.countDown();
            stoppedFuture.join();
        }

        @Override
        public void run() {
            MutationOptions fencedOptions;
            try {
                fencedOptions = shard.guarded(MutationOptions.getDefaultInstance());
                work(fencedOptions);
            } catch (RegistryException e) {
                return; // The shard was lost before the work began.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } finally {
                stoppedFuture.complete(null);
            }
            // Half of the time, send one more write after giving up the shard, with the stale fencing token.
            if (ThreadLocalRandom.current().nextBoolean()) {
                sleepRandomly(STALE_WRITE_DELAY_MS_MAX);
                write(shard, fencedOptions);
            }
        }

        /**
         * Works in short units until stopped. A unit is recorded only if the shard is still owned at its end, which
         * proves ownership throughout, because {@code isOwned} never changes back to true.
         */
        private void work(MutationOptions fencedOptions) throws InterruptedException {
            long from = System.nanoTime();
            boolean stopped = false;
            for (int unit = 0; !stopped; unit++) {
                if (unit % UNITS_PER_WRITE == 0) {
                    write(shard, fencedOptions);
                }
                stopped = stop.await(WORK_UNIT_MS, TimeUnit.MILLISECONDS);
                long to = System.nanoTime();
                if (!shard.isOwned()) {
                    return;
                }
                recordWork(shard, from, to);
                from = to;
            }
        }
    }

    private static void sleepRandomly(int msMax) {
        try {
            Thread.sleep(ThreadLocalRandom.current().nextInt(msMax));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void recordWork(OwnedShard shard, long fromNanos, long toNanos) {
        JsonObject span = JsonObjects.of("from", fromNanos, "to", toNanos);
        history.append(name, EventType.INFO, "own-work", shard.id(), span, JsonObjects.of("epoch", shard.epoch()));
    }

    /** Sends a fenced write asynchronously, and records it in the history. */
    private void write(OwnedShard shard, MutationOptions fencedOptions) {
        long value = nextNumber.getAndIncrement();
        JsonPrimitive writtenValue = new JsonPrimitive(value);
        String requestId = name + "-" + value;
        JsonObject details = new JsonObject();
        details.addProperty(Event.WORKLOAD, "own");
        details.addProperty("worker", name);
        details.addProperty("epoch", shard.epoch());
        details.addProperty("idem", requestId);
        String idleProcess = idleProcesses.poll();
        String process = idleProcess == null ? Long.toString(value) : idleProcess;
        history.append(process, EventType.INVOKE, WRITE, shard.id(), writtenValue, details);
        var unused = client.callAsync(
                        ConfigServiceGrpc.getPatchConfigMethod(),
                        DocumentRegisters.patch(
                                shard.id(),
                                writtenValue,
                                fencedOptions.toBuilder()
                                        .setRequestId(requestId)
                                        .build()),
                        CallSettings.DEFAULT.withDeadline(WRITE_TIMEOUT))
                .whenComplete((response, failure) -> {
                    Completion completion = response == null
                            ? failedCompletion(writtenValue, failure)
                            : Completion.succeeded(writtenValue, response.getResult());
                    completion.details().addProperty(Event.WORKLOAD, "own");
                    history.append(process, completion.type(), WRITE, shard.id(), writtenValue, completion.details());
                    // INFO means that the outcome is unknown. The write may still take effect, so its client id is not
                    // reused.
                    if (completion.type() != EventType.INFO) {
                        idleProcesses.add(process);
                    }
                });
    }

    private static Completion failedCompletion(JsonPrimitive writtenValue, Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        JsonObject errorDetails = JsonObjects.of("error", Outcome.errorName(cause));
        return new Completion(Outcome.classifyWrite(cause), writtenValue, errorDetails);
    }
}
