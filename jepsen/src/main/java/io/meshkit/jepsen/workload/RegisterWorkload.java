package io.meshkit.jepsen.workload;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.KeyChooser;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.history.EventType;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The basic fault-test workload: reads, writes, compare-and-sets and deletes of registers, which are stored in config
 * documents. Every value is written only once, so that a read identifies the write that it saw. The {@code register},
 * {@code watch}, {@code audit} and {@code client} workloads all use this class, with different checkers. An operation's
 * {@code f} is its name, and its {@code idem} detail is its request id.
 */
final class RegisterWorkload implements Workload {
    private static final int READ_PERCENT = 45;
    private static final int WRITE_PERCENT = 42;
    private static final int CAS_PERCENT = 11; // The remaining 2% of the operations are deletes.

    private static final String WATCH_WORKLOAD = "watch";

    private final String name;
    private final RecordMapping records;
    private final KeyChooser keys;
    private final Random random;
    /** The last value that was read or written for each key, which a cas uses as its expected value. */
    private final ConcurrentMap<String, Long> latestValues = new ConcurrentHashMap<>();

    private long valueCounter;
    private long requestCount;

    /**
     * Creates the workload.
     *
     * @param prefix the prefix of its keys
     * @param records maps registry records to the workload's keys and values, for checking the audit log and the final
     *     state; {@link RecordMapping#NONE} if those are not checked
     */
    RegisterWorkload(String name, String prefix, RecordMapping records, WorkloadParameters parameters) {
        this.name = name;
        this.records = records;
        this.random = parameters.random();
        this.keys = new KeyChooser(prefix, parameters.threads(), parameters.nodes(), new Random(random.nextLong()));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean needsWatches() {
        return name.equals(WATCH_WORKLOAD);
    }

    @Override
    public Op next(int thread, long process) {
        String key = keys.next(thread, process);
        int roll = random.nextInt(100);
        if (roll < READ_PERCENT) {
            return new Op("read", key);
        }
        Op op;
        Long expectedValue = latestValues.get(key);
        if (roll < READ_PERCENT + WRITE_PERCENT || expectedValue == null) {
            op = new Op("write", key, new JsonPrimitive(++valueCounter));
        } else if (roll < READ_PERCENT + WRITE_PERCENT + CAS_PERCENT) {
            JsonArray pair = new JsonArray();
            pair.add(expectedValue);
            pair.add(++valueCounter);
            op = new Op("cas", key, pair);
        } else {
            op = new Op("delete", key);
        }
        return op.with("idem", name + "-" + ++requestCount);
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        Completion completion = Registers.execute(op, client);
        String key = String.valueOf(op.key());
        if (completion.type() == EventType.OK) {
            JsonElement value =
                    op.f().equals("cas") ? completion.value().getAsJsonArray().get(1) : completion.value();
            if (value.isJsonNull()) {
                latestValues.remove(key);
            } else {
                latestValues.put(key, value.getAsLong());
            }
        }
        return completion;
    }

    @Override
    public List<Op> finalReads() {
        return keys.usedKeys().stream().map(key -> new Op("read", key)).toList();
    }

    @Override
    public RecordMapping recordMapping() {
        return records;
    }
}
