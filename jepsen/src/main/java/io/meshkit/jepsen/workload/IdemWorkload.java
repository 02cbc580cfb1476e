package io.meshkit.jepsen.workload;

import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.Op;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The fault-test workload for idempotent retries. It repeats writes with the same request id, from other clients and at
 * other nodes, before and after the first attempt completes, and across faults. Each write must take effect at most
 * once. The request id is stored under {@code idem} in the operation's details.
 */
final class IdemWorkload implements Workload {
    private static final int REPEAT_PERCENT = 45;
    private static final int READ_PERCENT = 15;
    private static final int RECENT_WRITES_MAX = 400;
    // The share of repeats that pick any recent write instead of one of the last few.
    private static final int OLDER_REPEAT_PERCENT = 10;

    private static final int LATEST_WRITES = 12;

    private final Random random;
    private final int keyCount;
    private final Deque<Op> recentWrites = new ArrayDeque<>();
    private long requestCount;

    IdemWorkload(WorkloadParameters parameters) {
        this.random = parameters.random();
        this.keyCount = Math.max(8, parameters.threads() * 2);
    }

    @Override
    public String name() {
        return "idem";
    }

    @Override
    public Op next(int thread, long process) {
        int roll = random.nextInt(100);
        if (roll < REPEAT_PERCENT && !recentWrites.isEmpty()) {
            List<Op> candidates = new ArrayList<>(recentWrites);
            int from = random.nextInt(100) < OLDER_REPEAT_PERCENT ? 0 : Math.max(0, candidates.size() - LATEST_WRITES);
            return candidates.get(from + random.nextInt(candidates.size() - from));
        }
        String key = "i" + random.nextInt(keyCount);
        if (roll < REPEAT_PERCENT + READ_PERCENT) {
            return new Op("read", key);
        }
        Op op = new Op("write", key, new JsonPrimitive(++requestCount)).with("idem", "idem-" + requestCount);
        recentWrites.addLast(op);
        if (recentWrites.size() > RECENT_WRITES_MAX) {
            recentWrites.removeFirst();
        }
        return op;
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        // Reads or writes the key as a register, which is stored in a config document.
        return Registers.execute(op, client);
    }

    @Override
    public List<Op> finalReads() {
        return IntStream.range(0, keyCount)
                .mapToObj(i -> new Op("read", "i" + i))
                .toList();
    }

    @Override
    public RecordMapping recordMapping() {
        return DocumentRegisters.RECORDS;
    }
}
