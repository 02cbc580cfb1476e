package io.omnirelay.tools.chaos;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The background load of a chaos scenario, which injects faults into a running registry. Several clients use one
 * temporary config document as a read/write register, and record each operation in a history file that the
 * linearizability checker reads afterwards. Closing stops the clients and deletes the document.
 */
final class RegisterLoad implements AutoCloseable {
    static final int CLIENTS = 4;

    private final String document = "meshkit-chaos-" + UUID.randomUUID();
    private final MeshKitClient client;
    private final MutationOptions options;
    private final HistoryWriter history;
    private final AtomicLong idCounter = new AtomicLong();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    RegisterLoad(MeshKitClient client, MutationOptions options, HistoryWriter history, int operationsPerSecond) {
        this.client = client;
        this.options = options;
        this.history = history;
        for (int i = 0; i < CLIENTS; i++) {
            threads.execute(() -> runClient(TimeUnit.SECONDS.toNanos(CLIENTS) / operationsPerSecond));
        }
    }

    private void runClient(long meanPauseNanos) {
        long process = idCounter.incrementAndGet();
        try {
            for (boolean isWrite = true;
                    !stopped.await(ThreadLocalRandom.current().nextLong(2 * meanPauseNanos), TimeUnit.NANOSECONDS);
                    isWrite = !isWrite) {
                // INFO means that the outcome is unknown. As in Jepsen, the client then continues under a new process
                // id.
                if (executeAndRecord(Long.toString(process), isWrite) == EventType.INFO) {
                    process = idCounter.incrementAndGet();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private EventType executeAndRecord(String process, boolean isWrite) {
        String function = isWrite ? "write" : "read";
        JsonElement value = isWrite ? new JsonPrimitive("v" + idCounter.incrementAndGet()) : JsonNull.INSTANCE;
        EventType outcome = EventType.OK;
        history.append(process, EventType.INVOKE, function, document, value);
        try {
            if (isWrite) {
                client.config().patch(document, Structs.of("value", Values.of(value.getAsString())), options);
            } else {
                value = new JsonPrimitive(client.config()
                        .get(document)
                        .getDocument()
                        .getFieldsOrDefault("value", Values.of(""))
                        .getStringValue());
            }
        } catch (RegistryException e) {
            if (isWrite) {
                outcome = e.detail().getApplied() == ErrorDetail.Applied.APPLIED_NO ? EventType.FAIL : EventType.INFO;
            } else if (e.code() != ErrorCode.NOT_FOUND) {
                outcome = EventType.FAIL;
            }
        }
        history.append(process, outcome, function, document, value);
        return outcome;
    }

    @Override
    public void close() {
        stopped.countDown();
        threads.close();
        try {
            client.config().delete(document, options);
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
        }
    }
}
