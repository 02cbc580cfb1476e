package io.meshkit.domain.access;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.RowKeys;
import java.util.Map;

/**
 * The properties of a record by which bindings can be narrowed. Those that the record does not have are empty.
 *
 * @param config the name of a config document
 */
public record Target(String namespace, String cluster, String config, String peerRole, Map<String, String> labels) {
    static <T extends Message> Target of(RecordRef<T> ref, T record) {
        RecordKind<T> kind = ref.kind();
        return new Target(
                kind.namespace(ref.name()),
                kind.cluster(record),
                config(ref),
                kind.peerRole(record),
                kind.meta(record).getLabelsMap());
    }

    static String config(RecordRef<?> ref) {
        return ref.kind().tag() == RowKeys.CONFIG ? ref.name() : "";
    }
}
