package io.meshkit.jepsen.region;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TransportMode;
import io.meshkit.jepsen.client.Outcome;
import io.meshkit.jepsen.generator.RatePacer;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.workload.DocumentRegisters;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.MutationOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates the load of the multi-region test, by writing and deleting config documents, and records each operation in
 * the history, the event log that is checked after the test. The main load uses one ordinary SDK client that is
 * configured with the first region only, and must follow failovers by itself. A few more writes go directly to each
 * region, whatever its role, to catch a region that accepts writes that it should reject.
 */
public final class RegionWriters implements AutoCloseable {
    /** The number of documents. All fit in one page, so that one List call shows them at a single revision. */
    static final int KEYS = 400;

    private static final int DELETE_ONE_IN = 10;
    private static final double DIRECT_WRITES_PER_SECOND = 10;
    private static final CallSettings SINGLE_ATTEMPT = new CallSettings(Duration.ofSeconds(2), null, false);

    private final HistoryWriter history;
    private final Random random;
    private final List<MeshKitClient> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong lastWriteNumber = new AtomicLong();
    /** A process is a logical client in the history. A thread takes a new one after a write with an unknown outcome. */
    private final AtomicLong nextProcessNumber = new AtomicLong();

    private final AtomicLong acknowledgedWrites = new AtomicLong();
    private volatile boolean stopped;

    /**
     * Starts writing.
     *
     * @param rate the main client's writes per second
     */
    public RegionWriters(
            RegionPair regions,
            HistoryWriter history,
            double rate,
            int concurrency,
            TransportMode transport,
            Random random) {
        this.history = history;
        this.random = random;
        start(
                "sdk",
                regions.writerClientBuilder(regions.all().getFirst())
                        .transport(transport)
                        .build(),
                rate,
                concurrency,
                acknowledgedWrites);
        for (TestRegion region : regions.all()) {
            start(
                    region.name(),
                    regions.writerClientBuilder(region)
                            .followPrimary(false)
                            .settings(SINGLE_ATTEMPT)
                            .build(),
                    DIRECT_WRITES_PER_SECOND,
                    2,
                    new AtomicLong());
        }
    }

    private void start(String clientName, MeshKitClient client, double rate, int concurrency, AtomicLong successCount) {
        clients.add(client);
        // Paces the writes without a time limit. A write that is more than a second late is skipped.
        RatePacer pacer = new RatePacer(rate, Long.MAX_VALUE, System::nanoTime);
        pacer.dropIfOverdueBy(Duration.ofSeconds(1));
        for (int i = 0; i < concurrency; i++) {
            threads.add(Thread.ofPlatform()
                    .name("writer-" + clientName + "-" + i)
                    .start(() -> {
                        long process = nextProcessNumber.getAndIncrement();
                        while (pacer.await() && !stopped) {
                            EventType outcome = write(clientName, client, Long.toString(process));
                            if (outcome == EventType.OK) {
                                successCount.incrementAndGet();
                            } else if (outcome == EventType.INFO) {
                                process = nextProcessNumber.getAndIncrement();
                            }
                        }
                    }));
        }
    }

    private EventType write(String clientName, MeshKitClient client, String process) {
        long number = lastWriteNumber.incrementAndGet();
        String key = "m" + random.nextInt(KEYS);
        boolean isDelete = random.nextInt(DELETE_ONE_IN) == 0;
        String operationName = isDelete ? "delete" : "write";
        JsonElement value = isDelete ? JsonNull.INSTANCE : new JsonPrimitive(number);
        MutationOptions options = MutationOptions.newBuilder()
                .setRequestId("mirror-" + number)
                .setReason("jepsen")
                .build();
        JsonObject invokeDetails = new JsonObject();
        // In the history, "idem" is the idempotency key (the request id), and "via" names the client.
        invokeDetails.addProperty("idem", options.getRequestId());
        invokeDetails.addProperty("via", clientName);
        history.append(process, EventType.INVOKE, operationName, key, value, invokeDetails);
        JsonObject completionDetails = new JsonObject();
        EventType outcome = EventType.OK;
        try {
            ConfigMutationResponse response = isDelete
                    ? client.call(
                            ConfigServiceGrpc.getDeleteConfigMethod(),
                            DeleteConfigRequest.newBuilder()
                                    .setOptions(options)
                                    .setName(DocumentRegisters.PREFIX + key)
                                    .build())
                    : client.call(
                            ConfigServiceGrpc.getPatchConfigMethod(), DocumentRegisters.patch(key, value, options));
            if (isDelete) {
                completionDetails.addProperty("changed", response.getResult().getChanged());
            }
        } catch (RuntimeException e) {
            completionDetails.addProperty("error", Outcome.errorName(e));
            outcome = Outcome.classifyWrite(e);
        }
        history.append(process, outcome, operationName, key, value, completionDetails);
        return outcome;
    }

    /** Returns the number of the main client's writes that have been acknowledged. */
    public long acknowledgedWrites() {
        return acknowledgedWrites.get();
    }

    /** Waits until this many more of the main client's writes have been acknowledged. */
    public void awaitWrites(long writes) throws IOException, InterruptedException {
        long initialCount = acknowledgedWrites();
        RegionPoller.pollUntil(
                writes + " acknowledged writes",
                () -> acknowledgedWrites() - initialCount,
                newWrites -> newWrites >= writes);
    }

    /** Stops, and waits for the writes in flight. */
    @Override
    public void close() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        clients.forEach(MeshKitClient::close);
    }
}
