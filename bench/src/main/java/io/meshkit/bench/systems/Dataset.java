package io.meshkit.bench.systems;

import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Shard;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * The keys and values that a benchmark writes and reads. In the registry, a key is a shard record in one namespace, and
 * the value is stored in its annotations.
 *
 * <p>A value is a stamp (a number that is unique to one put) followed by generated text, so that every put changes the
 * stored value. The text comes from a pool, because generating it would cost the client more than sending it.
 *
 * @param keys the number of keys, at least 1
 * @param valueBytes from 1 to {@link #VALUE_BYTES_MAX}
 * @param pool the generated texts
 */
public record Dataset(String namespace, int keys, int valueBytes, List<String> pool) {
    /** The largest value, which fills 16 annotations and stays well within the size limits of a record. */
    public static final int VALUE_BYTES_MAX = 16 * 4096;

    private static final int ANNOTATION_BYTES_MAX = 4096;
    private static final int STAMP_LENGTH = 16;
    private static final String PLACEMENT_STRATEGY = "rendezvous";

    public static Dataset of(String namespace, int keys, int valueBytes) {
        return of(namespace, keys, valueBytes, ValueKind.RANDOM);
    }

    public static Dataset of(String namespace, int keys, int valueBytes, ValueKind valueKind) {
        return new Dataset(namespace, keys, valueBytes, valueKind.pool(valueBytes));
    }

    /** Returns the same dataset in another namespace. This is cheap, because the pool is shared. */
    public Dataset withNamespace(String otherNamespace) {
        return new Dataset(otherNamespace, keys, valueBytes, pool);
    }

    public String shardId(int key) {
        return String.format(Locale.ROOT, "s%07d", key);
    }

    /** The inverse of {@link #shardId}. Returns -1 for any other id. */
    int keyOf(String shardId) {
        try {
            return shardId.startsWith("s") ? Integer.parseInt(shardId, 1, shardId.length(), 10) : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** Returns the shard record for a key, with a value that is unique to the stamp. */
    public Shard shard(int key, long stamp) {
        String value = value(stamp);
        RecordMeta.Builder meta = RecordMeta.newBuilder();
        for (int from = 0; from < value.length(); from += ANNOTATION_BYTES_MAX) {
            int to = Math.min(value.length(), from + ANNOTATION_BYTES_MAX);
            meta.putAnnotations("v" + from / ANNOTATION_BYTES_MAX, value.substring(from, to));
        }
        return Shard.newBuilder()
                .setNamespace(namespace)
                .setShardId(shardId(key))
                .setStrategyId(PLACEMENT_STRATEGY)
                .setMeta(meta)
                .build();
    }

    /** Returns the value as an ASCII string, which is how etcd and ZooKeeper store it. */
    String value(long stamp) {
        String text = pool.get(Math.floorMod(stamp, pool.size()));
        String stampHex = HexFormat.of().toHexDigits(stamp);
        return valueBytes <= STAMP_LENGTH
                ? stampHex.substring(STAMP_LENGTH - valueBytes)
                : stampHex + text.substring(STAMP_LENGTH);
    }

    /** Returns the JSON that a simulated application {@link FleetInstance} registers in etcd or ZooKeeper. */
    static String endpointJson(String service) {
        return JsonWriter.compact(Mapping.of("role", service)
                .with("region", "eu")
                .with("zone", "eu-1a")
                .with("grpc", "192.0.2.1:8443"));
    }
}
