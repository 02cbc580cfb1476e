package io.meshkit.jepsen.workload;

import com.google.gson.JsonArray;
import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.client.Outcome;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactResponse;
import io.meshkit.v1.TransactionServiceGrpc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The fault-test workload for transactions. Each transaction reads and appends to a few lists, which are stored in
 * config documents, so that the history can be checked for strict serializability.
 *
 * <p>The registry's transactions only write. The client therefore reads the records first, and makes the transaction
 * conditional on all of their etags, including those of records that it only reads. Its reads are thus still valid when
 * the transaction commits.
 *
 * <p>An operation's value is a list of micro-operations, as in Jepsen's Elle: {@code ["r", key, list]} or
 * {@code ["append", key, number]}. The entry {@code idem} in the operation's details holds the request id (idempotency
 * key).
 */
final class AppendWorkload implements Workload {
    private static final int ACTIVE_KEYS = 8;
    private static final int APPENDS_PER_KEY = 60;
    private static final int KEYS_PER_TRANSACTION_MAX = 4;
    private static final int SETUP_BATCH_SIZE = 100;
    private static final String LIST_FIELD = "e";
    private static final String PREFIX = DocumentRegisters.PREFIX + "a";

    private final Random random;
    private final int keyCount;
    private final List<Integer> activeKeys = new ArrayList<>();
    private final Map<Integer, Integer> appendCounts = new LinkedHashMap<>();
    private int nextKey;
    private long requestCount;

    AppendWorkload(WorkloadParameters parameters) {
        this.random = parameters.random();
        // The number of lists to create in advance. A list is replaced by a new one after APPENDS_PER_KEY appends, and
        // a transaction is estimated to append to KEYS_PER_TRANSACTION_MAX / 2 lists.
        this.keyCount = ACTIVE_KEYS
                + 2
                + (int) (parameters.operationsPlanned() * KEYS_PER_TRANSACTION_MAX / 2 / APPENDS_PER_KEY);
        for (int i = 0; i < ACTIVE_KEYS; i++) {
            activeKeys.add(nextKey++);
        }
    }

    @Override
    public String name() {
        return "append";
    }

    @Override
    public void setUp(NodeClient client) {
        for (int from = 0; from < keyCount; from += SETUP_BATCH_SIZE) {
            TransactRequest.Builder transaction = TransactRequest.newBuilder();
            for (int key = from; key < Math.min(from + SETUP_BATCH_SIZE, keyCount); key++) {
                transaction
                        .addOperationsBuilder()
                        .setPatchConfig(PatchConfigRequest.newBuilder()
                                .setName(PREFIX + key)
                                .setPatch(convertList(new JsonArray())));
            }
            SetupCalls.call(client, TransactionServiceGrpc.getTransactMethod(), transaction.build());
        }
    }

    @Override
    public Op next(int thread, long process) {
        List<Integer> keys = new ArrayList<>(activeKeys);
        Collections.shuffle(keys, random);
        JsonArray microOps = new JsonArray();
        for (int key : keys.subList(0, 1 + random.nextInt(KEYS_PER_TRANSACTION_MAX))) {
            boolean appends = random.nextBoolean();
            if (!appends || random.nextInt(4) == 0) {
                microOps.add(microOp("r", key, null));
            }
            if (appends) {
                int value = appendCounts.merge(key, 1, Integer::sum);
                microOps.add(microOp("append", key, value));
                if (value >= APPENDS_PER_KEY && nextKey < keyCount) {
                    activeKeys.set(activeKeys.indexOf(key), nextKey++);
                }
            }
        }
        return new Op("txn", null, microOps).with("idem", "append-" + ++requestCount);
    }

    private static JsonArray microOp(String function, int key, @Nullable Integer value) {
        JsonArray microOp = new JsonArray();
        microOp.add(function);
        microOp.add("a" + key);
        microOp.add(value);
        return microOp;
    }

    @Override
    public boolean isReadOnly(Op op) {
        return op.value().getAsJsonArray().asList().stream()
                .allMatch(
                        microOp -> microOp.getAsJsonArray().get(0).getAsString().equals("r"));
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        SequencedMap<String, JsonArray> lists = new LinkedHashMap<>();
        Map<String, String> etags = new LinkedHashMap<>();
        JsonArray results = new JsonArray();
        try {
            for (var microOp : op.value().getAsJsonArray()) {
                String key = microOp.getAsJsonArray().get(1).getAsString();
                if (!lists.containsKey(key)) {
                    GetConfigResponse response = client.call(
                            ConfigServiceGrpc.getGetConfigMethod(),
                            GetConfigRequest.newBuilder()
                                    .setName(DocumentRegisters.PREFIX + key)
                                    .build());
                    lists.put(key, convertList(response));
                    etags.put(key, response.getEtag());
                }
            }
        } catch (RegistryException e) {
            // Only reads were sent so far, so the transaction certainly had no effect.
            return Completion.failed(op.value(), Outcome.errorName(e));
        }
        for (var requestedMicroOp : op.value().getAsJsonArray()) {
            JsonArray microOp = requestedMicroOp.getAsJsonArray().deepCopy();
            JsonArray list = lists.get(microOp.get(1).getAsString());
            if (list == null) {
                throw new IllegalStateException("the transaction has no result for the read " + microOp);
            }
            if (microOp.get(0).getAsString().equals("r")) {
                microOp.set(2, list.deepCopy());
            } else {
                list.add(microOp.get(2));
            }
            results.add(microOp);
        }
        TransactRequest.Builder transaction = TransactRequest.newBuilder().setOptions(Registers.options(op));
        lists.forEach((key, list) -> transaction
                .addOperationsBuilder()
                .setPatchConfig(PatchConfigRequest.newBuilder()
                        .setOptions(MutationOptions.newBuilder().setIfMatch(String.valueOf(etags.get(key))))
                        .setName(DocumentRegisters.PREFIX + key)
                        .setPatch(convertList(list))));
        TransactResponse transactionResponse =
                client.call(TransactionServiceGrpc.getTransactMethod(), transaction.build());
        return Completion.succeeded(
                // For a read-only transaction, the registry reports that nothing changed.
                results, transactionResponse.getResult());
    }

    /** Converts a list to the config document that stores it. */
    private static Struct convertList(JsonArray elements) {
        ListValue.Builder list = ListValue.newBuilder();
        elements.forEach(element -> list.addValuesBuilder().setNumberValue(element.getAsLong()));
        return Struct.newBuilder()
                .putFields(LIST_FIELD, Value.newBuilder().setListValue(list).build())
                .build();
    }

    /** Extracts the list from a config document. */
    private static JsonArray convertList(GetConfigResponse response) {
        JsonArray elements = new JsonArray();
        response.getConfig()
                .getDocument()
                .getFieldsOrDefault(LIST_FIELD, Value.getDefaultInstance())
                .getListValue()
                .getValuesList()
                .forEach(value -> elements.add((long) value.getNumberValue()));
        return elements;
    }

    @Override
    public List<Op> finalReads() {
        List<Op> reads = new ArrayList<>();
        for (int key = 0; key < nextKey; key++) {
            JsonArray microOps = new JsonArray();
            microOps.add(microOp("r", key, null));
            reads.add(new Op("txn", null, microOps).with("idem", "append-" + ++requestCount));
        }
        return reads;
    }
}
