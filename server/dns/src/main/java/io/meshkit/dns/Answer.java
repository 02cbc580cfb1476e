package io.meshkit.dns;

import java.util.List;
import java.util.function.IntFunction;
import org.xbill.DNS.Record;

/**
 * The DNS records for a name and type. They are generated on demand, because a response may have room for only some of
 * them, and SRV weights depend on which are included.
 *
 * @param size the total number of records
 * @param firstRecords returns the given number of records, at most {@code size}; always the same ones for the same number
 */
public record Answer(int size, IntFunction<List<Record>> firstRecords) {
    public static final Answer EMPTY = of(List.of());

    public static Answer of(List<Record> records) {
        return new Answer(records.size(), count -> records.subList(0, count));
    }

    public List<Record> all() {
        return firstRecords.apply(size);
    }
}
